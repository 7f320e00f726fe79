package org.consulkv.consensus.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Small files in the format of [Properties], with a CRC-32C as one more property.
final class CheckedProperties {
  private static final Logger LOG = LoggerFactory.getLogger(CheckedProperties.class);
  private static final String CHECKSUM = "checksum";

  private CheckedProperties() {}

  static String encode(Map<String, String> values) throws IOException {
    var properties = new Properties();
    properties.putAll(values);
    properties.setProperty(CHECKSUM, checksum(values));
    var text = new ByteArrayOutputStream();
    properties.store(text, null);
    return text.toString(ISO_8859_1);
  }

  /// Returns the values; empty if the file is missing, unreadable or damaged.
  static Optional<Map<String, String>> read(Path file) {
    return read(file, true);
  }

  /// Like [#read], but accepts a file without a checksum, as Ratis and release 1.0.0 write it.
  static Optional<Map<String, String>> readLeniently(Path file) {
    return read(file, false);
  }

  private static Optional<Map<String, String>> read(Path file, boolean needsChecksum) {
    var properties = new Properties();
    try {
      String text = Files.exists(file) ? Files.readString(file, UTF_8) : "";
      if (!text.endsWith("\n")) {
        return Optional.empty();
      }
      properties.load(new StringReader(text));
    } catch (IOException | IllegalArgumentException e) {
      LOG.atDebug().addKeyValue("file", file).setCause(e).log("cannot read a file");
      return Optional.empty();
    }
    Map<String, String> values = new TreeMap<>();
    properties.forEach((key, value) -> values.put(key.toString(), value.toString()));
    String stored = values.remove(CHECKSUM);
    boolean intact = stored == null ? !needsChecksum : stored.equals(checksum(values));
    return intact ? Optional.of(values) : Optional.empty();
  }

  private static String checksum(Map<String, String> values) {
    var checksum = new CRC32C();
    new TreeMap<>(values)
        .forEach((key, value) -> checksum.update((key + "=" + value + "\n").getBytes(UTF_8)));
    return Long.toString(checksum.getValue());
  }
}
