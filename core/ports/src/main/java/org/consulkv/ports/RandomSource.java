package org.consulkv.ports;

import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/// Random numbers and ids. Simulations provide reproducible ones.
///
/// Threading: thread-safe.
public interface RandomSource {
  /// A number from 0 (inclusive) to `bound` (exclusive); `bound` is positive.
  long below(long bound);

  /// From 50 to 150 % of a duration. Agents pause like this before they retry, so that those that
  /// failed together do not retry together.
  default Duration around(Duration mean) {
    long nanos = Math.min(TimeUnit.NANOSECONDS.convert(mean), Long.MAX_VALUE / 2);
    return nanos <= 0 ? mean : Duration.ofNanos(nanos / 2 + below(nanos));
  }

  /// A random (version 4) UUID.
  UUID uuid();
}
