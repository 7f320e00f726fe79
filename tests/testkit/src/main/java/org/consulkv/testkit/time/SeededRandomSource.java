package org.consulkv.testkit.time;

import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.consulkv.ports.RandomSource;

/// Random numbers that are the same for the same seed.
///
/// Threading: guarded by its own lock; which caller gets which number depends on their order.
public final class SeededRandomSource implements RandomSource {
  private final RandomGenerator random;

  public SeededRandomSource(long seed) {
    random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
  }

  @Override
  public synchronized long below(long bound) {
    return random.nextLong(bound);
  }

  @Override
  public synchronized UUID uuid() {
    long high = (random.nextLong() & ~0xf000L) | 0x4000L;
    long low = (random.nextLong() & ~(3L << 62)) | (1L << 63);
    return new UUID(high, low);
  }
}
