package org.consulkv.client;

import java.time.Duration;

/// Durations as the API needs them.
final class Durations {
  private Durations() {}

  /// Rounds up to milliseconds, because the API reads zero as "not set".
  static String format(Duration duration) {
    return duration.plusNanos(999_999).toMillis() + "ms";
  }
}
