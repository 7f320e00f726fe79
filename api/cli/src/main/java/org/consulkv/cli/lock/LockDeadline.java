package org.consulkv.cli.lock;

import java.time.Duration;

/// Limits the time for acquiring a lock.
///
/// Threading: immutable.
final class LockDeadline {
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(15);

  private static final Duration LONGEST_REFUSAL = Duration.ofMinutes(10);

  private final long startNanos = System.nanoTime();
  private final Duration limit;

  /// @param limit zero for no limit
  LockDeadline(Duration limit) {
    this.limit = limit;
  }

  boolean isOver() {
    return limit.isPositive() && elapsed().compareTo(limit) >= 0;
  }

  /// Returns how long the next request may wait.
  Duration wait(Duration wanted) {
    Duration most = wanted.compareTo(LONGEST_WAIT) < 0 ? wanted : LONGEST_WAIT;
    if (!limit.isPositive()) {
      return most;
    }
    Duration left = limit.minus(elapsed());
    return left.compareTo(most) < 0 ? left : most;
  }

  /// Returns how long the next request may wait while a rate limit refuses it.
  Duration refusalWait() {
    return limit.isPositive() ? limit.minus(elapsed()) : LONGEST_REFUSAL;
  }

  Duration longestWait() {
    return wait(LONGEST_WAIT);
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }
}
