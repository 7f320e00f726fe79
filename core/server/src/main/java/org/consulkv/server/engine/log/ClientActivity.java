package org.consulkv.server.engine.log;

import java.util.concurrent.TimeUnit;
import org.consulkv.ports.Clock;

/// Whether this server has had a request of a client recently, so that more are likely.
///
/// Threading: thread-safe. A request costs one read of a field unless it is the first since
/// [#updateAndTest].
public final class ClientActivity {
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Clock clock;
  private volatile boolean hasNewRequest;
  private volatile long recentUntilNanos;

  public ClientActivity(Clock clock) {
    this.clock = clock;
    recentUntilNanos = clock.nanos();
  }

  public void recordRequest() {
    if (!hasNewRequest) {
      hasNewRequest = true;
      recentUntilNanos = clock.nanos() + RECENT_NANOS;
    }
  }

  /// Returns whether the last request was within ten seconds.
  public boolean updateAndTest() {
    hasNewRequest = false;
    return recentUntilNanos - clock.nanos() > 0;
  }
}
