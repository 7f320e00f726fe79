package org.consulkv.http;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.consulkv.base.time.Durations;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;

/// Holds the reads that reach a starting server before it has found a leader, at almost no cost.
///
/// **The problem.** When all servers restart, all watchers reconnect at once. Each read that waits
/// for a leader asks the other servers several times a second, and one that is refused is back in a
/// moment. Either takes the CPU time that the servers need to load their state.
///
/// **The remedy.** Only [#ACTIVE] reads at a time look for a leader themselves, so a quiet server
/// behaves as ever. Further ones wait here before any work is spent on them, and one probe looks
/// for a leader on behalf of all. It also finds the leader of a cluster in which only this server
/// is starting.
///
/// **States.**
///
/// - _Closed_ until a probe succeeds.
/// - _Settling_ for a time that grows with the number of waiting reads. The first leader is elected
///   while the servers are still applying their logs. Thousands of reads would delay that, the
///   waiting writes, and the heartbeats of Raft.
/// - _Open_ for good. No read enters, and those that wait continue in batches of growing size. A
///   batch starts only when the event loop has run the one before.
///
/// **Bounds.** A read waits for a limited time, and is refused if the account has no room.
///
/// Threading: thread-safe; guarded by its own lock, which is not held while futures complete.
final class StartupQueue {
  static final int ACTIVE = 2;

  /// Each batch has so many more reads than the one before.
  static final int BATCH_GROWTH = 4;

  static final Duration BATCH_PAUSE = Duration.ofMillis(10);

  private static final Duration SETTLING_PER_READ = Duration.ofNanos(500_000);
  private static final int MAX_SETTLING_READS = 4_000;

  /// A probe itself waits for a leader, unless `rpc_hold_timeout` is zero.
  private static final Duration PROBE_PAUSE = Duration.ofMillis(100);

  private final Supplier<CompletableFuture<Boolean>> probe;
  private final Account memory;
  private final Timers timers;
  private final PeriodicTask task;
  private final List<BooleanSupplier> active = new ArrayList<>();
  private final SequencedSet<Waiter> waiters = new LinkedHashSet<>();
  private volatile boolean hasLeader;
  private volatile boolean isOpen;
  private int batchSize;

  /// How a wait ends.
  enum Outcome {
    CONTINUE,
    TIMED_OUT,
    NO_ROOM
  }

  /// Compared by the identity of its future.
  private record Waiter(CompletableFuture<Outcome> outcome, Executor loop) {}

  /// @param probe completes with whether a leader has answered. For stale reads, any server with a
  ///   state takes the place of the leader
  StartupQueue(Supplier<CompletableFuture<Boolean>> probe, Account memory, Timers timers) {
    this.probe = probe;
    this.memory = memory;
    this.timers = timers;
    task = new PeriodicTask("startup_queue", timers, Backoff.fixed(PROBE_PAUSE), _ -> round());
    task.startAfter(PeriodicTask.UNTIL_WOKEN);
  }

  /// Whether a probe has succeeded.
  boolean hasLeader() {
    return hasLeader;
  }

  boolean isOpen() {
    return isOpen;
  }

  /// Returns whether a read may look for a leader itself.
  ///
  /// @param hasEnded whether it has stopped doing so; called on any thread with the lock held
  synchronized boolean tryPass(BooleanSupplier hasEnded) {
    active.removeIf(BooleanSupplier::getAsBoolean);
    return active.size() < ACTIVE && active.add(hasEnded);
  }

  /// Lets a read wait. Complete or cancel the result to end that early.
  ///
  /// @param bytes its memory, beyond [FairQueue#WAITER_BYTES]
  /// @param loop on which it continues
  CompletableFuture<Outcome> await(CallerId caller, long bytes, Duration limit, Executor loop) {
    long reserved = FairQueue.WAITER_BYTES + bytes;
    if (!memory.tryReserve(caller, reserved)) {
      return CompletableFuture.completedFuture(Outcome.NO_ROOM);
    }
    var waiter = new Waiter(new CompletableFuture<>(), loop);
    boolean isFirst = add(waiter);
    Timers.Scheduled timeout =
        timers.after(limit, () -> waiter.outcome.complete(Outcome.TIMED_OUT));
    AsyncErrors.whenDone(
        waiter.outcome,
        (_, _) -> {
          timeout.cancel();
          remove(waiter);
          memory.release(caller, reserved);
        });
    if (isFirst) {
      timers.after(Duration.ZERO, task::wake);
    }
    return waiter.outcome;
  }

  private synchronized boolean add(Waiter waiter) {
    waiters.add(waiter);
    return waiters.size() == 1;
  }

  private synchronized void remove(Waiter waiter) {
    waiters.remove(waiter);
  }

  private synchronized boolean isEmpty() {
    return waiters.isEmpty();
  }

  private synchronized Duration settlingTime() {
    return Durations.multiply(SETTLING_PER_READ, Math.min(waiters.size(), MAX_SETTLING_READS));
  }

  private synchronized List<Waiter> nextBatch() {
    active.clear();
    batchSize += BATCH_GROWTH;
    return waiters.stream().limit(batchSize).toList();
  }

  private CompletableFuture<Duration> round() {
    if (isEmpty()) {
      return CompletableFuture.completedFuture(PeriodicTask.UNTIL_WOKEN);
    }
    if (!hasLeader) {
      return probe
          .get()
          .thenApply(found -> {
            hasLeader = found;
            return found ? settlingTime() : PROBE_PAUSE;
          });
    }
    isOpen = true;
    Executor lastLoop = Runnable::run;
    for (Waiter waiter : nextBatch()) {
      waiter.outcome.complete(Outcome.CONTINUE);
      lastLoop = waiter.loop;
    }
    return CompletableFuture.supplyAsync(() -> BATCH_PAUSE, lastLoop);
  }
}
