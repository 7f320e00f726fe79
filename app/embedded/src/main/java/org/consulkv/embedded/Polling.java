package org.consulkv.embedded;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Waits for conditions that span several components of an agent, and so have no single event.
final class Polling {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long MIN_PAUSE_NANOS = 100_000;
  private static final long MAX_PAUSE_NANOS = 5_000_000;

  private Polling() {}

  /// @throws IllegalStateException after a minute, or if the thread is interrupted
  static void until(String what, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      long elapsed = System.nanoTime() - start;
      if (elapsed > TIMEOUT.toNanos()) {
        throw new IllegalStateException(
            "timed out after " + TIMEOUT.toSeconds() + " s waiting for " + what);
      }
      if (Thread.currentThread().isInterrupted()) {
        throw new IllegalStateException("interrupted while waiting for " + what);
      }
      LockSupport.parkNanos(Math.clamp(elapsed / 8, MIN_PAUSE_NANOS, MAX_PAUSE_NANOS));
    }
  }
}
