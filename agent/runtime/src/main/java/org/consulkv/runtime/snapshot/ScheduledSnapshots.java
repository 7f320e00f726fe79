package org.consulkv.runtime.snapshot;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.config.cluster.RaftConfig.SnapshotSchedule;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.cluster.operator.ScheduleStatus;
import org.consulkv.server.cluster.operator.SnapshotArchive;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves snapshots periodically on the leader. A snapshot counts, and replaces the oldest one, only
/// after it was read back and the configured command has succeeded.
///
/// Files are ordered by their numbers and not by their times, because the wall clock can go back.
///
/// Threading: guarded by its own lock; files are written on the executor.
public final class ScheduledSnapshots implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduledSnapshots.class);

  /// Marks an intact snapshot for which the command failed. Only the newest one is kept.
  private static final String UNSENT_SUFFIX = ".unsent";

  /// The group is a sequence number, which orders the files. The time is only for people, because
  /// the wall clock can go back.
  private static final Pattern FILE =
      Pattern.compile(
          "consul-(?:(\\d{1,18})-)?\\d{8}T\\d{6}Z\\.snap(?:"
              + Pattern.quote(DurableFiles.TEMPORARY_SUFFIX)
              + "|"
              + Pattern.quote(UNSENT_SUFFIX)
              + ")?");

  static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private static final int REPORTED_FILES = 100;

  private final SnapshotSchedule schedule;
  private final Path directory;
  private final Source source;
  private final SnapshotCommand command;
  private final BooleanSupplier leads;
  private final Clock clock;
  private final PeriodicTask task;
  private ScheduleStatus.@Nullable Attempt last;
  private List<ScheduleStatus.File> saved = List.of();

  /// Writes the current state as a [SnapshotArchive].
  @FunctionalInterface
  public interface Source {
    void writeTo(OutputStream out) throws IOException;
  }

  private ScheduledSnapshots(
      SnapshotSchedule schedule,
      Path directory,
      Source source,
      BooleanSupplier leads,
      Clock clock,
      Timers timers,
      Executor blockingExecutor) {
    this.schedule = schedule;
    this.directory = directory;
    this.source = source;
    this.leads = leads;
    this.clock = clock;
    command = new SnapshotCommand(schedule.command());

    task =
        PeriodicTask.every("scheduled_snapshots", timers, schedule.interval(), this::saveIfLeader)
            .on(blockingExecutor)
            .onFailure((cause, _) -> failed(cause));
  }

  /// Starts the schedule, unless its interval is zero.
  ///
  /// @param directory where to save the snapshots; created when needed
  public static ScheduledSnapshots start(
      SnapshotSchedule schedule,
      Path directory,
      Source source,
      BooleanSupplier leads,
      Clock clock,
      Timers timers,
      Executor blockingExecutor) {
    var snapshots =
        new ScheduledSnapshots(schedule, directory, source, leads, clock, timers, blockingExecutor);
    if (!schedule.interval().isZero()) {
      blockingExecutor.execute(() -> snapshots.publish(null));
      snapshots.task.startAfter(schedule.interval());
    }
    return snapshots;
  }

  /// Returns the schedule and its results, without reading the disk.
  ///
  /// @param node the name of this server
  public synchronized ScheduleStatus status(String node) {
    return new ScheduleStatus(
        node, schedule.interval(), schedule.retain(), directory.toString(), last, saved);
  }

  /// Lists all files of the schedule, also unsent and unfinished ones. Blocks.
  public List<Path> paths() throws IOException {
    return files().stream().map(SnapshotFile::path).toList();
  }

  /// Returns whether the latest attempt of this server failed.
  public synchronized boolean isFailing() {
    return last != null && !last.error().isEmpty();
  }

  /// Publishes an attempt, if there was one, together with the files.
  private void publish(ScheduleStatus.@Nullable Attempt attempt) {
    List<ScheduleStatus.File> found = newestFiles();
    synchronized (this) {
      saved = found;
      last = attempt == null ? last : attempt;
    }
  }

  private List<ScheduleStatus.File> newestFiles() {
    List<ScheduleStatus.File> found = new ArrayList<>();
    try {
      for (SnapshotFile file : files().reversed()) {
        if (file.isComplete() && found.size() < REPORTED_FILES) {
          Path path = file.path();
          found.add(
              new ScheduleStatus.File(
                  path.getFileName().toString(),
                  Files.size(path),
                  Files.getLastModifiedTime(path).toInstant()));
        }
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.atWarn().addKeyValue("error", describe(e)).log("failed to list the scheduled snapshots");
    }
    return List.copyOf(found);
  }

  /// The message of some errors of the file system is only the path.
  static String describe(Throwable e) {
    boolean isBare = e instanceof FileSystemException failed && failed.getReason() == null;
    return isBare || e.getMessage() == null || e.getMessage().isEmpty()
        ? e.toString()
        : e.getMessage();
  }

  private void saveIfLeader() {
    if (!leads.getAsBoolean()) {
      publish(null);
      return;
    }
    try {
      save(clock.now());
    } catch (IOException e) {
      throw new UncheckedIOException(describe(e), e);
    }
    publish(new ScheduleStatus.Attempt(clock.now(), ""));
  }

  private void failed(Throwable cause) {
    LOG.atError()
        .addKeyValue("error", describe(cause))
        .log("failed to save a scheduled snapshot, will retry at the next interval");
    publish(new ScheduleStatus.Attempt(clock.now(), describe(cause)));
  }

  private void save(Instant now) throws IOException {
    List<SnapshotFile> earlier = files();
    long sequence = earlier.isEmpty() ? 1 : earlier.getLast().sequence() + 1;
    Path target =
        directory.resolve(
            String.format(Locale.ROOT, "consul-%08d-%s.snap", sequence, TIME.format(now)));
    writeVerified(target, source);
    // Deletes the previous unsent snapshot, and unfinished files that a crash left behind.
    for (SnapshotFile file : earlier) {
      if (!file.isComplete()) {
        Files.deleteIfExists(file.path());
      }
    }
    send(target);
    LOG.atInfo().addKeyValue("file", target).log("saved snapshot");
    int kept = 1;
    for (SnapshotFile file : earlier.reversed()) {
      if (file.isComplete() && ++kept > schedule.retain()) {
        Files.deleteIfExists(file.path());
      }
    }
  }

  /// Creates a private file, which appears only after it was read back.
  static void writeVerified(Path target, Source source) throws IOException {
    Path temporary = Path.of(target + DurableFiles.TEMPORARY_SUFFIX);
    DurableFiles.createDirectories(Objects.requireNonNull(target.toAbsolutePath().getParent()));
    try {
      try (var out = new BufferedOutputStream(DurableFiles.createSecret(temporary), 1 << 16)) {
        source.writeTo(out);
      }
      DurableFiles.sync(temporary);
      verify(temporary);
      DurableFiles.move(temporary, target);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private static void verify(Path file) throws IOException {
    try {
      SnapshotArchive.verify(file);
    } catch (IOException e) {
      throw new IOException("failed to verify the written snapshot: " + describe(e), e);
    }
  }

  private void send(Path file) throws IOException {
    try {
      command.run(file);
    } catch (IOException e) {
      if (Files.exists(file)) { // the command may have moved it
        DurableFiles.move(file, Path.of(file + UNSENT_SUFFIX));
      }
      throw e;
    }
  }

  private record SnapshotFile(Path path, long sequence) {
    static Optional<SnapshotFile> of(Path path) {
      Matcher name = FILE.matcher(path.getFileName().toString());
      return name.matches()
          ? Optional.of(
              new SnapshotFile(
                  path, Long.parseLong(Objects.requireNonNullElse(name.group(1), "0"))))
          : Optional.empty();
    }

    boolean isComplete() {
      return path.toString().endsWith(".snap");
    }
  }

  /// The files of this schedule, the oldest first.
  private List<SnapshotFile> files() throws IOException {
    if (Files.notExists(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .flatMap(file -> SnapshotFile.of(file).stream())
          .sorted(
              Comparator.comparingLong(SnapshotFile::sequence).thenComparing(SnapshotFile::path))
          .toList();
    }
  }

  @Override
  public void close() {
    task.close();
    command.close();
  }
}
