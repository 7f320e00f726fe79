package org.consulkv.runtime.snapshot;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.text.Ascii;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.safety.SafetySnapshots;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directory of a server's [SafetySnapshots].
///
/// Whoever makes a mistake often repeats it before noticing, and only the file from before the
/// first time has the data. So a file is a _repeat_ if one with the same cause was saved within
/// [#SERIES_GAP], and otherwise the _first_ of a series. The name says which, so a restart forgets
/// nothing. A repeat never evicts a first. At most five files stay:
///
/// - the oldest first, because a daily job repeats its mistake too;
/// - of the other firsts, and of the repeats, the newest and the largest of the rest, because the
///   mistake may have followed a harmless use.
///
/// Every file expires after [#LIFETIME], also on a server that leads no more.
///
/// Threading: guarded by its own lock; all methods but [#close] block.
public final class SafetySnapshotFiles implements SafetySnapshots.Storage, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SafetySnapshotFiles.class);

  /// Covers a weekend.
  private static final Duration LIFETIME = Duration.ofDays(3);

  private static final Duration SERIES_GAP = Duration.ofHours(1);
  private static final Duration EXPIRY_INTERVAL = Duration.ofMinutes(1);

  /// The Raft log shares the disk, and needs room for its next snapshot and for an upload.
  private static final int FREE_STATES = 3;

  private static final String REPEAT = "-repeat";

  private static final Pattern NAME =
      Pattern.compile("(\\d{8,18})-(\\d{8}T\\d{6}Z)-before-([a-z]+)(" + REPEAT + ")?\\.snap");

  private final Path directory;
  private final ScheduledSnapshots.Source source;
  private final LongSupplier stateBytes;
  private final Clock clock;
  private final PeriodicTask expiry;

  /// @param sequence orders the files, because the wall clock can go back
  private record Saved(Path path, long sequence, Instant time, String cause, boolean isRepeat) {
    static Optional<Saved> of(Path path) {
      Matcher name = NAME.matcher(path.getFileName().toString());
      return name.matches()
          ? Optional.of(
              new Saved(
                  path,
                  Long.parseLong(name.group(1)),
                  ScheduledSnapshots.TIME.parse(name.group(2), Instant::from),
                  name.group(3),
                  name.group(4) != null))
          : Optional.empty();
    }
  }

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
  public synchronized List<Path> save(SafetySnapshots.Cause cause) throws IOException {
    expire();
    String name = Ascii.lower(cause.name());
    Instant now = clock.now();
    List<Saved> earlier = saved();
    List<Saved> alike = earlier.stream().filter(it -> it.cause.equals(name)).toList();
    Optional<Path> first =
        !alike.isEmpty() && alike.getLast().time.plus(SERIES_GAP).isAfter(now)
            ? alike.reversed().stream().filter(it -> !it.isRepeat).findFirst().map(Saved::path)
            : Optional.empty();
    Path file =
        directory.resolve(
            String.format(
                Locale.ROOT,
                "%08d-%s-before-%s%s.snap",
                earlier.isEmpty() ? 1 : earlier.getLast().sequence + 1,
                ScheduledSnapshots.TIME.format(now),
                name,
                first.isPresent() ? REPEAT : ""));
    try {
      requireSpace();
      ScheduledSnapshots.writeVerified(file, source);
    } catch (IOException e) {
      throw new IOException(ScheduledSnapshots.describe(e), e);
    }
    try {
      evict();
    } catch (IOException e) {
      failedToDelete(e);
    }
    return Stream.concat(first.stream(), Stream.of(file)).toList();
  }

  private void requireSpace() throws IOException {
    DurableFiles.createDirectories(directory);
    if (Files.getFileStore(directory).getUsableSpace() < FREE_STATES * stateBytes.getAsLong()) {
      throw new IOException("too little free space in " + directory);
    }
  }

  private void evict() throws IOException {
    List<Path> firsts = new ArrayList<>();
    List<Path> repeats = new ArrayList<>();
    saved().forEach(file -> (file.isRepeat ? repeats : firsts).add(file.path));
    keepTwo(firsts.stream().skip(1).toList());
    keepTwo(repeats);
  }

  /// Keeps the newest file, and the largest of the others.
  private static void keepTwo(List<Path> files) throws IOException {
    for (int kept = 0, next = 1; next < files.size() - 1; next++) {
      boolean isLarger = Files.size(files.get(next)) > Files.size(files.get(kept));
      Files.delete(files.get(isLarger ? kept : next));
      kept = isLarger ? next : kept;
    }
  }

  /// Also deletes the unfinished files that a crash has left.
  private synchronized void expire() {
    Instant limit = clock.now().minus(LIFETIME);
    try {
      for (Path path : paths()) {
        if (path.toString().endsWith(".snap" + DurableFiles.TEMPORARY_SUFFIX)
            || Saved.of(path).filter(it -> !it.time.isAfter(limit)).isPresent()) {
          Files.deleteIfExists(path);
        }
      }
    } catch (IOException | UncheckedIOException e) {
      failedToDelete(e);
    }
  }

  private static void failedToDelete(Throwable cause) {
    LOG.atWarn()
        .addKeyValue("error", ScheduledSnapshots.describe(cause))
        .log("failed to delete old safety snapshots, will retry");
  }

  /// The complete files, the oldest first.
  private List<Saved> saved() throws IOException {
    return paths().stream()
        .flatMap(path -> Saved.of(path).stream())
        .sorted(Comparator.comparingLong(Saved::sequence))
        .toList();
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
