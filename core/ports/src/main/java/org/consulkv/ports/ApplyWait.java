package org.consulkv.ports;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.LongFunction;

/// Waits a limited time until this server has applied an entry. After a timeout nothing waits for
/// later entries until that one is applied, so waits cannot pile up on a stalled server.
///
/// Threading: thread-safe.
public final class ApplyWait {
  private static final CompletableFuture<Boolean> APPLIED = CompletableFuture.completedFuture(true);
  private static final CompletableFuture<Boolean> LATE = CompletableFuture.completedFuture(false);

  private final LongFunction<CompletableFuture<Void>> reached;
  private final Timers timers;
  private final Duration timeout;

  /// The entry of the last wait that timed out.
  private volatile long overdue = Long.MAX_VALUE;

  /// @param reached as [ReplicatedLog#reached]
  public ApplyWait(LongFunction<CompletableFuture<Void>> reached, Timers timers, Duration timeout) {
    this.reached = reached;
    this.timers = timers;
    this.timeout = timeout;
  }

  /// Completes with whether the entry was applied in time.
  public CompletableFuture<Boolean> await(long index) {
    long earlier = overdue;
    if (earlier <= index && !reached.apply(earlier).isDone()) {
      return LATE;
    }
    CompletableFuture<Void> applied = reached.apply(index);
    if (applied.state() == Future.State.SUCCESS) {
      return APPLIED;
    }
    CompletableFuture<Boolean> result = applied.thenApply(_ -> true);
    Timers.Scheduled expiry =
        timers.after(
            timeout,
            () -> {
              overdue = index;
              result.complete(false);
            });
    var _ = result.whenComplete((_, _) -> expiry.cancel());
    return result;
  }
}
