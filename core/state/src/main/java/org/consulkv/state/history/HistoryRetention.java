package org.consulkv.state.history;

import java.time.Duration;

/// How much history is kept.
///
/// @param maxVersions maximum number of changes of one key
/// @param maxBytes maximum memory of all changes
public record HistoryRetention(Duration maxAge, long maxVersions, long maxBytes) {
  public static final HistoryRetention OFF = new HistoryRetention(Duration.ZERO, 0, 0);

  public boolean isEnabled() {
    return maxVersions > 0;
  }
}
