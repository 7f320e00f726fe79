package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// An authority, and one certificate with its key that all servers of a cluster can use.
///
/// @param files the contents of the PEM files, by name
record Certificates(Map<String, String> files) {
  static final String AUTHORITY = "consul-agent-ca.pem";
  private static final String CERTIFICATE = "dc1-server-consul-0.pem";
  private static final String KEY = "dc1-server-consul-0-key.pem";

  Certificates {
    files = Map.copyOf(files);
  }

  /// Creates them with the commands of the measured executable.
  static Certificates create(Path consul) throws IOException {
    Path folder = Files.createTempDirectory("consul-benchmark");
    Programs.run(folder, List.of(consul.toString(), "tls", "ca", "create"));
    Programs.run(folder, List.of(consul.toString(), "tls", "cert", "create", "-server"));
    var files = new HashMap<String, String>();
    try (Stream<Path> created = Files.list(folder)) {
      for (Path file : created.toList()) {
        files.put(file.getFileName().toString(), Files.readString(file));
        Files.delete(file);
      }
    }
    Files.delete(folder);
    return new Certificates(files);
  }

  /// Writes the files of an agent, and returns the fields of its configuration that name them.
  String writeTo(Path folder) throws IOException {
    for (Map.Entry<String, String> file : files.entrySet()) {
      Files.writeString(folder.resolve(file.getKey()), file.getValue());
    }
    return String.format(
        Locale.ROOT,
        "\"ca_file\": \"%s\", \"cert_file\": \"%s\", \"key_file\": \"%s\", ",
        folder.resolve(AUTHORITY),
        folder.resolve(CERTIFICATE),
        folder.resolve(KEY));
  }
}
