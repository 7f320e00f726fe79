package org.consulkv.state.health;

import java.util.Arrays;

/// Numbers of instances, nodes or keys by their status, and of their checks that are flapping.
///
/// Threading: changed only by the [HealthCensus] that creates it, before that returns it.
public final class HealthCounts {
  private final int[] counts = new int[Status.values().length];
  private int flapping;

  /// The status of a check, and of something with checks, which has the greatest of theirs.
  public enum Status {
    PASSING,
    WARNING,
    /// Critical only because there is no result yet, or the program is not ready.
    STARTING,
    CRITICAL,
    MAINTENANCE;

    Status max(Status other) {
      return compareTo(other) >= 0 ? this : other;
    }
  }

  HealthCounts() {}

  @SuppressWarnings("EnumOrdinal") // an index that is never stored
  public int of(Status status) {
    return counts[status.ordinal()];
  }

  /// The number of checks that are flapping.
  public int flapping() {
    return flapping;
  }

  @SuppressWarnings("EnumOrdinal")
  void add(Status status, int count) {
    counts[status.ordinal()] += count;
  }

  void addFlapping() {
    flapping++;
  }

  /// Counts as passing all that have not been added.
  void completeTo(int total) {
    add(Status.PASSING, total - Arrays.stream(counts).sum());
  }
}
