package org.consulkv.rpc;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.ports.AsyncErrors;

/// The time for which a connection may use its event loop before the others proceed.
///
/// One connection carries the calls of all clients of an agent, so a fixed slice would let the
/// streams of one client slow down all of them. The slice therefore grows with the time that the
/// loop spends on other work, up to about as much for all waiting connections together.
///
/// Threading: confined to the event loop of the connection.
final class TimeSlice {
  private static final long MIN_NANOS = Duration.ofMillis(1).toNanos();
  private static final long MAX_NANOS = Duration.ofMillis(50).toNanos();

  /// The number of slices that have begun on each event loop.
  private static final ThreadLocal<AtomicLong> BEGUN = ThreadLocal.withInitial(AtomicLong::new);

  private long nanos = MIN_NANOS;

  long nanos() {
    return nanos;
  }

  /// Runs the task in the next slice, after the loop has served its other connections.
  void scheduleNext(EventExecutor loop, Runnable task) {
    long sinceNanos = loop.ticker().nanoTime();
    long begunBefore = BEGUN.get().get();
    Runnable next =
        () -> {
          long slices = Math.max(1, BEGUN.get().incrementAndGet() - begunBefore);
          long waitedNanos = loop.ticker().nanoTime() - sinceNanos;
          // Half of the mean, so that connections that only wait for each other get the minimum.
          nanos = Math.clamp(waitedNanos / (2 * slices), MIN_NANOS, MAX_NANOS);
          task.run();
        };
    var _ = loop.schedule(AsyncErrors.reporting(next), 0, TimeUnit.NANOSECONDS);
  }
}
