package org.consulkv.ports;

import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/// The system's randomness. Ids are cryptographically secure, because a client that guesses the id
/// of a session can use its locks. Other numbers come from a faster source.
public final class SystemRandomSource implements RandomSource {
  @Override
  public long below(long bound) {
    return ThreadLocalRandom.current().nextLong(bound);
  }

  @Override
  public UUID uuid() {
    return UUID.randomUUID();
  }
}
