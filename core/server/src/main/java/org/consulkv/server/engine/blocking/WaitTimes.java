package org.consulkv.server.engine.blocking;

import java.time.Duration;
import org.consulkv.base.time.Durations;
import org.consulkv.ports.RandomSource;

/// How long blocking queries wait.
///
/// @param defaultWait if the client does not specify a wait; as in Consul, it may exceed `maxWait`
/// @param maxWait limit of the wait that a client may specify
public record WaitTimes(RandomSource randomSource, Duration defaultWait, Duration maxWait) {
  /// A random extra of up to 1/16 of the wait spreads the responses of clients that started at the
  /// same time.
  private static final int JITTER_DIVISOR = 16;

  /// The actual wait, with the random extra.
  ///
  /// @param requested zero or less if the client does not specify a wait
  public long nanos(Duration requested) {
    return withExtra(effective(requested));
  }

  /// Adds the random extra to a wait.
  public long withExtra(Duration wait) {
    long nanos = wait.toNanos();
    return nanos + randomSource.below(nanos / JITTER_DIVISOR + 1);
  }

  /// The longest wait that [#nanos] may return.
  public Duration longest(Duration requested) {
    Duration wait = effective(requested);
    return wait.plus(Durations.divide(wait, JITTER_DIVISOR));
  }

  /// The wait without the random extra.
  public Duration effective(Duration requested) {
    if (!requested.isPositive()) {
      return defaultWait;
    }
    return requested.compareTo(maxWait) > 0 ? maxWait : requested;
  }
}
