package org.consulkv.cache.view;

import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.telemetry.metrics.Metrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts stale answers, and logs when the agent starts and stops serving them.
///
/// Threading: thread-safe.
public final class OutageLog {
  private static final Logger LOG = LoggerFactory.getLogger("agent.last_known");

  private final Metrics.Counter counter;
  private final AtomicLong answers = new AtomicLong();
  private long answersAtLastCheck;

  OutageLog(Metrics.Counter counter) {
    this.counter = counter;
  }

  void served() {
    counter.add(1);
    if (answers.getAndIncrement() == 0) {
      LOG.warn("no server is reachable; serving stale answers");
    }
  }

  /// Logs the end if there was no stale answer since the previous call.
  public synchronized void checkEnd(boolean serversInReach) {
    long count = answers.get();
    if (count > 0
        && count == answersAtLastCheck
        && serversInReach
        && answers.compareAndSet(count, 0)) {
      LOG.atInfo().addKeyValue("answers", count).log("stopped serving stale answers");
    }
    answersAtLastCheck = answers.get();
  }
}
