package org.consulkv.protocol.socket;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consulkv.protocol.http.TimedOut;
import org.jspecify.annotations.Nullable;

/// Closes a socket when a request, or the wait for the next one, has taken too long. Unlike
/// `SO_TIMEOUT`, this also ends blocked writes, and works for Unix sockets.
///
/// Setting a timer wakes another thread, which would cost as much as the rest of a request. So a
/// timer stays set after [#stop]. When it fires, it looks at the limit that applies by then, and
/// sets itself again if that ends later.
///
/// Invariant: while a limit runs, a timer is set for its end or earlier.
///
/// Threading: guarded by its own lock.
final class Deadline {
  /// Sums and differences of such times cannot overflow.
  private static final long LONGEST_NANOS = Long.MAX_VALUE / 4;

  private final Cancellation.Abortable socket;

  /// Null while none runs.
  private @Nullable Duration limit;

  private long endNanos;
  private boolean hasExpired;
  private @Nullable CompletableFuture<Boolean> timer;
  private long timerNanos;

  Deadline(Cancellation.Abortable socket) {
    this.socket = socket;
  }

  /// Starts a limit in place of the current one.
  synchronized void start(Duration time, long sinceNanos) {
    if (hasExpired) {
      return;
    }
    limit = time;
    endNanos = sinceNanos + Math.min(TimeUnit.NANOSECONDS.convert(time), LONGEST_NANOS);
    if (timer == null || endNanos - timerNanos < 0) {
      setTimer();
    }
  }

  /// Ends the current limit, and returns false if one has already closed the socket.
  synchronized boolean stop() {
    if (!hasExpired) {
      limit = null;
    }
    return !hasExpired;
  }

  synchronized boolean isRunning() {
    return limit != null;
  }

  synchronized boolean hasExpired() {
    return hasExpired;
  }

  /// Removes the timer, which would keep a closed connection in memory.
  synchronized void cancel() {
    if (timer != null) {
      timer.complete(false);
      timer = null;
    }
  }

  /// Replaces the error of the closed socket by one that names the limit.
  synchronized IOException explain(IOException error) {
    return hasExpired && limit != null ? new TimedOut(limit, error) : error;
  }

  private void setTimer() {
    cancel();
    var next = new CompletableFuture<Boolean>();
    timer = next;
    timerNanos = endNanos;
    CompletableFuture<Void> fired =
        next.thenAccept(isDue -> {
          if (isDue) {
            fire();
          }
        });
    var _ = fired.whenComplete((_, error) -> report(error));
    var _ = next.completeOnTimeout(true, endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  /// Nobody waits for a timer, so its exception goes where that of a thread would.
  private static void report(@Nullable Throwable error) {
    if (error != null) {
      Thread thread = Thread.currentThread();
      thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
    }
  }

  private synchronized void fire() {
    cancel();
    if (limit != null && endNanos - System.nanoTime() > 0) {
      setTimer();
    } else if (limit != null) {
      hasExpired = true;
      socket.abort();
    }
  }
}
