package org.consulkv.server.engine.log;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.LogErrors;

/// The wait at the [ReadBarrier] during an election: asks the log again until a leader has
/// confirmed this server's state, or `rpc_hold_timeout` has passed. Writes do not wait here.
///
/// Threading: thread-safe.
public final class BarrierWait {
  private final Clock clock;
  private final LeaderWait pauses;
  private final Duration limit;

  private final Account waiting;
  private final BooleanSupplier skipWaiting;

  public BarrierWait(Clock clock, LeaderWait pauses, Duration limit, int capacity) {
    this(clock, pauses, limit, Account.ofSlots(capacity), () -> false);
  }

  private BarrierWait(
      Clock clock,
      LeaderWait pauses,
      Duration limit,
      Account waiting,
      BooleanSupplier skipWaiting) {
    this.waiting = waiting;
    this.skipWaiting = skipWaiting;
    this.clock = clock;
    this.pauses = pauses;
    this.limit = limit;
  }

  Clock clock() {
    return clock;
  }

  /// Returns a copy that does not retry while the condition is true. Both share the limit of
  /// waiting calls.
  BarrierWait unless(BooleanSupplier skipWaiting) {
    return new BarrierWait(clock, pauses, limit, waiting, skipWaiting);
  }

  /// Starts the call and returns its future, or one that completes after retries. All failures are
  /// an [ApiException].
  <T> CompletableFuture<T> call(CallerId caller, Supplier<CompletableFuture<T>> attempt) {
    CompletableFuture<T> first = attempt.get();
    if (first.state() == java.util.concurrent.Future.State.SUCCESS) {
      return first;
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    completeOrRetry(caller, first, attempt, result, clock.nanos(), false);
    return result;
  }

  private <T> void completeOrRetry(
      CallerId caller,
      CompletableFuture<T> attempted,
      Supplier<CompletableFuture<T>> attempt,
      CompletableFuture<T> result,
      long sinceNanos,
      boolean admitted) {
    AsyncErrors.whenDone(
        attempted,
        (value, failure) -> {
          if (failure == null) {
            release(caller, admitted);
            result.complete(value);
          } else if (!isNoLeader(failure)
              || !scheduleRetry(caller, attempt, result, sinceNanos, admitted)) {
            release(caller, admitted);
            result.completeExceptionally(LogErrors.translate(failure));
          }
        });
  }

  private <T> boolean scheduleRetry(
      CallerId caller,
      Supplier<CompletableFuture<T>> attempt,
      CompletableFuture<T> result,
      long sinceNanos,
      boolean admitted) {
    long leftNanos = limit.toNanos() - (clock.nanos() - sinceNanos);
    if (leftNanos <= 0
        || skipWaiting.getAsBoolean()
        || (!admitted && !waiting.tryReserve(caller, 1))) {
      return false;
    }
    pauses.retry(
        Duration.ZERO,
        Duration.ofNanos(leftNanos),
        () -> completeOrRetry(caller, attempt.get(), attempt, result, sinceNanos, true));
    return true;
  }

  private void release(CallerId caller, boolean admitted) {
    if (admitted) {
      waiting.release(caller, 1);
    }
  }

  private static boolean isNoLeader(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    return cause instanceof LogException log && log.reason() == Reason.NO_LEADER;
  }
}
