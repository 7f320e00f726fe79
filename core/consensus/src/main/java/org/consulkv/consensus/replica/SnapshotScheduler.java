package org.consulkv.consensus.replica;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.consulkv.base.thread.ThreadPool;
import org.consulkv.consensus.config.RaftObserver;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.storage.DamagedLogException;
import org.consulkv.consensus.storage.DiskSpaceGuard;
import org.consulkv.consensus.storage.SnapshotFiles;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.LaterVersionException;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes snapshots when enough commands or bytes were written. The state is captured between two
/// entries and written on another thread while further commands are applied; then the log is
/// truncated up to the snapshot.
///
/// The thresholds grow with the size of the snapshot. Otherwise steady writes would rewrite a large
/// state every few seconds. But replaying a byte of the log takes several times as long as loading
/// one of a snapshot, so lower thresholds apply while snapshots take little of the time. For a
/// small state they keep the log that a restart replays at a few megabytes.
///
/// Threading: thread-safe; volatile fields are written on `writer`, except where noted.
public final class SnapshotScheduler<R> {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotScheduler.class);

  /// Number of snapshots to keep. The previous one is kept if the log still has all entries after
  /// it; it is used if the newest one is damaged.
  private static final int KEPT_SNAPSHOTS = 2;

  /// Ratis may never complete a purge of a log that failed.
  private static final long PURGE_TIMEOUT_SECONDS = 60;

  /// Upper bound of the time until a changed interval takes effect.
  private static final long CHECK_INTERVAL_SECONDS = 5;

  /// The time between two checks while commands are being applied.
  private static final long BUSY_CHECK_SECONDS = 1;

  private static final long MIN_BYTES_BETWEEN_SNAPSHOTS = 64L << 20;

  /// The same for the lower thresholds, if the last snapshot has ended [#MIN_EARLY_PAUSE] ago.
  private static final long MIN_EARLY_BYTES = 2L << 20;

  private static final Duration MIN_EARLY_PAUSE = Duration.ofSeconds(2);

  /// `raft_snapshot_threshold` applies to a snapshot of up to this size, and grows with larger
  /// ones.
  private static final long BYTES_PER_THRESHOLD = 16L << 20;

  /// The lower thresholds are those of a snapshot that is so many times smaller.
  private static final int EARLY_DIVISOR = 4;

  /// They apply after a pause of so many times the duration of the last snapshot.
  private static final int EARLY_PAUSE_FACTOR = 10;

  private static final TermIndex NONE = TermIndex.valueOf(0, -1);

  private final Replica<R> replica;
  private final SnapshotFiles files;
  private final DiskSpaceGuard disk;
  private final RaftObserver observer;
  private final Supplier<RatisLogConfig.Snapshots> config;
  private final Function<LogRetention.Compaction, CompletableFuture<Long>> purge;
  private final ExecutorService writer = ThreadPool.of("raft-snapshot", 1);

  private volatile TermIndex newest = NONE;
  private volatile long commandsInNewest;
  private volatile long bytesInNewest;
  private volatile long newestBytes;

  /// Written by the thread that schedules checks.
  private volatile long commandsAtCheck;

  /// When writing or loading the last snapshot ended, and how long it took.
  private volatile long endedNanos = System.nanoTime();

  private volatile long tookNanos;

  /// Set while a snapshot is being taken and after one failed: only the next interval starts
  /// another. Also written by the thread that schedules checks.
  private volatile boolean attempted;

  /// Set while the state in memory does not belong to the files.
  private volatile boolean suspended;

  /// @param config current settings, read again for every check
  /// @param purge truncates the log; completes with the index of the first remaining entry
  public SnapshotScheduler(
      Replica<R> replica,
      SnapshotFiles files,
      DiskSpaceGuard disk,
      Supplier<RatisLogConfig.Snapshots> config,
      Function<LogRetention.Compaction, CompletableFuture<Long>> purge,
      RaftObserver observer) {
    this.replica = replica;
    this.files = files;
    this.disk = disk;
    this.config = config;
    this.purge = purge;
    this.observer = observer;
  }

  /// The bytes of commands after which a snapshot is due. Snapshots then write at most twice as
  /// many bytes as the log, and a restart replays at most about half of the state.
  static long bytesBetweenSnapshots(long snapshotBytes) {
    return Math.max(MIN_BYTES_BETWEEN_SNAPSHOTS, snapshotBytes / 2);
  }

  /// The number of commands after which a snapshot is due. The cost of snapshots for each command
  /// does not grow with the state.
  static long commandsBetweenSnapshots(long threshold, long snapshotBytes) {
    return (long) (threshold * Math.max(1, (double) snapshotBytes / BYTES_PER_THRESHOLD));
  }

  /// The size of a snapshot as it counts for the thresholds.
  ///
  /// @param tookNanos the duration of that snapshot
  /// @param pauseNanos the time since its end
  static long countedBytes(long snapshotBytes, long tookNanos, long pauseNanos) {
    return pauseNanos / EARLY_PAUSE_FACTOR >= tookNanos
        ? snapshotBytes / EARLY_DIVISOR
        : snapshotBytes;
  }

  /// The bytes of commands after which a snapshot is due now. The parameters are those of
  /// [#countedBytes(long, long, long)].
  static long dueBytes(long snapshotBytes, long tookNanos, long pauseNanos) {
    long counted = countedBytes(snapshotBytes, tookNanos, pauseNanos);
    return pauseNanos / EARLY_PAUSE_FACTOR >= tookNanos && pauseNanos >= MIN_EARLY_PAUSE.toNanos()
        ? Math.max(MIN_EARLY_BYTES, counted / 2)
        : bytesBetweenSnapshots(counted);
  }

  private long countedBytes() {
    return countedBytes(newestBytes, tookNanos, System.nanoTime() - endedNanos);
  }

  private void recordDuration(long startNanos) {
    endedNanos = System.nanoTime();
    tookNanos = endedNanos - startNanos;
  }

  /// The last entry that the newest snapshot covers; its index is -1 if there is none.
  public TermIndex newest() {
    return newest;
  }

  /// Restores the state machine from the newest readable snapshot.
  ///
  /// @param logStart index of the first entry in the log; an older snapshot can be used if the log
  ///   has all entries after it
  public void restore(long logStart) throws IOException {
    List<SnapshotFiles.Snapshot> all = files.newestFirst();
    for (int i = 0; i < all.size(); i++) {
      SnapshotFiles.Snapshot snapshot = all.get(i);
      try {
        long startNanos = System.nanoTime();
        replica.restore(snapshot);
        recordDuration(startNanos);
        newest = snapshot.at();
        newestBytes = Files.size(snapshot.file());
        return;
      } catch (LaterVersionException intact) {
        throw intact;
      } catch (IOException damaged) {
        long before = i + 1 < all.size() ? all.get(i + 1).at().getIndex() : NONE.getIndex();
        if (logStart > before + 1) {
          throw DamagedLogException.snapshot(snapshot.file(), String.valueOf(damaged.getMessage()));
        }
        LOG.atWarn()
            .addKeyValue("file", snapshot.file())
            .addKeyValue("error", damaged.getMessage())
            .log("skipped a corrupt snapshot, the log has its entries");
        files.setAside(snapshot);
      }
    }
  }

  /// Restores the state machine from a snapshot that the leader sent just before the log failed.
  public void restoreReceived() throws IOException {
    List<SnapshotFiles.Snapshot> all = files.newestFirst();
    if (!all.isEmpty() && all.getFirst().at().getIndex() > replica.applied().getIndex()) {
      try {
        replica.restore(all.getFirst());
      } catch (LaterVersionException intact) {
        throw intact;
      } catch (IOException damaged) {
        throw DamagedLogException.snapshot(
            all.getFirst().file(), String.valueOf(damaged.getMessage()));
      }
    }
  }

  /// Waits for the snapshot that is being written, and takes none until [#resume].
  public void suspend() {
    onWriter(() -> suspended = true).join();
  }

  public void resume() {
    suspended = false;
  }

  /// Takes and verifies a snapshot, even of an unchanged state, and deletes all files that it
  /// covers.
  public CompletableFuture<Void> rewrite() {
    return onWriter(() -> write(true));
  }

  /// Checks once per interval whether a snapshot is due, until `thread` is shut down.
  public void takeWhenDue(ScheduledExecutorService thread) {
    scheduleCheck(thread, 0);
  }

  private void scheduleCheck(ScheduledExecutorService thread, long waitedSeconds) {
    long left = Math.max(1, config.get().interval().toSeconds()) - waitedSeconds;
    if (left <= 0) {
      takeIfDue();
      scheduleCheck(thread, 0);
      return;
    }
    if (!attempted && isLogLarge()) {
      takeIfDue();
    }
    boolean isBusy = replica.commands() != commandsAtCheck;
    commandsAtCheck = replica.commands();
    long step = Math.min(left, isBusy ? BUSY_CHECK_SECONDS : CHECK_INTERVAL_SECONDS);
    var _ =
        thread.schedule(
            AsyncErrors.reporting(() -> scheduleCheck(thread, waitedSeconds + step)),
            step,
            TimeUnit.SECONDS);
  }

  /// Takes a snapshot if enough was applied since the last one.
  private void takeIfDue() {
    if (isDue()) {
      attempted = true;
      var _ =
          AsyncErrors.attempt(() -> onWriter(this::writeIfDue))
              .thenRun(() -> attempted = false)
              .exceptionally(failure -> {
                LOG.warn("failed to take snapshot; the log keeps growing", failure);
                return null;
              });
    }
  }

  boolean isDue() {
    long commands = commandsBetweenSnapshots(config.get().threshold(), countedBytes());
    return replica.commands() - commandsInNewest >= commands || isLogLarge();
  }

  private boolean isLogLarge() {
    long written = replica.bytes().total() - bytesInNewest;
    return written - replica.stagedBytes()
        >= dueBytes(newestBytes, tookNanos, System.nanoTime() - endedNanos);
  }

  public CompletableFuture<Void> take() {
    return onWriter(() -> write(false));
  }

  private CompletableFuture<Void> onWriter(Runnable task) {
    try {
      return CompletableFuture.runAsync(task, writer);
    } catch (RejectedExecutionException closed) {
      return CompletableFuture.failedFuture(
          new LogException(Reason.NO_LEADER, "the log is closed", closed));
    }
  }

  public void close() {
    writer.shutdownNow();
  }

  /// A snapshot that was being written at the time of the check, or one from the leader, may have
  /// made another one unnecessary.
  private void writeIfDue() {
    try {
      adoptReceived();
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
    if (isDue()) {
      write(false);
    }
  }

  /// Counts from a snapshot that the leader sent, as from a local one.
  private void adoptReceived() throws IOException {
    Replica.Restored restored = replica.restored();
    if (restored != null && restored.snapshot().at().getIndex() > newest.getIndex()) {
      newestBytes = Files.size(restored.snapshot().file());
      newest = restored.snapshot().at();
      commandsInNewest = restored.commands();
      bytesInNewest = restored.bytes();
    }
  }

  private void write(boolean replacesAll) {
    if (suspended) {
      return;
    }
    try {
      long startNanos = System.nanoTime();
      Replica.Captured state = replica.capture();
      if (state.at().getIndex() > newest.getIndex() || replacesAll) {
        disk.require(newestBytes); // the size of the last one is the best estimate
        SnapshotFiles.Snapshot written =
            replacesAll
                ? files.writeVerified(state.image(), state.at())
                : files.write(state.image(), state.at());
        newestBytes = Files.size(written.file());
        newest = state.at();
        commandsInNewest = state.commands();
        bytesInNewest = state.bytes();
        recordDuration(startNanos);
        observer.snapshotTaken(tookNanos);
        LOG.atInfo().addKeyValue("index", state.at().getIndex() + 1).log("snapshot complete up to");
      }
      var compaction =
          replacesAll
              ? new LogRetention.Compaction(newest.getIndex(), newestBytes, 0, 0)
              : new LogRetention.Compaction(
                  newest.getIndex(), newestBytes, config.get().trailingLogs(), disk.freeBytes());
      long logStart =
          newest.getIndex() < 0
              ? 0
              : purge.apply(compaction).orTimeout(PURGE_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
      replica.bytes().truncate(logStart);
      files.retain(replacesAll ? 1 : KEPT_SNAPSHOTS, logStart);
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
