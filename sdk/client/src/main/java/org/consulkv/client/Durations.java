package org.consulkv.client;

import java.time.Duration;

/// Durations as the API and the deadlines of calls need them.
final class Durations {
  private Durations() {}

  /// Returns what is left of a time; negative after its end.
  static Duration rest(Duration limit, long startNanos) {
    return limit.minusNanos(System.nanoTime() - startNanos);
  }

  /// Rounds up to milliseconds, because the API reads zero as "not set".
  static String format(Duration duration) {
    return duration.plusNanos(999_999).toMillis() + "ms";
  }
}
