package org.consulkv.benchmarks.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;

/// Starts programs without the variables that the launcher of this one was given.
final class Programs {
  private Programs() {}

  static ProcessBuilder builder(Path folder, List<String> command) {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("CONSUL_"));
    builder.environment().put("CONSUL_BUILD", "0");
    return builder;
  }

  /// Waits for the end of a program, and returns its output.
  ///
  /// @throws IOException if it fails
  static String run(Path folder, List<String> command) throws IOException {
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
