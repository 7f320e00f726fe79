package org.consulkv.cache.view;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.jspecify.annotations.Nullable;

/// Gives each reader the result of a call that has started after its arrival. All readers that
/// arrive during one call share the next.
///
/// Threading: thread-safe; guarded by its own lock.
final class SharedCall {
  private final Supplier<CompletableFuture<Void>> call;
  private final Executor executor;
  private final Clock clock;
  private volatile boolean isRunning;
  private volatile long startNanos;
  private @Nullable CompletableFuture<Void> next;

  SharedCall(Supplier<CompletableFuture<Void>> call, Executor executor, Clock clock) {
    this.call = call;
    this.clock = clock;
    this.executor = executor;
  }

  CompletableFuture<Void> join() {
    CompletableFuture<Void> result;
    synchronized (this) {
      result = next == null ? new CompletableFuture<>() : next;
      next = result;
      if (isRunning) {
        return result;
      }
      startNanos = clock.nanos();
      isRunning = true;
    }
    runNext();
    return result;
  }

  /// Whether a call has been running for longer than this.
  boolean exceeds(Duration limit) {
    return isRunning && clock.nanos() - startNanos > limit.toNanos();
  }

  private synchronized CompletableFuture<Void> takeNext() {
    CompletableFuture<Void> taken = Objects.requireNonNull(next);
    next = null;
    startNanos = clock.nanos();
    return taken;
  }

  /// Ends a call, and returns whether readers wait for another.
  private synchronized boolean end() {
    isRunning = next != null;
    return isRunning;
  }

  private void runNext() {
    CompletableFuture<Void> result = takeNext();
    AsyncErrors.whenDone(
        AsyncErrors.attempt(call),
        (_, failure) -> {
          if (end()) {
            executor.execute(this::runNext);
          }

          if (failure == null) {
            result.complete(null);
          } else {
            result.completeExceptionally(AsyncErrors.cause(failure));
          }
        });
  }
}
