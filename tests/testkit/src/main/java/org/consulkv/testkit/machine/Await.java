package org.consulkv.testkit.machine;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Waits until another thread or process has changed something that cannot notify the test.
public final class Await {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long MIN_PAUSE_NANOS = Duration.ofMillis(1).toNanos();
  private static final long MAX_PAUSE_NANOS = Duration.ofMillis(10).toNanos();

  private Await() {}

  /// Returns when the condition is true.
  ///
  /// @throws AssertionError after 60 seconds
  public static void until(BooleanSupplier condition) {
    until(TIMEOUT, condition, () -> "the condition is still false");
  }

  /// Returns when the condition is true.
  ///
  /// @throws AssertionError with the description after the time limit
  public static void until(Duration limit, BooleanSupplier condition, Supplier<String> what) {
    long deadline = System.nanoTime() + limit.toNanos();
    long pause = MIN_PAUSE_NANOS;
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError("timed out after " + limit + ": " + what.get());
      }
      LockSupport.parkNanos(pause);
      pause = Math.min(MAX_PAUSE_NANOS, pause + MIN_PAUSE_NANOS);
    }
  }
}
