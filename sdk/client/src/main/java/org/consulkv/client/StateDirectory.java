package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Consumer;
import org.consulkv.net.PercentEscapes;
import org.consulkv.protocol.http.Request;

/// Keeps the last result of each watch in a file. A file has a line with the checksum of its query
/// and its rest, a line with the index, and the result. Failures are reported, and never thrown.
///
/// Threading: thread-safe; files are replaced atomically.
record StateDirectory(Path directory, String scope, Consumer<RuntimeException> onError) {

  /// @param scope the parameters that all queries of the client have, such as the datacenter
  /// @throws IllegalArgumentException if the directory cannot be created
  StateDirectory {
    try {
      if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
        var ownerOnly = PosixFilePermissions.fromString("rwx------");
        Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(ownerOnly));
      } else {
        Files.createDirectories(directory);
      }
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot create the state directory: " + e, e);
    }
  }

  Optional<QueryWatch.Result> load(String target) {
    Path file = file(target);
    try {
      if (Files.notExists(file)) {
        return Optional.empty();
      }
      String[] parts = Files.readString(file).split("\n", 3);
      if (parts.length < 3 || !parts[0].equals(hash(target + parts[1] + "\n" + parts[2]))) {
        throw new IOException("wrong checksum");
      }
      return Optional.of(
          new QueryWatch.Result(Long.parseLong(parts[1]), parts[2].getBytes(UTF_8), ""));
    } catch (IOException e) {
      onError.accept(new UncheckedIOException("ignoring the state file " + file + ": " + e, e));
      return Optional.empty();
    }
  }

  void save(String target, QueryWatch.Result result) {
    String content = result.index() + "\n" + new String(result.body(), UTF_8);
    try {
      Path temporary = Files.createTempFile(directory, "new-", ".tmp"); // only for its owner
      try {
        // Unlike a channel, this stream is not closed by an interrupt.
        try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
          out.write((hash(target + content) + "\n" + content).getBytes(UTF_8));
          out.getFD().sync();
        }
        Files.move(temporary, file(target), StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(temporary);
      }
    } catch (IOException e) {
      onError.accept(
          new UncheckedIOException("cannot save the state in " + directory + ": " + e, e));
    }
  }

  /// The name of a read's result, such as `/v1/kv/app/?recurse`. The names of files derive from it,
  /// so its encoding is fixed, whatever the request uses.
  static String nameOf(Request read) {
    String path = read.path();
    var name = new StringJoiner("&", (path.startsWith("/v1/kv") ? recode(path) : path) + "?", "");
    for (String parameter : read.params()) {
      String[] parts = parameter.replace('+', ' ').split("=", 2);
      name.add(
          parts[1].isEmpty() && !parts[0].equals("tag")
              ? parts[0]
              : parts[0] + "=" + recode(parts[1]));
    }
    return name.toString().replaceFirst("\\?$", "");
  }

  private static String recode(String encoded) {
    return URLEncoder.encode(PercentEscapes.decode(encoded), UTF_8)
        .replace("+", "%20")
        .replace("%2F", "/");
  }

  private Path file(String target) {
    return directory.resolve(hash(scope + target) + ".state");
  }

  private static String hash(String text) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM does not support SHA-256", e);
    }
  }
}
