package org.consulkv.state.radix;

import java.util.ArrayList;
import java.util.List;

/// The parts of the state that a query read. A change to one of them may change the query's result.
///
/// As in Consul, a prefix without keys is watched at the deepest node that shares its beginning, so
/// writes to neighbours wake it too. Spring Cloud Consul depends on these early answers.
///
/// Threading: filled and armed by one thread; the armed action may run on any thread.
public final class WatchSet {
  /// For reads that will not wait. Collects nothing.
  public static final WatchSet NONE = new WatchSet(List.of());

  private final List<WatchPoint> points;

  private WatchSet(List<WatchPoint> points) {
    this.points = points;
  }

  public WatchSet() {
    this(new ArrayList<>(2));
  }

  /// Whether watch points are collected. If not, a query need not look for them.
  public boolean collects() {
    return this != NONE;
  }

  public void add(WatchPoint point) {
    if (this != NONE) {
      points.add(point);
    }
  }

  public int size() {
    return points.size();
  }

  /// Runs the action once, as soon as one of the watch points has changed since it was read. If one
  /// already has, the action runs on this thread before the method returns. Otherwise it runs on
  /// the apply thread, or the one that settles a removed tree, after the change became visible, and
  /// must return quickly. The result of the query may still be the same.
  ///
  /// The caller cancels the returned watch when it stops waiting.
  public Watch onChange(Runnable action) {
    return Watch.arm(points, action);
  }
}
