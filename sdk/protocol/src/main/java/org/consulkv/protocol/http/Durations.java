package org.consulkv.protocol.http;

import java.time.Duration;

/// Durations as the API and the deadlines of calls need them.
public final class Durations {
  private Durations() {}

  /// Returns what is left of a time; negative after its end.
  public static Duration rest(Duration limit, long startNanos) {
    return limit.minusNanos(System.nanoTime() - startNanos);
  }

  public static Duration min(Duration one, Duration other) {
    return one.compareTo(other) <= 0 ? one : other;
  }

  /// Rounds up to milliseconds, because the API reads zero as "not set".
  public static String format(Duration duration) {
    return duration.plusNanos(999_999).toMillis() + "ms";
  }
}
