package org.consulkv.simulator.workload.overload;

import static java.time.Duration.ofSeconds;

import java.time.Duration;
import org.consulkv.simulator.machine.SimulationRandom;
import org.consulkv.simulator.machine.World;

/// The size and the times of one [Storm]. Times in nanoseconds are those of the [World].
///
/// @param multiple the new writes during the storm, as a multiple of the capacity
/// @param calmNanos when the rate falls to half of the capacity
record Schedule(int multiple, long startNanos, long calmNanos) {
  /// Writes in a second. It is low, so that a storm needs few requests.
  static final int CAPACITY = 100;

  /// After the storm, the cluster has this long to serve all requests again.
  static final Duration RECOVERY = ofSeconds(10);

  /// Longer than the time for which a dead holder may keep its lock.
  private static final Duration LONG_STORM = ofSeconds(90);

  /// @param mayBeLong whether the storm may outlast the extension of TTLs
  static Schedule choose(SimulationRandom random, long nowNanos, boolean mayBeLong) {
    return mayBeLong && random.chance(0.15)
        ? new Schedule(2, nowNanos, nowNanos + LONG_STORM.toNanos())
        : new Schedule(
            random.between(2, 4), nowNanos, nowNanos + ofSeconds(random.between(10, 15)).toNanos());
  }

  long recoveredNanos() {
    return calmNanos + RECOVERY.toNanos();
  }

  long endNanos() {
    return recoveredNanos() + ofSeconds(3).toNanos();
  }

  /// The new writes in a second.
  int rateAt(long nanos) {
    return nanos < calmNanos ? multiple * CAPACITY : CAPACITY / 2;
  }
}
