package org.consulkv.consensus.peer;

import org.consulkv.ports.ServerCondition;

/// Measures how promptly a server works, so that servers can compare themselves.
///
/// @param diskMillis duration of the latest sync, or of the running one if that is longer
/// @param applyMillis time for which committed entries have waited without any being applied
/// @param collectionPercent share of the last seconds that garbage collection took
public record DelayMeter(long diskMillis, long applyMillis, int collectionPercent) {
  public static final DelayMeter NONE = new DelayMeter(0, 0, 0);

  private static final int CLEAR_FACTOR = 8;

  /// Whether this server does clearly better than another one in what that one suffers from.
  public boolean isClearlyBelow(DelayMeter other, ServerCondition.Cause cause) {
    return switch (cause) {
      case SLOW_DISK, HUNG_DISK -> diskMillis <= other.diskMillis / CLEAR_FACTOR;
      case STUCK_APPLY -> applyMillis <= other.applyMillis / CLEAR_FACTOR;
      case LOW_MEMORY -> collectionPercent <= other.collectionPercent / 2;
      default -> true;
    };
  }
}
