package org.consulkv.environment.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.FileErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A small text file with a checksummed copy beside it, from which damage is repaired.
///
/// Operators and release 1.0.0 change and delete the file without its copy. So the file takes
/// precedence, unless it is unreadable, is not text, is truncated, or differs in exactly one bit.
///
/// Threading: immutable. All methods may block. Only one thread may use a file at a time.
public final class MirroredFile {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final int HEADER_LENGTH = withChecksum("").length();

  private final Path file;
  private final Path copy;
  private final boolean secret;
  private final Executor logging;

  private MirroredFile(Path file, boolean secret, Executor logging) {
    this.file = file;
    this.secret = secret;
    this.logging = logging;
    copy = file.resolveSibling(file.getFileName() + ".copy");
  }

  public static MirroredFile of(Path file) {
    return new MirroredFile(file, false, Runnable::run);
  }

  /// A file that only its owner can read and write.
  public static MirroredFile secret(Path file) {
    return new MirroredFile(file, true, Runnable::run);
  }

  /// @param executor may defer log messages until the agent's log has started
  public MirroredFile loggingOn(Executor executor) {
    return new MirroredFile(file, secret, executor);
  }

  /// Replaces the file durably. The copy comes first, so that it is never older than the file.
  public void write(String text) throws IOException {
    store(copy, withChecksum(text));
    store(file, text);
  }

  /// Parses the content, and throws if it is malformed.
  @FunctionalInterface
  public interface Parser<T> {
    T parse(String text) throws IOException;
  }

  /// Parses the result of [#repair], and then updates the copy if the disk allows it. Malformed
  /// content is never copied, or its correction could be taken for damage.
  public <T> Optional<T> read(Parser<T> parser) throws IOException {
    Optional<String> saved = readCopy();
    Optional<String> text = repairFrom(saved);
    if (text.isEmpty()) {
      return Optional.empty();
    }
    T parsed = parser.parse(text.get());
    if (!text.equals(saved)) {
      if (saved.isPresent()) {
        logging.execute(() ->
            LOG.atInfo()
                .addKeyValue("file", file)
                .log("using a file that was changed since its copy was made"));
      }
      tryStore(copy, withChecksum(text.get()));
    }
    return Optional.of(parsed);
  }

  /// Returns the intact content; empty if the file does not exist. Rewrites a damaged file if the
  /// disk allows it.
  ///
  /// @throws IOException if the file is unreadable and has no intact copy, or permission is denied
  public Optional<String> repair() throws IOException {
    return repairFrom(readCopy());
  }

  private Optional<String> repairFrom(Optional<String> saved) throws IOException {
    try {
      String text = Files.readString(file);
      Optional<String> damage =
          saved.filter(it -> !it.equals(text)).flatMap(it -> damage(text, it));
      return Optional.of(damage.isPresent() ? restore(saved.orElseThrow(), damage.get()) : text);
    } catch (NoSuchFileException _) {
      deleteCopy();
      return Optional.empty();
    } catch (AccessDeniedException e) {
      throw e; // another user may have replaced it on purpose
    } catch (IOException e) {
      return Optional.of(restore(saved.orElseThrow(() -> e), FileErrors.describe(e)));
    }
  }

  private static Optional<String> damage(String text, String saved) {
    if (text.chars().anyMatch(c -> Character.isISOControl(c) && !Character.isWhitespace(c))) {
      return Optional.of("it is not text");
    }
    if (saved.startsWith(text) && !endsCleanly(text)) {
      return Optional.of("it is truncated");
    }
    return differInOneBit(text.getBytes(UTF_8), saved.getBytes(UTF_8))
        ? Optional.of("one bit has changed")
        : Optional.empty();
  }

  /// Whether the text ends with a whole PEM block, or a whole line outside of one. An operator who
  /// removes the last authority from a bundle must not get it back.
  private static boolean endsCleanly(String text) {
    int block = text.lastIndexOf("-----BEGIN ");
    if (block < 0) {
      return text.endsWith("\n");
    }
    int end = text.indexOf("-----END ", block);
    return end >= 0 && (text.endsWith("-----") || text.indexOf('\n', end) >= 0);
  }

  private static boolean differInOneBit(byte[] one, byte[] other) {
    return one.length == other.length
        && IntStream.range(0, one.length)
                .map(i -> Integer.bitCount((one[i] ^ other[i]) & 0xff))
                .sum()
            == 1;
  }

  private String restore(String saved, String damage) {
    logging.execute(() ->
        LOG.atWarn()
            .addKeyValue("file", file)
            .addKeyValue("copy", copy)
            .addKeyValue("error", damage)
            .log(
                "restoring a corrupt file from its copy; if you changed it, delete the copy"
                    + " first"));
    tryStore(file, saved);
    return saved;
  }

  private Optional<String> readCopy() {
    try {
      String stored = Files.readString(copy);
      String text = stored.substring(Math.min(HEADER_LENGTH, stored.length()));
      if (!stored.equals(withChecksum(text))) {
        throw new IOException("wrong checksum");
      }
      return Optional.of(text);
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException e) {
      logging.execute(() ->
          LOG.atWarn()
              .addKeyValue("file", copy)
              .setCause(e)
              .log("ignoring a corrupt copy of a file"));
      return Optional.empty();
    }
  }

  private static String withChecksum(String text) {
    var crc = new CRC32C();
    crc.update(text.getBytes(UTF_8));
    return HexFormat.of().toHexDigits((int) crc.getValue()) + "\n" + text;
  }

  private void deleteCopy() {
    try {
      DurableFiles.delete(copy);
    } catch (IOException e) {
      updateFailed(copy, e);
    }
  }

  /// A full disk must not prevent a start.
  private void tryStore(Path target, String text) {
    try {
      store(target, text);
    } catch (IOException e) {
      updateFailed(target, e);
    }
  }

  private void updateFailed(Path target, IOException e) {
    logging.execute(() ->
        LOG.atWarn()
            .addKeyValue("file", target)
            .setCause(e)
            .log("failed to update a file, will retry at the next start"));
  }

  private void store(Path target, String text) throws IOException {
    if (secret) {
      DurableFiles.writeSecret(target, text);
    } else {
      DurableFiles.write(target, text);
    }
  }
}
