package org.consulkv.ports;

import java.time.Instant;

/// The current time. Simulations provide virtual time.
///
/// Threading: thread-safe.
public interface Clock {
  /// Wall-clock time, which can jump. Use it for timestamps only, never to measure a duration.
  Instant now();

  /// Monotonic time in nanoseconds from an arbitrary origin, to measure durations.
  long nanos();
}
