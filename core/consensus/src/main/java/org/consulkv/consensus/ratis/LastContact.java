package org.consulkv.consensus.ratis;

import java.time.Duration;

/// Time of the last message from a leader. Ratis resets its own value with every failed election,
/// so a server without a leader would always report a recent contact.
///
/// Threading: thread-safe.
public final class LastContact {
  /// Reported by a server that has had no leader since it started: the age of its state is unknown.
  private static final Duration UNKNOWN = Duration.ofDays(365);

  private volatile long nanos = System.nanoTime() - UNKNOWN.toNanos();

  /// Called when a message from a leader arrived, or while this server leads.
  public void update() {
    nanos = System.nanoTime();
  }

  public Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }
}
