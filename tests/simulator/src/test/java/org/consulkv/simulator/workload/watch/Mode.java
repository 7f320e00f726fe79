package org.consulkv.simulator.workload.watch;

import java.util.List;
import org.consulkv.simulator.machine.SimulationRandom;

/// The consistency modes of reads.
enum Mode {
  DEFAULT(""),
  CONSISTENT("consistent&"),
  STALE("stale&"),
  MAX_STALE("stale&max_stale=10s&"),
  CACHED("cached&");

  /// Empty, or it ends with `&`.
  final String parameters;

  Mode(String parameters) {
    this.parameters = parameters;
  }

  static Mode choose(SimulationRandom random, boolean isCacheable) {
    return isCacheable && random.chance(0.3)
        ? CACHED
        : random.pick(
            List.of(DEFAULT, DEFAULT, DEFAULT, CONSISTENT, STALE, STALE, STALE, MAX_STALE));
  }

  boolean isLinearizable() {
    return this == DEFAULT || this == CONSISTENT;
  }
}
