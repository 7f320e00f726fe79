package org.consulkv.faults.workload;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/// The pause of a cluster's client between two operations. In the short form it leaves CPU time to
/// servers that are starting; in the long form clients never pause.
final class ThinkTime {
  private static final boolean LONG_FORM = "long".equals(System.getProperty("faults"));
  private static final Duration MAX = Duration.ofMillis(200);

  private ThinkTime() {}

  static void pause() {
    if (!LONG_FORM) {
      LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(MAX.toNanos()));
    }
  }
}
