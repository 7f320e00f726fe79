package org.consulkv.limits.rate;

import java.time.Duration;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.consulkv.ports.Timers;

/// Limits the rate of one kind of log line, and reports how many were suppressed. It has a timer
/// only while that report is pending.
///
/// Threading: thread-safe; guarded by its own lock, which is not held during the report.
public final class LogThrottle {
  /// The time from the first suppressed line to the report.
  public static final Duration REPORT_DELAY = Duration.ofSeconds(5);

  private final TokenBucket lines;
  private final LongSupplier nanos;
  private final Timers timers;
  private final LongConsumer report;
  private long suppressed;

  /// @param pause the time between two lines after a burst
  /// @param nanos reads a monotonic clock
  /// @param report logs the number of lines that were suppressed since its last call
  public LogThrottle(
      int burst, Duration pause, LongSupplier nanos, Timers timers, LongConsumer report) {
    lines = new TokenBucket(1e9 / pause.toNanos(), burst, nanos.getAsLong());
    this.nanos = nanos;
    this.timers = timers;
    this.report = report;
  }

  /// Creates the limit for changes of services and checks: 100 lines at once, then one a second.
  public static LogThrottle ofChanges(LongSupplier nanos, Timers timers, LongConsumer report) {
    return new LogThrottle(100, Duration.ofSeconds(1), nanos, timers, report);
  }

  /// Returns whether the caller may log a line. Otherwise the line counts as suppressed.
  public synchronized boolean tryAcquire() {
    boolean admitted = lines.tryTake(nanos.getAsLong());
    if (!admitted && suppressed++ == 0) {
      timers.after(REPORT_DELAY, () -> report.accept(takeSuppressed()));
    }
    return admitted;
  }

  private synchronized long takeSuppressed() {
    long count = suppressed;
    suppressed = 0;
    return count;
  }
}
