package org.consulkv.state.radix;

/// A watch point for a value outside the state. Its owner fires it when the value is replaced.
///
/// Threading: thread-safe.
public final class ChangeSignal extends WatchableNode {
  /// Runs the actions of all watches on this thread.
  public void signal() {
    close();
  }
}
