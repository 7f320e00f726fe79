package org.consulkv.state.activity;

import java.time.Duration;

/// How much of the activity log is kept.
///
/// @param maxBytes the memory of all rows; 0 if the log is disabled
public record ActivityRetention(Duration maxAge, long maxBytes) {
  /// Applies until a leader stores other limits. Other values need a new state version.
  public static final ActivityRetention DEFAULT =
      new ActivityRetention(Duration.ofDays(7), 8 << 20);

  public static final ActivityRetention OFF = new ActivityRetention(Duration.ZERO, 0);

  public boolean isEnabled() {
    return maxBytes > 0;
  }
}
