package org.consulkv.telemetry.metrics;

import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;

/// Keeps recorded values until they are exported: all of them up to [#CAPACITY], and a uniform
/// random selection of more (Vitter's algorithm R).
///
/// Threading: thread-safe; guarded by this object.
final class Reservoir {
  static final int CAPACITY = 256;

  private static final double[] EMPTY = {};

  private double[] values = EMPTY;
  private long count;

  /// @param rate the share of the recorded values that were kept
  @SuppressWarnings("ArrayRecordComponent") // handed over once, and never compared
  record Selection(double[] values, double rate) {}

  synchronized void add(double value) {
    long slot = count < CAPACITY ? count : ThreadLocalRandom.current().nextLong(count + 1);
    count++;
    if (slot < CAPACITY) {
      if (slot == values.length) {
        values = Arrays.copyOf(values, Math.max(4, 2 * values.length));
      }
      values[(int) slot] = value;
    }
  }

  /// Removes the values and returns them.
  synchronized Selection take() {
    int kept = (int) Math.min(count, CAPACITY);
    var selection =
        new Selection(Arrays.copyOf(values, kept), kept == count ? 1 : kept / (double) count);
    values = EMPTY;
    count = 0;
    return selection;
  }
}
