package org.consulkv.checks.schedule;

import java.time.Duration;
import org.consulkv.ports.Clock;

/// The time after the registration of a check in which its target may still be starting, so that
/// failures do not count. It ends early when the target has shown that it is running.
///
/// Threading: thread-safe; the only change is that of a volatile flag.
public final class GracePeriod {
  private final Clock clock;
  private final Duration length;
  private final long startNanos;
  private volatile boolean ended;

  public GracePeriod(Duration length, Clock clock) {
    this.clock = clock;
    this.length = length;
    startNanos = clock.nanos();
  }

  /// Zero if it has ended.
  Duration remaining() {
    Duration left = length.minusNanos(clock.nanos() - startNanos);
    return ended || left.isNegative() ? Duration.ZERO : left;
  }

  public void end() {
    ended = true;
  }
}
