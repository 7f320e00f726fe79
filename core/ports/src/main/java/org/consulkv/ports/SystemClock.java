package org.consulkv.ports;

import java.time.Instant;

/// The system's clock.
public final class SystemClock implements Clock {
  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public long nanos() {
    return System.nanoTime();
  }
}
