package org.consulkv.server.cluster.operator;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.consulkv.base.digest.Sha256;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.tar.Tar;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An uploaded snapshot archive that was received completely and whose checksums match. The state
/// is stored in a temporary file, because it may be larger than the memory.
///
/// Threading: confined to the thread that restores it.
public final class UploadedSnapshot implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(UploadedSnapshot.class);
  private static final String PREFIX = "restore";
  private static final String SUFFIX = ".state";
  private static final int SMALL_FILE_BYTES = 1 << 20;
  private static final int MAX_FILES = 64;

  /// The decompressed size in multiples of the share for input: four heaps. The state must fit into
  /// the heap, but the format of Consul is longer, and has records that are not restored.
  private static final int MAX_INPUTS = 32;

  private static final int GZIP_HEADER_BYTES = 10;
  private static final int BUFFER_BYTES = 1 << 16;

  private final Path state;
  private final String defaultPolicy;

  private UploadedSnapshot(Path state, String defaultPolicy) {
    this.state = state;
    this.defaultPolicy = defaultPolicy;
  }

  /// As in [SnapshotMeta]; empty if the archive states none.
  String defaultPolicy() {
    return defaultPolicy;
  }

  /// Deletes the files that a crash has left, because no purge reaches their values. Call it before
  /// the server starts, and only for a directory that no other process uses.
  public static void deleteLeftovers(Path spool) {
    if (Files.isDirectory(spool)) {
      try (var files = Files.newDirectoryStream(spool, PREFIX + "*" + SUFFIX)) {
        files.forEach(UploadedSnapshot::delete);
      } catch (IOException e) {
        LOG.atWarn()
            .addKeyValue("directory", spool)
            .addKeyValue("error", e)
            .log("failed to list temporary files, delete them manually");
      }
    }
  }

  /// @param spool directory for the temporary file
  /// @throws ApiException if the archive is invalid or damaged
  static UploadedSnapshot receive(InputStream in, Path spool) {
    return receive(in, spool, MAX_INPUTS * HeapShare.INPUT.bytes());
  }

  /// @param limitBytes of the decompressed archive
  static UploadedSnapshot receive(InputStream in, Path spool, long limitBytes) {
    Path file;
    try {
      Files.createDirectories(spool);
      file = Files.createTempFile(spool, PREFIX, SUFFIX);
    } catch (IOException e) {
      throw new ApiException(
          ErrorKind.STORAGE, "failed to create a temporary file in " + spool + ": " + e, e);
    }
    boolean good = false;
    try {
      Files.delete(file); // it has only reserved the name
      String policy;
      try (OutputStream state = DurableFiles.createSecret(file)) {
        policy = SnapshotMeta.defaultPolicyOf(read(decompress(in), state, limitBytes));
      }
      good = true;
      return new UploadedSnapshot(file, policy);
    } catch (IOException e) {
      throw refused("failed to read snapshot file: " + reason(e), e);
    } finally {
      if (!good) {
        delete(file);
      }
    }
  }

  /// Reads a state in one format and writes it in another.
  public interface Conversion<R> {
    R convert(InputStream state, OutputStream converted) throws IOException;
  }

  /// Replaces the state by the output of the conversion, unless that fails.
  public <R> R replace(Conversion<R> conversion) throws IOException {
    Path converted = state.resolveSibling(state.getFileName() + ".converted");
    try (InputStream in = open()) {
      R result;
      try (OutputStream out = DurableFiles.createSecret(converted)) {
        result = conversion.convert(in, out);
      }
      Files.move(converted, state, StandardCopyOption.REPLACE_EXISTING);
      return result;
    } finally {
      delete(converted);
    }
  }

  public InputStream open() throws IOException {
    return new BufferedInputStream(Files.newInputStream(state), BUFFER_BYTES);
  }

  @Override
  public void close() {
    delete(state);
  }

  private static InputStream decompress(InputStream in) {
    var buffered = new BufferedInputStream(in, BUFFER_BYTES);
    try {
      buffered.mark(GZIP_HEADER_BYTES);
      int present = buffered.readNBytes(GZIP_HEADER_BYTES).length;
      if (present < GZIP_HEADER_BYTES) {
        throw refused(
            "failed to decompress snapshot: " + (present == 0 ? "EOF" : "unexpected EOF"), null);
      }
      buffered.reset();
      return new GZIPInputStream(buffered, BUFFER_BYTES);
    } catch (ZipException e) {
      throw refused("failed to decompress snapshot: gzip: invalid header", e);
    } catch (IOException e) {
      throw refused("failed to decompress snapshot: " + reason(e), e);
    }
  }

  /// Copies the state from a decompressed archive, and verifies the checksums.
  ///
  /// @return the text of `meta.json`
  static String read(InputStream tar, OutputStream state, long limitBytes) throws IOException {
    String meta = "";
    long remainingBytes = limitBytes;
    Map<String, String> sums = new HashMap<>();
    Map<String, String> expected = new HashMap<>();
    for (Optional<Tar.Header> next = Tar.readHeader(tar);
        next.isPresent();
        next = Tar.readHeader(tar)) {
      Tar.Header header = next.get();
      if (!header.isFile() || sums.containsKey(header.name())) {
        throw new IOException("unexpected file \"" + header.name() + "\" in snapshot");
      }
      if (header.size() > remainingBytes) {
        throw new IOException(
            "it expands to more than "
                + (limitBytes >> 20)
                + " MB, which does not fit into the memory of this server (-Xmx)");
      }
      remainingBytes -= header.size();
      MessageDigest digest = Sha256.newDigest();
      switch (header.name()) {
        case SnapshotArchive.META -> meta = copySmall(tar, header, digest);
        case SnapshotArchive.STATE -> copy(tar, header.size(), digest, state);
        case SnapshotArchive.SUMS -> expected.putAll(parse(copySmall(tar, header, digest)));
        default -> {
          // Later releases of Consul may append files.
          if (sums.size() < 3 || sums.size() >= MAX_FILES) {
            throw new IOException("unexpected file \"" + header.name() + "\" in snapshot");
          }
          copy(tar, header.size(), digest, OutputStream.nullOutputStream());
        }
      }
      Tar.skipPadding(tar, header.size());
      sums.put(header.name(), SnapshotArchive.hex(digest));
    }
    drain(tar);
    verify(sums, expected);
    return meta;
  }

  private static void verify(Map<String, String> sums, Map<String, String> expected)
      throws IOException {
    for (String name : new String[] {SnapshotArchive.META, SnapshotArchive.STATE}) {
      String sum = sums.get(name);
      if (sum == null) {
        throw new IOException("file missing: \"" + name + "\"");
      }
      if (!sum.equals(expected.get(name))) {
        throw new IOException(
            "failed checking integrity of snapshot: hash check failed for \"" + name + "\"");
      }
    }
  }

  /// Reads to the end, so that gzip's checksum is verified.
  private static void drain(InputStream in) throws IOException {
    if (in.readNBytes(SMALL_FILE_BYTES + 1).length > SMALL_FILE_BYTES) {
      throw new IOException("unexpected data after the end of the archive");
    }
  }

  private static String copySmall(InputStream in, Tar.Header header, MessageDigest digest)
      throws IOException {
    if (header.size() > SMALL_FILE_BYTES) {
      throw new IOException("file \"" + header.name() + "\" in snapshot is too large");
    }
    var out = new ByteArrayOutputStream();
    copy(in, header.size(), digest, out);
    return out.toString(UTF_8);
  }

  private static void copy(InputStream in, long size, MessageDigest digest, OutputStream out)
      throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    long left = size;
    while (left > 0) {
      int n = in.read(buffer, 0, (int) Math.min(buffer.length, left));
      if (n < 0) {
        throw new EOFException("unexpected EOF");
      }
      digest.update(buffer, 0, n);
      out.write(buffer, 0, n);
      left -= n;
    }
  }

  private static Map<String, String> parse(String text) {
    Map<String, String> sums = new HashMap<>();
    for (String line : text.lines().toList()) {
      int space = line.indexOf(' ');
      if (space > 0) {
        sums.put(line.substring(space).strip(), line.substring(0, space));
      }
    }
    return sums;
  }

  private static ApiException refused(String message, @Nullable Throwable cause) {
    return cause == null
        ? new ApiException(ErrorKind.REFUSED, message)
        : new ApiException(ErrorKind.REFUSED, message, cause);
  }

  private static String reason(IOException e) {
    return e instanceof EOFException ? "unexpected EOF" : String.valueOf(e.getMessage());
  }

  private static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException left) {
      LOG.atWarn()
          .addKeyValue("file", file)
          .addKeyValue("error", left)
          .log("failed to delete temporary file, delete it manually");
    }
  }
}
