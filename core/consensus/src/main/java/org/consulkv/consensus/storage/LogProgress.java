package org.consulkv.consensus.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.consulkv.base.file.DurableFiles;

/// The file `progress`: how far the log had come a moment ago. It says which entries a restarted
/// server may apply without a leader, and reveals a log that has lost whole entries. A lost or
/// outdated file costs only that knowledge, so it is overwritten in place.
///
/// @param committed an entry that was committed and synced here; -1 if none is known
/// @param ledTerm a term in which this server was the leader; 0 if none is known
/// @param caughtUp whether the server had caught up with a leader by the entry `committed`; see
///   `StartupTracker`
public record LogProgress(long committed, long ledTerm, boolean caughtUp) {
  static final LogProgress UNKNOWN = new LogProgress(-1, 0, false);

  /// They are written alternately, so that a torn write leaves the other one.
  private static final List<String> FILES = List.of("progress", "progress-2");

  private static final String COMMITTED = "committed";
  private static final String LED_TERM = "ledTerm";

  /// Missing in the files of release 1.1, whose servers all count as caught up.
  private static final String CAUGHT_UP = "caughtUp";

  private static final int FILE_BYTES = 256;

  public static LogProgress read(Path group) {
    return FILES.stream()
        .flatMap(name -> CheckedProperties.read(group.resolve(name)).stream())
        .map(values ->
            new LogProgress(
                Long.parseLong(values.getOrDefault(COMMITTED, "-1")),
                Long.parseLong(values.getOrDefault(LED_TERM, "0")),
                Boolean.parseBoolean(values.getOrDefault(CAUGHT_UP, "true"))))
        .reduce(
            UNKNOWN,
            (one, other) ->
                new LogProgress(
                    Math.max(one.committed, other.committed),
                    Math.max(one.ledTerm, other.ledTerm),
                    one.caughtUp || other.caughtUp));
  }

  public static void delete(Path group) throws IOException {
    for (String name : FILES) {
      DurableFiles.delete(group.resolve(name));
    }
  }

  /// Writes and syncs one of the files.
  ///
  /// @param writes the number of earlier writes
  public void write(Path group, long writes) throws IOException {
    Path path = group.resolve(FILES.get(Math.floorMod(writes, FILES.size())));
    String text =
        CheckedProperties.encode(
            Map.of(
                COMMITTED,
                Long.toString(committed),
                LED_TERM,
                Long.toString(ledTerm),
                CAUGHT_UP,
                Boolean.toString(caughtUp)));
    ByteBuffer bytes = ISO_8859_1.encode(text + "\n".repeat(FILE_BYTES - text.length()));
    try (var file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      while (bytes.hasRemaining()) {
        file.write(bytes);
      }
      file.force(false);
    } catch (NoSuchFileException noDirectory) {
      throw noDirectory;
    } catch (IOException e) {
      // Only this file may be bad. Otherwise a new one fails in the same way.
      DurableFiles.write(path, text);
    }
  }
}
