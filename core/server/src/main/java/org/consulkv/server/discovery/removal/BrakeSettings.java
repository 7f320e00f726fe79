package org.consulkv.server.discovery.removal;

import java.time.Duration;

/// The block `removal_brake` of the configuration.
///
/// @param failingPercent the brake engages above this share of a group; 0 turns it off
/// @param minFailing fewer failures in a group never engage it
/// @param maxHold the longest time for which it holds back the removal of an instance, or the
///   removals of one group of keys or nodes
public record BrakeSettings(int failingPercent, int minFailing, Duration maxHold) {
  public static final BrakeSettings OFF = new BrakeSettings(0, 3, Duration.ofHours(24));

  public boolean isOn() {
    return failingPercent > 0;
  }

  boolean engages(int failing, int total) {
    return isOn() && failing >= minFailing && failing * 100L > (long) failingPercent * total;
  }
}
