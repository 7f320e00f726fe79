package org.consulkv.consensus;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes snapshots when enough commands or bytes were written. The state is captured between two
/// entries and written on another thread while further commands are applied; then the log is
/// truncated up to the snapshot.
///
/// Threading: thread-safe; volatile fields are written on `writer`, except where noted.
final class SnapshotScheduler<R> {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotScheduler.class);

  /// Number of snapshots to keep. The previous one is kept if the log still has all entries after
  /// it; it is used if the newest one is damaged.
  private static final int KEPT_SNAPSHOTS = 2;

  /// Ratis may never complete a purge of a log that failed.
  private static final long PURGE_TIMEOUT_SECONDS = 60;

  /// Upper bound of the time until a changed interval takes effect.
  private static final long CHECK_INTERVAL_SECONDS = 5;

  /// A snapshot is due after this many bytes were written since the last one, or after half the
  /// size of the last one if that is more. Snapshots then write at most twice as many bytes as the
  /// log.
  private static final long MIN_BYTES_BETWEEN_SNAPSHOTS = 64L << 20;

  private static final TermIndex NONE = TermIndex.valueOf(0, -1);

  private final Replica<R> replica;
  private final SnapshotFiles files;
  private final DiskSpaceGuard disk;
  private final RaftObserver observer;
  private final Supplier<RatisLogConfig.Snapshots> config;
  private final LongFunction<CompletableFuture<Long>> purge;
  private final ExecutorService writer =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("raft-snapshot").factory());

  private volatile TermIndex newest = NONE;
  private volatile long commandsInNewest;
  private volatile long bytesInNewest;
  private volatile long newestBytes;

  /// Set while a snapshot is being taken and after one failed: only the next interval starts
  /// another. Also written by the thread that schedules checks.
  private volatile boolean attempted;

  /// @param config current settings, read again for every check
  /// @param purge drops log entries up to an index; completes with the index of the first remaining
  ///   entry
  SnapshotScheduler(
      Replica<R> replica,
      SnapshotFiles files,
      DiskSpaceGuard disk,
      Supplier<RatisLogConfig.Snapshots> config,
      LongFunction<CompletableFuture<Long>> purge,
      RaftObserver observer) {
    this.replica = replica;
    this.files = files;
    this.disk = disk;
    this.config = config;
    this.purge = purge;
    this.observer = observer;
  }

  /// The last entry that the newest snapshot covers; its index is -1 if there is none.
  TermIndex newest() {
    return newest;
  }

  /// Restores the state machine from the newest readable snapshot.
  ///
  /// @param logStart index of the first entry in the log; an older snapshot can be used if the log
  ///   has all entries after it
  void restore(long logStart) throws IOException {
    List<SnapshotFiles.Snapshot> all = files.newestFirst();
    for (int i = 0; i < all.size(); i++) {
      SnapshotFiles.Snapshot snapshot = all.get(i);
      try {
        replica.restore(snapshot);
        newest = snapshot.at();
        newestBytes = Files.size(snapshot.file());
        return;
      } catch (IOException damaged) {
        long before = i + 1 < all.size() ? all.get(i + 1).at().getIndex() : NONE.getIndex();
        if (logStart > before + 1) {
          throw DamagedLogException.snapshot(snapshot.file(), String.valueOf(damaged.getMessage()));
        }
        LOG.atWarn()
            .addKeyValue("file", snapshot.file())
            .addKeyValue("error", damaged.getMessage())
            .log("skipped a damaged snapshot, the log has its entries");
        files.setAside(snapshot);
      }
    }
  }

  /// Restores the state machine from a snapshot that the leader sent just before the log failed.
  void restoreReceived() throws IOException {
    List<SnapshotFiles.Snapshot> all = files.newestFirst();
    if (!all.isEmpty() && all.getFirst().at().getIndex() > replica.applied().getIndex()) {
      replica.restore(all.getFirst());
    }
  }

  /// Checks once per interval whether a snapshot is due, until `thread` is shut down.
  void takeWhenDue(ScheduledExecutorService thread) {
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
    long step = Math.min(left, CHECK_INTERVAL_SECONDS);
    var _ =
        thread.schedule(() -> scheduleCheck(thread, waitedSeconds + step), step, TimeUnit.SECONDS);
  }

  /// Takes a snapshot if enough was applied since the last one.
  private void takeIfDue() {
    if (replica.commands() - commandsInNewest >= config.get().threshold() || isLogLarge()) {
      attempted = true;
      var _ =
          take()
              .thenRun(() -> attempted = false)
              .exceptionally(failure -> {
                LOG.warn("failed to take snapshot; the log keeps growing", failure);
                return null;
              });
    }
  }

  private boolean isLogLarge() {
    return replica.bytes().total() - bytesInNewest
        >= Math.max(MIN_BYTES_BETWEEN_SNAPSHOTS, newestBytes / 2);
  }

  CompletableFuture<Void> take() {
    try {
      return CompletableFuture.runAsync(this::write, writer);
    } catch (RejectedExecutionException closed) {
      return CompletableFuture.failedFuture(
          new LogException(Reason.NO_LEADER, "the log is closed", closed));
    }
  }

  void close() {
    writer.shutdownNow();
  }

  private void write() {
    try {
      long startNanos = System.nanoTime();
      Replica.Captured state = replica.capture();
      if (state.at().getIndex() > newest.getIndex()) {
        disk.require(newestBytes); // the size of the last one is the best estimate
        newestBytes = Files.size(files.write(state.image(), state.at()).file());
        newest = state.at();
        commandsInNewest = state.commands();
        bytesInNewest = state.bytes();
        observer.snapshotTaken(System.nanoTime() - startNanos);
        LOG.atInfo().addKeyValue("index", state.at().getIndex() + 1).log("snapshot complete up to");
      }
      long logStart =
          newest.getIndex() < 0
              ? 0
              : purge
                  .apply(newest.getIndex())
                  .orTimeout(PURGE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                  .join();
      files.retain(KEPT_SNAPSHOTS, logStart);
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
