package org.consulkv.ports;

import java.util.UUID;

/// Random numbers and ids. Simulations provide reproducible ones.
///
/// Threading: thread-safe.
public interface RandomSource {
  /// A number from 0 (inclusive) to `bound` (exclusive); `bound` is positive.
  long below(long bound);

  /// A random (version 4) UUID.
  UUID uuid();
}
