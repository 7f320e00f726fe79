package org.consulkv.ports;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Schedules tasks. They must not block, because they run on an event loop or on the timer thread.
///
/// Threading: thread-safe.
public interface Timers {
  /// A scheduled task.
  interface Scheduled {
    /// Prevents the task from running, unless it has already been started.
    void cancel();
  }

  /// Runs the task once after the delay. A negative delay counts as zero.
  Scheduled after(Duration delay, Runnable task);

  /// As [CompletableFuture#completeOnTimeout], in the time of these timers.
  default <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, @Nullable T value, Duration timeout) {
    if (!future.isDone()) {
      Scheduled expiry = after(timeout, () -> future.complete(value));
      var _ = future.whenComplete((_, _) -> expiry.cancel());
    }
    return future;
  }

  /// The threads for background work that blocks. Timers that wrap others must return theirs.
  default BlockingThreads threads() {
    return BlockingThreads.VIRTUAL;
  }

  /// Reports a failure of a background task that continues. An agent's timers log and count it.
  default void taskFailed(String name, Throwable cause) {
    AsyncErrors.report(cause);
  }
}
