package org.consulkv.consensus.repair;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.consulkv.base.thread.ThreadPool;
import org.consulkv.consensus.ratis.RatisNode;
import org.consulkv.consensus.replica.Replica;
import org.consulkv.consensus.replica.SnapshotScheduler;
import org.consulkv.consensus.storage.LogDirectory;
import org.consulkv.consensus.storage.LogSegment;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.StateMachine;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the files that still have data which the state has [erased][StateMachine#erasureIndex],
/// such as the values of a purged key. Each server does so by itself, without an election.
///
/// - Idle: the directory records the state's erasure as complete. Otherwise that erasure becomes
///   the target. Later ones do not move it, so that they cannot starve it.
/// - Closing: the target's entry is in the open segment, which is closed. A short pause follows, in
///   which followers receive its last entries; they would need a snapshot otherwise.
/// - Deleting: once all entries of that segment are applied, [SnapshotScheduler#rewrite] replaces
///   the snapshots and the segments. The files of repairs and aborted transfers are deleted too.
/// - Pausing: erasures that arrive now share the next snapshot. The pause grows with the duration
///   of the last one, which bounds the cost of repeated purges.
///
/// Invariants:
///
/// - An erasure is recorded only after its files are gone. The state keeps its index in snapshots,
///   so a server also notices one that it does not replay: after a restart, a repair, or a snapshot
///   from the leader.
/// - No entry is deleted before a verified snapshot covers it.
///
/// Threading: thread-safe. Rounds run on a thread of their own, which owns the fields that are not
/// volatile.
public final class Eraser implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Eraser.class);
  private static final Duration STEP = Duration.ofSeconds(1);
  private static final Duration MIN_PAUSE = Duration.ofSeconds(30);
  private static final int PAUSE_FACTOR = 4;

  private final LogDirectory directory;
  private final Replica<?> replica;
  private final SnapshotScheduler<?> snapshots;
  private final Supplier<? extends @Nullable RatisNode<?>> node;
  private final ExecutorService thread = ThreadPool.of("raft-erase", 1);
  private final PeriodicTask task;
  private volatile PeriodicTask.@Nullable Round idle;
  private Replica.@Nullable Erasure target;

  public Eraser(
      LogDirectory directory,
      Replica<?> replica,
      SnapshotScheduler<?> snapshots,
      Supplier<? extends @Nullable RatisNode<?>> node,
      Timers timers) {
    this.directory = directory;
    this.replica = replica;
    this.snapshots = snapshots;
    this.node = node;
    task =
        new PeriodicTask(
                "log_erasure", timers, Backoff.fixed(MIN_PAUSE), it -> completedFuture(round(it)))
            .on(thread)
            .onFailure((cause, _) ->
                LOG.atWarn()
                    .addKeyValue("error", AsyncErrors.cause(cause).getMessage())
                    .log("failed to erase purged values from the disk, will retry"));
  }

  public void start() {
    replica.onErasure(this::wakeIfIdle);
    task.startAfter(Duration.ZERO);
  }

  private void wakeIfIdle() {
    PeriodicTask.Round round = idle;
    if (round != null) {
      try {
        round.endPause();
      } catch (RejectedExecutionException _) {
        // The server is stopping. Its next start finds the erasure incomplete.
      }
    }
  }

  /// Takes the next step, and returns the pause after it.
  private Duration round(PeriodicTask.Round round) {
    if (target == null) {
      idle = round; // first, so that no later erasure is missed
      Replica.Erasure latest = replica.erasure();
      if (latest.index() == 0 || latest.index() == directory.erasedIndex()) {
        return PeriodicTask.UNTIL_WOKEN;
      }
      idle = null;
      target = latest;
    }
    try {
      return erase(target);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Duration erase(Replica.Erasure erasure) throws IOException {
    RatisNode<?> running = node.get();
    if (running == null) {
      return STEP;
    }
    Optional<LogSegment> segment = lastSegmentUpTo(erasure.entry());
    if (segment.isPresent() && segment.get().end() > replica.applied().getIndex()) {
      running.closeSegmentOf(erasure.entry());
      return STEP;
    }
    long startNanos = System.nanoTime();
    snapshots.rewrite().join();
    Duration pause = MIN_PAUSE.plusNanos((System.nanoTime() - startNanos) * PAUSE_FACTOR);
    // The log keeps its entries while the members change, or Ratis restarts.
    if (lastSegmentUpTo(erasure.entry()).isEmpty()
        && directory.snapshots().newestFirst().stream()
            .allMatch(snapshot -> snapshot.at().getIndex() >= erasure.entry())) {
      directory.completeErasure(erasure.index(), erasure.entry());
      target = null;
      LOG.atInfo().addKeyValue("index", erasure.index()).log("erased purged values from the disk");
    }
    return pause;
  }

  private Optional<LogSegment> lastSegmentUpTo(long entry) throws IOException {
    return directory.segments().segments().stream()
        .filter(segment -> segment.start() <= entry)
        .reduce((_, later) -> later);
  }

  @Override
  public void close() {
    task.close();
    thread.shutdownNow();
  }
}
