package org.consulkv.consensus.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.consulkv.base.file.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies the log files before Ratis opens them. Ratis truncates a log at the first entry that
/// seems to be longer than its file, even if intact entries follow, and refuses a log whose last
/// write reached the disk only in part. Here, an unfinished write at the end is truncated and
/// damage before intact entries is an error.
///
/// Threading: may be used only while Ratis is stopped, except for [#segments].
public final class LogFiles {
  private static final Logger LOG = LoggerFactory.getLogger(LogFiles.class);

  private final Path directory;

  /// @param directory the `current` directory of the Raft group
  LogFiles(Path directory) {
    this.directory = directory;
  }

  /// The entries of the log, which has no gaps.
  ///
  /// @param first index of the first entry; `last + 1` if there is none
  /// @param term of the last entry; 0 if there is none
  /// @param longestEntryBytes length of the longest entry; 0 if there is none
  /// @param torn damage after the last entry, which [#cut] removes
  public record Range(
      long first, long last, long term, int longestEntryBytes, Optional<TornEnd> torn) {}

  /// Damage that may be an unfinished write.
  record TornEnd(Path file, long intactBytes, String damage) {}

  /// Verifies the log.
  ///
  /// @param snapshotIndex the last entry that a snapshot covers, or -1; earlier entries may be
  ///   missing
  /// @param synced entries up to this one are known to have been synced; later ones may have
  ///   reached the disk in any order
  /// @throws DamagedLogException if entries are damaged or missing before intact ones
  Range check(long snapshotIndex, long synced) throws IOException {
    Range log = inspect(snapshotIndex, synced);
    // An interrupted purge left them.
    deleteStale(segments().stream().filter(segment -> segment.start() < log.first()).toList());
    return log;
  }

  /// Like [#check], but does not change any file.
  Range inspect(long snapshotIndex, long synced) throws IOException {
    List<LogSegment> segments = segments();
    if (segments.isEmpty()) {
      return new Range(snapshotIndex + 1, snapshotIndex, 0, 0, Optional.empty());
    }
    long first = segments.getFirst().start();
    long last = first - 1;
    long term = 0;
    int longest = 0;
    Optional<TornEnd> torn = Optional.empty();

    for (LogSegment segment : segments) {
      if (segment.start() != last + 1) {
        if (segment.start() > snapshotIndex + 1 || segment.start() <= last) {
          throw DamagedLogException.missing(segment.file(), last + 1, segment.start() - 1);
        }
        first = segment.start();
      }
      LogSegment.Scan scan = checkSegment(segment, segment.equals(segments.getLast()), synced);
      torn = scan.damage().map(damage -> new TornEnd(segment.file(), scan.intactBytes(), damage));
      last = scan.last();
      longest = Math.max(longest, scan.longestEntryBytes());
      term = Math.max(term, scan.term()); // the newest segment may be empty
    }
    if (first > snapshotIndex + 1) {
      throw DamagedLogException.missing(segments.getFirst().file(), snapshotIndex + 1, first - 1);
    }
    return new Range(first, last, term, longest, torn);
  }

  /// Completes the deletions and syncs that a crash may have interrupted.
  ///
  /// A log that ends before the snapshot is deleted, because Ratis cannot append to it. Otherwise
  /// its end is synced, because Ratis acknowledges all entries that it finds.
  ///
  /// @param snapshotIndex of a snapshot that is intact, or -1
  void prepareForAppending(long snapshotIndex) throws IOException {
    List<LogSegment> segments = segments();
    if (segments.isEmpty()) {
      return;
    }
    LogSegment newest = segments.getLast();
    if (newest.scan(snapshotIndex).last() < snapshotIndex) {
      deleteStale(segments);
    } else {
      DurableFiles.sync(newest.file());
    }
    DurableFiles.syncDirectory(directory);
  }

  boolean isEmpty() throws IOException {
    return segments().isEmpty();
  }

  /// @throws DamagedLogException if there are no log files
  void requireAny() throws IOException {
    if (segments().isEmpty()) {
      throw DamagedLogException.missing(directory, 0, 0);
    }
  }

  /// The last intact entry; does not change any file.
  Optional<TermIndex> last() throws IOException {
    for (LogSegment segment : segments().reversed()) {
      LogSegment.Scan scan = segment.scan(segment.end());
      if (scan.last() >= segment.start()) {
        return Optional.of(TermIndex.valueOf(scan.term(), scan.last()));
      }
    }
    return Optional.empty();
  }

  /// Describes the first entry that cannot be read; does not change any file.
  Optional<String> firstDamage() throws IOException {
    for (LogSegment segment : segments()) {
      Optional<String> damage = segment.scan(segment.end()).damage();
      if (damage.isPresent()) {
        return Optional.of(segment.file() + ": " + damage.get());
      }
    }
    return Optional.empty();
  }

  /// Removes all entries after `last`, which must not have been acknowledged.
  public void truncateAfter(long last) throws IOException {
    for (LogSegment segment : segments().reversed()) {
      if (segment.start() > last) {
        Files.delete(segment.file());
      } else if (segment.end() > last) {
        LogSegment.Scan scan = segment.scan(last);
        if (scan.damage().isPresent()) {
          throw DamagedLogException.damaged(segment.file(), scan.damage().get(), scan.last() + 1);
        }
        truncate(segment.file(), scan.intactBytes());
        if (!segment.open()) {
          Files.move(segment.file(), directory.resolve("log_inprogress_" + segment.start()));
        }
      }
    }
    if (Files.isDirectory(directory)) {
      DurableFiles.syncDirectory(directory);
    }
  }

  private static LogSegment.Scan checkSegment(LogSegment segment, boolean newest, long synced)
      throws IOException {
    LogSegment.Scan scan = segment.scan(segment.end());
    if (segment.open() && newest && scan.damage().isPresent() && mayBeTorn(segment, scan, synced)) {
      return scan;
    }
    if (scan.damage().isPresent() || (!segment.open() && scan.last() < segment.end())) {
      throw DamagedLogException.damaged(
          segment.file(), scan.damage().orElse("it is truncated"), scan.last() + 1);
    }
    return scan;
  }

  private static boolean mayBeTorn(LogSegment segment, LogSegment.Scan scan, long synced)
      throws IOException {
    return switch (segment.remainder(scan.intactBytes(), scan.last())) {
      case NOTHING -> true;
      case ENTRIES_AFTER_HOLE -> scan.last() >= synced;
      case ENTRIES -> false;
    };
  }

  static void cut(TornEnd end) throws IOException {
    LOG.atWarn()
        .addKeyValue("file", end.file())
        .addKeyValue("damage", end.damage())
        .addKeyValue("bytes", Files.size(end.file()) - end.intactBytes())
        .log("truncated an unfinished or corrupt write at the end of the log");
    truncate(end.file(), end.intactBytes());
  }

  private static void deleteStale(List<LogSegment> stale) throws IOException {
    for (LogSegment segment : stale) {
      LOG.atInfo()
          .addKeyValue("file", segment.file())
          .log("deleting an old log file that a snapshot covers");
      Files.delete(segment.file());
    }
  }

  private static void truncate(Path file, long bytes) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(bytes);
      channel.force(true);
    }
  }

  public List<LogSegment> segments() throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .flatMap(file -> LogSegment.of(file).stream())
          .sorted(Comparator.comparingLong(LogSegment::start))
          .toList();
    }
  }
}
