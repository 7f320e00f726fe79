package org.consulkv.gossip.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.thread.ThreadPool;
import org.consulkv.gossip.serf.SnapshotRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file from which a member rejoins its pool after a restart. Lines are appended, and a long
/// file is replaced by a short one with the same content. Appended lines are not synced: if some
/// are lost, the member only tries older addresses. For the same reason, no error of the disk stops
/// the member.
///
/// Threading: [#add] may be called by any thread; the file is written by one thread of its own.
final class SnapshotFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotFile.class);

  /// How many lines are appended at least before the file is compacted.
  private static final int LINES_BEFORE_COMPACTION = 4096;

  /// While the disk hangs, older lines than these are dropped.
  private static final int MAX_QUEUED_LINES = 65_536;

  private final Path path;
  private final SnapshotRecord previous;

  /// A platform thread, because a hung disk would block the carrier of a virtual one.
  private final ExecutorService writer =
      ThreadPool.of(
              "gossip-snapshot", 1, MAX_QUEUED_LINES, new ThreadPoolExecutor.DiscardOldestPolicy())
          .endingWhenIdle();

  private final List<String> lines = new ArrayList<>();
  private Writer out = Writer.nullWriter();

  /// Whether the file has all lines. Otherwise a later line replaces it as a whole.
  private boolean complete;

  private boolean failing;
  private int compactionSize;

  private SnapshotFile(Path path, SnapshotRecord previous) {
    this.path = path;
    this.previous = previous;
  }

  static SnapshotFile open(Path path) {
    SnapshotFile file = new SnapshotFile(path, read(path));
    file.setLines(file.previous);
    try {
      file.compact();
    } catch (IOException e) {
      file.writeFailed(e);
    }
    return file;
  }

  private static SnapshotRecord read(Path path) {
    try {
      return Files.exists(path) ? SnapshotRecord.of(lines(path)) : SnapshotRecord.EMPTY;
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("file", path)
          .addKeyValue("error", e.toString())
          .log("serf: ignoring a snapshot file that cannot be read");
      return SnapshotRecord.EMPTY;
    }
  }

  /// The complete lines. A crash or a full disk may have cut the last one, even within a character.
  private static List<String> lines(Path path) throws IOException {
    String text = new String(Files.readAllBytes(path), UTF_8);
    return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
  }

  /// The content when the file was opened.
  SnapshotRecord previous() {
    return previous;
  }

  void add(String line) {
    writer.execute(() -> write(line));
  }

  private void write(String line) {
    try {
      lines.add(line);
      if (complete) {
        complete = false;
        out.write(line + "\n");
        out.flush();
        complete = true;
      }
      if (lines.size() >= compactionSize) {
        compact();
      }
    } catch (IOException e) {
      writeFailed(e);
    }
  }

  private void writeFailed(IOException e) {
    if (!complete) { // The work of a retry grows with the pool, and so does the distance between
      // retries.
      compactionSize = lines.size() + lines.size() / 16;
    }
    if (failing) {
      return;
    }
    failing = true;
    LOG.atWarn()
        .addKeyValue("file", path)
        .addKeyValue("error", e.toString())
        .log("serf: failed to write the snapshot file");
  }

  /// If this fails, the old file remains in use.
  private void compact() throws IOException {
    SnapshotRecord record = SnapshotRecord.of(lines);
    setLines(record);
    Writer previousOut = out;
    out = rewritten(path, record);
    complete = true;
    failing = false;
    previousOut.close();
  }

  private void setLines(SnapshotRecord record) {
    lines.clear();
    lines.addAll(record.lines());
    compactionSize = 2 * lines.size() + LINES_BEFORE_COMPACTION;
  }

  private static BufferedWriter rewritten(Path path, SnapshotRecord record) throws IOException {
    String lines = record.lines().stream().map(line -> line + "\n").collect(joining());
    DurableFiles.write(path, lines);
    return Files.newBufferedWriter(path, UTF_8, StandardOpenOption.APPEND);
  }

  @Override
  public void close() {
    writer.shutdown();
    try {
      if (writer.awaitTermination(2, TimeUnit.SECONDS)) {
        out.close();
      }
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("file", path)
          .addKeyValue("error", e.toString())
          .log("serf: failed to close the snapshot file");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
