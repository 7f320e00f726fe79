package org.consulkv.checks.schedule;

/// A check that was started.
///
/// Threading: thread-safe.
public interface RunningCheck {
  /// Starts the check; called once. Does nothing after [#stop].
  void start();

  /// Stops the check. A result that is being reported may still arrive.
  void stop();
}
