package org.consulkv.consensus;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.consulkv.base.file.DurableFiles;

/// The file `progress`: how far the log had come a moment ago. It says which entries a restarted
/// server may apply without a leader, and reveals a log that has lost whole entries. A lost or
/// outdated file costs only that knowledge, so it is overwritten in place.
///
/// @param committed an entry that was committed and synced here; -1 if none is known
/// @param ledTerm a term in which this server was the leader; 0 if none is known
record LogProgress(long committed, long ledTerm) {
  static final LogProgress UNKNOWN = new LogProgress(-1, 0);

  private static final String FILE = "progress";
  private static final String COMMITTED = "committed";
  private static final String LED_TERM = "ledTerm";

  /// Less than a sector, so that a power cut leaves the old or the new content.
  private static final int FILE_BYTES = 256;

  static LogProgress read(Path group) {
    return CheckedProperties.read(group.resolve(FILE))
        .map(values ->
            new LogProgress(
                Long.parseLong(values.getOrDefault(COMMITTED, "-1")),
                Long.parseLong(values.getOrDefault(LED_TERM, "0"))))
        .orElse(UNKNOWN);
  }

  static void delete(Path group) throws IOException {
    DurableFiles.delete(group.resolve(FILE));
  }

  /// Writes and syncs the file.
  void write(Path group) throws IOException {
    String text =
        CheckedProperties.encode(
            Map.of(COMMITTED, Long.toString(committed), LED_TERM, Long.toString(ledTerm)));
    ByteBuffer bytes = ISO_8859_1.encode(text + "\n".repeat(FILE_BYTES - text.length()));
    try (var file =
        FileChannel.open(
            group.resolve(FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      while (bytes.hasRemaining()) {
        file.write(bytes);
      }
      file.force(false);
    } catch (NoSuchFileException noDirectory) {
      throw noDirectory;
    } catch (IOException e) {
      // Only this file may be bad. Otherwise a new one fails in the same way.
      DurableFiles.write(group.resolve(FILE), text);
    }
  }
}
