package org.consulkv.cli.snapshot;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.consulkv.base.digest.Sha256;
import org.consulkv.base.tar.Tar;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;

/// Reads a snapshot archive, which is a compressed tar of `meta.json`, `state.bin` and
/// `SHA256SUMS`. Verifies the checksums.
///
/// Threading: confined to one thread.
public final class SnapshotFile {
  private static final Set<String> REQUIRED = Set.of("meta.json", "state.bin", "SHA256SUMS");
  private static final int SHORTEST = 10;
  private static final long LONGEST_TEXT = 1 << 20;

  private final Map<String, String> sums = new HashMap<>();
  private JsonObject meta = new JsonObject();
  private String expected = "";

  private final boolean hashesState;

  private SnapshotFile(boolean hashesState) {
    this.hashesState = hashesState;
  }

  /// Receives the content of `state.bin`. The part that it does not read is skipped.
  public interface StateSink {
    void accept(InputStream state) throws IOException;
  }

  /// Reads an archive from start to end.
  ///
  /// @return the content of `meta.json`
  public static JsonObject read(InputStream archive, StateSink sink) throws IOException {
    return read(archive, sink, true);
  }

  /// @param hashesState false if a server verifies the SHA-256 of the state afterwards. The
  ///   checksum of gzip is always verified.
  static JsonObject read(InputStream archive, StateSink sink, boolean hashesState)
      throws IOException {
    SnapshotFile file = new SnapshotFile(hashesState);
    try (GZIPInputStream tar = unzip(archive)) {
      file.readAll(tar, sink);
      tar.skip(Long.MAX_VALUE);
    } catch (EOFException e) {
      throw new NotGzip("unexpected EOF", e);
    } catch (ZipException e) {
      throw new NotGzip(String.valueOf(e.getMessage()), e);
    }
    file.check();
    return file.meta;
  }

  /// Whether the state has the format of HashiCorp Consul, which starts with a MessagePack map.
  /// Reads only the start of the file.
  static boolean hasConsulFormat(InputStream archive) {
    try (InputStream tar = unzip(archive)) {
      for (Optional<Tar.Header> next = header(tar); next.isPresent(); next = header(tar)) {
        if (next.get().name().equals("state.bin")) {
          return (tar.read() & ~0x0f) == 0x80;
        }
        tar.skipNBytes(next.get().size());
        Tar.skipPadding(tar, next.get().size());
      }
      return false;
    } catch (IOException e) {
      return false; // Reading the whole file reports the damage.
    }
  }

  private static GZIPInputStream unzip(InputStream archive) throws IOException {
    InputStream buffered = archive.markSupported() ? archive : new BufferedInputStream(archive);
    buffered.mark(SHORTEST);
    if (buffered.readNBytes(SHORTEST).length < SHORTEST) {
      throw new EOFException();
    }
    buffered.reset();
    try {
      return new GZIPInputStream(buffered, 1 << 16);
    } catch (ZipException e) {
      throw new NotGzip("gzip: invalid header", e);
    }
  }

  private void readAll(InputStream tar, StateSink sink) throws IOException {
    for (Optional<Tar.Header> next = header(tar); next.isPresent(); next = header(tar)) {
      Tar.Header header = next.get();
      MessageDigest digest = Sha256.newDigest();
      var content = new DigestInputStream(Tar.content(tar, header.size()), digest);
      content.on(isHashed(header.name()));
      if (header.isFile()) {
        switch (header.name()) {
          case "meta.json" -> meta = metaOf(content);
          case "state.bin" -> sink.accept(content);
          case "SHA256SUMS" -> expected = textOf(content);
          default -> {
            // Later releases of Consul may append files.
            if (!sums.keySet().containsAll(REQUIRED)) {
              throw new IOException("unexpected file \"" + header.name() + "\" in snapshot");
            }
          }
        }
      }
      content.transferTo(OutputStream.nullOutputStream());
      Tar.skipPadding(tar, header.size());
      if (header.isFile()) {
        sums.put(header.name(), HexFormat.of().formatHex(digest.digest()));
      }
    }
  }

  private static Optional<Tar.Header> header(InputStream tar) throws IOException {
    try {
      return Tar.readHeader(tar);
    } catch (EOFException | ZipException e) {
      throw e;
    } catch (IOException e) {
      throw new IOException("failed to read snapshot file: " + e.getMessage(), e);
    }
  }

  private static JsonObject metaOf(InputStream content) throws IOException {
    try {
      return JsonReader.read(textOf(content).getBytes(StandardCharsets.UTF_8))
              instanceof JsonObject object
          ? object
          : new JsonObject();
    } catch (JsonError e) {
      throw new IOException("failed to decode snapshot metadata: " + e.text(), e);
    }
  }

  private static String textOf(InputStream content) throws IOException {
    return new String(content.readNBytes((int) LONGEST_TEXT), StandardCharsets.UTF_8);
  }

  private boolean isHashed(String name) {
    return hashesState || !name.equals("state.bin");
  }

  private void check() throws IOException {
    if (expected.isEmpty()) {
      throw new IOException("failed checking integrity of snapshot: no SHA256SUMS");
    }
    if (!sums.keySet().containsAll(REQUIRED)) {
      throw new IOException(
          "failed checking integrity of snapshot: meta.json or state.bin is missing");
    }
    for (String line : expected.lines().toList()) {
      int gap = line.indexOf("  ");
      String name = gap < 0 ? "" : line.substring(gap + 2);
      String sum = sums.get(name);
      if (sum == null) {
        throw new IOException(
            "failed checking integrity of snapshot: file \"" + name + "\" is missing");
      }
      if (isHashed(name) && !sum.equals(line.substring(0, gap))) {
        throw new IOException(
            "failed checking integrity of snapshot: hash check failed for \"" + name + "\"");
      }
      sums.remove(name);
    }
    if (sums.containsKey("meta.json") || sums.containsKey("state.bin")) {
      throw new IOException(
          "failed checking integrity of snapshot: list missing hash for some files");
    }
  }

  /// Returns the next steps after an error of [#read].
  public static List<String> hints(IOException error) {
    return error instanceof NotGzip
        ? List.of(
            "The file is corrupt, or not from \"consul snapshot save\". Load the output of"
                + " \"consul kv export\" with \"consul kv import @FILE\".")
        : List.of();
  }

  private static final class NotGzip extends IOException {
    NotGzip(String reason, IOException cause) {
      super("failed to decompress snapshot: " + reason, cause);
    }
  }
}
