package org.consulkv.benchmarks.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;

/// Starts programs without the variables that the launcher of this one was given.
public final class Programs {
  private Programs() {}

  static ProcessBuilder builder(List<String> command) {
    var builder = new ProcessBuilder(command);
    builder.environment().keySet().removeIf(name -> name.startsWith("CONSUL_"));
    builder.environment().put("CONSUL_BUILD", "0");
    return builder;
  }

  /// For a program that runs in a folder, and whose errors go to its standard output.
  public static ProcessBuilder builder(Path folder, List<String> command) {
    return builder(command).directory(folder.toFile()).redirectErrorStream(true);
  }

  /// Waits for the end of a program, and returns its output.
  ///
  /// @throws IOException if it fails
  public static String run(Path folder, List<String> command) throws IOException {
    Process process = builder(folder, command).start();
    try (InputStream output = process.getInputStream()) {
      String text = new String(output.readAllBytes(), UTF_8);
      if (process.onExit().join().exitValue() != 0) {
        throw new IOException(String.join(" ", command) + " failed: " + text);
      }
      return text;
    }
  }
}
