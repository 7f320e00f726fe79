package org.consulkv.benchmarks.soak;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.consulkv.ports.SystemTimers;
import org.consulkv.ports.Timers;

/// Lets real time pass: the length of a round, of an outage, or of a client's stay.
final class Pause {
  private static final Timers TIMERS = new SystemTimers();

  private Pause() {}

  static void await(Duration length) throws InterruptedException {
    var over = new CountDownLatch(1);
    TIMERS.after(length, over::countDown);
    over.await();
  }
}
