package org.consulkv.runtime.snapshot;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.net.Ascii;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.safety.SafetySnapshots;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directory of a server's [SafetySnapshots].
///
/// A file goes only when it has expired, because any of them may have the lost data. When the files
/// have used up their budget, no further one is saved.
///
/// A file expires when the server has run for [#LIFETIME] since it was saved, also if it leads no
/// more. The wall clock, which can jump, only names the files. Their ages are written to a file
/// beside the directory once a minute. A file without a known age is new.
///
/// Threading: guarded by its own lock; all methods but [#close] block.
public final class SafetySnapshotFiles implements SafetySnapshots.Storage, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SafetySnapshotFiles.class);

  /// Covers a weekend.
  private static final Duration LIFETIME = Duration.ofDays(3);

  private static final Duration EXPIRY_INTERVAL = Duration.ofMinutes(1);

  /// The files may use this fraction of the space that they and the free space have together. The
  /// Raft log shares the disk, and needs room for its next snapshot and for an upload.
  private static final int BUDGET_DIVISOR = 4;

  /// Bounds the work of listing them.
  private static final int MAX_FILES = 10_000;

  /// Release 2.3 has marked some files as repeats.
  private static final Pattern NAME =
      Pattern.compile("(\\d{8,18})-\\d{8}T\\d{6}Z-before-[a-z-]+\\.snap");

  private static final Pattern AGE = Pattern.compile("(\\S+) (\\d{1,9})");

  private final Path directory;
  private final Path agesFile;
  private final ScheduledSnapshots.Source source;
  private final LongSupplier stateBytes;
  private final Clock clock;
  private final PeriodicTask expiry;

  /// The monotonic time at which each file was saved, by its name.
  private final Map<String, Long> savedNanos = new TreeMap<>();

  private boolean hasReadAges;

  /// Starts to delete expired files.
  ///
  /// @param directory is created when needed
  /// @param stateBytes estimates the size of the state
  public SafetySnapshotFiles(
      Path directory,
      ScheduledSnapshots.Source source,
      LongSupplier stateBytes,
      Clock clock,
      Timers timers,
      Executor blockingExecutor) {
    this.directory = directory.toAbsolutePath();
    agesFile = Path.of(this.directory + ".ages");
    this.source = source;
    this.stateBytes = stateBytes;
    this.clock = clock;
    expiry =
        PeriodicTask.every("safety_snapshots", timers, EXPIRY_INTERVAL, this::expire)
            .on(blockingExecutor)
            .onFailure((cause, _) -> failedToDelete(cause));
    expiry.startAfter(Duration.ZERO);
  }

  @Override
  public synchronized Path save(SafetySnapshots.Cause cause, boolean usesReserve)
      throws IOException {
    try {
      DurableFiles.createDirectories(directory);
      List<Path> earlier = saved();
      requireSpace(earlier, usesReserve);
      String name =
          String.format(
              Locale.ROOT,
              "%08d-%s-before-%s.snap",
              earlier.stream().mapToLong(SafetySnapshotFiles::sequence).max().orElse(0) + 1,
              ScheduledSnapshots.TIME.format(clock.now()),
              Ascii.lower(cause.name()));
      Path file = directory.resolve(name);
      ScheduledSnapshots.writeVerified(file, source);
      savedNanos.put(name, clock.nanos());
      return file;
    } catch (IOException e) {
      throw new IOException(ScheduledSnapshots.describe(e), e);
    }
  }

  @Override
  public synchronized boolean renew(Path file) {
    savedNanos.put(nameOf(file), clock.nanos());
    expire(); // records the new age
    return Files.exists(file);
  }

  @Override
  public int count() throws IOException {
    return saved().size();
  }

  private void requireSpace(List<Path> files, boolean usesReserve) throws IOException {
    long used = 0;
    for (Path file : files) {
      used += Files.size(file);
    }
    long budget = (used + Files.getFileStore(directory).getUsableSpace()) / BUDGET_DIVISOR;
    boolean isFull = used + stateBytes.getAsLong() > budget || files.size() >= MAX_FILES;
    boolean isHalfFull = used >= budget / 2 || files.size() >= MAX_FILES / 2;
    if (isFull || (isHalfFull && !usesReserve)) {
      throw new IOException(
          "no room in "
              + directory
              + ", whose "
              + files.size()
              + " files use "
              + (used >> 20)
              + " of "
              + (budget >> 20)
              + " MB"
              + (isFull ? "" : " (the rest is reserved for tokens that may write all keys)")
              + "; delete those that you do not need, or free disk space");
    }
  }

  /// Also deletes the unfinished files that a crash has left.
  private synchronized void expire() {
    try {
      long now = clock.nanos();
      readAges(now);
      Map<String, Long> remaining = new TreeMap<>();
      for (Path path : paths()) {
        long since = savedNanos.getOrDefault(nameOf(path), now);
        if (path.toString().endsWith(".snap" + DurableFiles.TEMPORARY_SUFFIX)
            || now - since >= LIFETIME.toNanos()) {
          Files.deleteIfExists(path);
        } else if (sequence(path) >= 0) {
          remaining.put(nameOf(path), since);
        }
      }
      savedNanos.clear();
      savedNanos.putAll(remaining);
      writeAges(now);
    } catch (IOException | UncheckedIOException e) {
      failedToDelete(e);
    }
  }

  /// A damaged line only prolongs the life of its file.
  private void readAges(long now) throws IOException {
    if (!hasReadAges && Files.exists(agesFile)) {
      for (String line : Files.readAllLines(agesFile, StandardCharsets.ISO_8859_1)) {
        Matcher age = AGE.matcher(line);
        if (age.matches()) {
          long seconds = Long.parseLong(age.group(2));
          savedNanos.putIfAbsent(age.group(1), now - Duration.ofSeconds(seconds).toNanos());
        }
      }
    }
    hasReadAges = true;
  }

  private void writeAges(long now) throws IOException {
    if (savedNanos.isEmpty()) {
      Files.deleteIfExists(agesFile);
      return;
    }
    var lines = new StringBuilder();
    savedNanos.forEach((name, since) ->
        lines
            .append(name)
            .append(' ')
            .append(Duration.ofNanos(now - since).toSeconds())
            .append('\n'));
    DurableFiles.write(agesFile, lines.toString());
  }

  private static void failedToDelete(Throwable cause) {
    LOG.atWarn()
        .addKeyValue("error", ScheduledSnapshots.describe(cause))
        .log("failed to delete old safety snapshots, will retry");
  }

  /// The complete files.
  private List<Path> saved() throws IOException {
    return paths().stream().filter(path -> sequence(path) >= 0).toList();
  }

  /// Returns the number that starts the name of a complete file; -1 for any other file.
  private static long sequence(Path file) {
    Matcher name = NAME.matcher(nameOf(file));
    return name.matches() ? Long.parseLong(name.group(1)) : -1;
  }

  private static String nameOf(Path file) {
    return String.valueOf(file.getFileName());
  }

  /// Lists all files, also one that is being written. It does not wait for the lock.
  public List<Path> paths() throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }

  @Override
  public void close() {
    expiry.close();
  }
}
