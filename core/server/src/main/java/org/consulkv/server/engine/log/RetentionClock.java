package org.consulkv.server.engine.log;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.consulkv.ports.Clock;

/// The time by which old changes and rows of the activity log are dropped. It follows the wall
/// clock, but ignores a jump forward until that has lasted for the retention time, so that a wrong
/// clock cannot erase them.
///
/// Threading: guarded by its own lock.
public final class RetentionClock {
  private final Clock clock;

  /// The accepted difference between the wall clock and the monotonic clock.
  private long offsetMillis;

  /// The least difference since `windowStartMillis`, which is a monotonic time.
  private long leastOffsetMillis;

  private long windowStartMillis;

  public RetentionClock(Clock clock) {
    this.clock = clock;
    windowStartMillis = monotonicMillis();
    offsetMillis = clock.now().toEpochMilli() - windowStartMillis;
    leastOffsetMillis = offsetMillis;
  }

  /// Milliseconds since 1970; never later than the wall clock.
  public synchronized long nowMillis(Duration retention) {
    long monotonic = monotonicMillis();
    long current = clock.now().toEpochMilli() - monotonic;
    leastOffsetMillis = Math.min(leastOffsetMillis, current);
    if (leastOffsetMillis <= offsetMillis
        || monotonic - windowStartMillis >= retention.toMillis()) {
      offsetMillis = leastOffsetMillis;
      leastOffsetMillis = current;
      windowStartMillis = monotonic;
    }
    return monotonic + offsetMillis;
  }

  private long monotonicMillis() {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanos());
  }
}
