package org.consulkv.consensus.health;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// Measures the share of the last seconds in which garbage collection stopped the process.
///
/// Threading: confined to its owner.
final class CollectionMeter {
  /// Longer than a single full collection of a healthy server.
  static final long WINDOW_MILLIS = 8_000;

  private final Deque<Point> points = new ArrayDeque<>();
  private @Nullable Point start;

  private record Point(long nowMillis, long pausedMillis) {}

  /// Returns the share in per cent; 0 until a whole window has passed.
  ///
  /// @param pausedMillis total of all pauses
  int sample(long nowMillis, long pausedMillis) {
    points.add(new Point(nowMillis, pausedMillis));
    while (nowMillis - points.getFirst().nowMillis() >= WINDOW_MILLIS) {
      start = points.removeFirst();
    }
    return start == null
        ? 0
        : (int) (100 * (pausedMillis - start.pausedMillis()) / (nowMillis - start.nowMillis()));
  }
}
