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

  /// The current distribution, changed so that configuration entries need version 2 of the state.
  ///
  /// @param latest the latest version that it supports: 1 refuses them, 2 is the [NextRelease]
  /// @param scratch an existing directory for the changed class
  public static Distribution supporting(int latest, Path scratch) {
    Path classes = scratch.resolve("release-" + latest);
    Distribution current = current();
    Path lib = current.folder().resolve("lib");
    try {
      Path changed = classes.resolve(NextRelease.CHANGED_FILE);
      Files.createDirectories(changed.getParent());
      Files.write(changed, NextRelease.change(read(lib, NextRelease.CHANGED_FILE), latest));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    String classpath = classes + ":" + lib.resolve("consul.jar");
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
