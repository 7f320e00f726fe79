package org.consulkv.testkit.machine;

import java.nio.file.Files;
import java.nio.file.Path;

/// The installed programs of `tests/programs.txt`.
public final class Programs {
  /// Returns the directory that the environment variable `CONSUL_PROGRAMS` names.
  public static Path directory() {
    String path = System.getenv().getOrDefault("CONSUL_PROGRAMS", "");
    if (path.isEmpty()) {
      throw new IllegalStateException(
          "set CONSUL_PROGRAMS to the directory with the programs of tests/programs.txt");
    }
    return Path.of(path);
  }

  /// Returns the path of a program, such as `vault`.
  public static String executable(String name) {
    Path file = directory().resolve("bin").resolve(name);
    if (!Files.isExecutable(file)) {
      throw new IllegalStateException(file + " is missing: install tests/programs.txt again");
    }
    return file.toString();
  }

  private Programs() {}
}
