package org.consulkv.faults.node;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.consulkv.testkit.release.NextRelease;

/// An unpacked distribution.
///
/// @param environment variables for its program
public record Distribution(Path folder, Map<String, String> environment) {
  public Distribution {
    environment = Map.copyOf(environment);
  }

  /// The distribution under test, built by `mvn package`. The system property `consul.dist` names
  /// its directory.
  public static Distribution current() {
    Path folder = Path.of(System.getProperty("consul.dist", "../../app/target/dist"));
    return new Distribution(folder.toAbsolutePath().normalize(), Map.of());
  }

  /// The release from which a cluster is upgraded: the one in the directory named by the system
  /// property `faults.old_release`, or else the current one.
  public static Distribution old() {
    String given = System.getProperty("faults.old_release", "");
    return given.isEmpty()
        ? current()
        : new Distribution(Path.of(given).toAbsolutePath(), Map.of());
  }

  /// The current distribution, changed into the [NextRelease].
  ///
  /// @param scratch an existing directory for the changed class
  public static Distribution next(Path scratch) {
    Distribution current = current();
    Path lib = current.folder().resolve("lib");
    try {
      Path changed = scratch.resolve("next-release").resolve(NextRelease.CHANGED_FILE);
      Files.createDirectories(changed.getParent());
      Files.write(changed, NextRelease.change(read(lib, NextRelease.CHANGED_FILE)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    String classpath = scratch.resolve("next-release") + ":" + lib.resolve("consul.jar");
    return new Distribution(
        current.folder(),
        // The start-up cache contains the unchanged class.
        Map.of("CONSUL_LIB", classpath, "CONSUL_AOT", "-XX:AOTMode=off"));
  }

  /// The program `consul`.
  Path program() {
    Path program = folder.resolve("bin/consul");
    if (!Files.isExecutable(program)) {
      throw new AssertionError("no distribution in " + folder + ": run `mvn package` first");
    }
    return program;
  }

  private static byte[] read(Path lib, String name) throws IOException {
    Path jar;
    try (Stream<Path> files = Files.list(lib)) {
      jar =
          files
              .filter(file -> file.getFileName().toString().startsWith("consul-kv-state-"))
              .findFirst()
              .orElseThrow();
    }
    try (JarFile open = new JarFile(jar.toFile());
        InputStream in = open.getInputStream(open.getEntry(name))) {
      return in.readAllBytes();
    }
  }
}
