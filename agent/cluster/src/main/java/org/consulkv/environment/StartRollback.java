package org.consulkv.environment;

import java.util.ArrayDeque;
import java.util.Deque;
import org.consulkv.ports.AsyncErrors;

/// Stops the components of a start that does not reach [#commit], whatever it throws. Use it in a
/// `try` with resources.
///
/// Threading: confined to the thread that starts the components.
public final class StartRollback implements AutoCloseable {
  private final Deque<Runnable> stops = new ArrayDeque<>();

  /// Adds the action that stops a component which has just started.
  public void add(Runnable stop) {
    stops.push(stop);
  }

  /// Leaves all components running.
  public void commit() {
    stops.clear();
  }

  /// Stops the last component first, and continues if one throws.
  @Override
  public void close() {
    while (!stops.isEmpty()) {
      AsyncErrors.reporting(stops.pop()).run();
    }
  }
}
