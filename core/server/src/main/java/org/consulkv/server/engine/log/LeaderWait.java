package org.consulkv.server.engine.log;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;

/// Holds the retries of requests that wait for a leader. All of them run as soon as a new leader is
/// ready. Each also has a timer, because a request can fail for reasons that end without an
/// election, such as a reset connection. The more requests wait, the longer they pause, so that
/// their retries do not slow down the election.
///
/// Threading: thread-safe; guarded by its own lock, which is not held while a retry runs.
public final class LeaderWait {
  private static final long MIN_MILLIS = 20;
  private static final long MAX_MILLIS = 400;
  private static final long MILLIS_PER_REQUEST = 4;

  private final Timers timers;
  private final RandomSource randomSource;
  private final Set<Runnable> waiting = new LinkedHashSet<>();

  public LeaderWait(Timers timers, RandomSource randomSource) {
    this.timers = timers;
    this.randomSource = randomSource;
  }

  /// Runs a retry once, on the thread of the timers. The caller bounds the number of retries.
  ///
  /// @param least the shortest pause, before its jitter
  /// @param limit the longest pause
  public void retry(Duration least, Duration limit, Runnable step) {
    var once =
        new Runnable() {
          @Override
          public void run() {
            if (remove(this)) {
              step.run();
            }
          }
        };
    long millis = Math.clamp(add(once) * MILLIS_PER_REQUEST, MIN_MILLIS, MAX_MILLIS);
    Duration pause = randomSource.around(Duration.ofMillis(Math.max(millis, least.toMillis())));
    timers.after(pause.compareTo(limit) < 0 ? pause : limit, once);
  }

  /// Ends all pauses.
  public synchronized void leaderReady() {
    List<Runnable> due = List.copyOf(waiting);
    timers.after(Duration.ZERO, () -> due.forEach(retry -> AsyncErrors.reporting(retry).run()));
  }

  private synchronized int add(Runnable retry) {
    waiting.add(retry);
    return waiting.size();
  }

  private synchronized boolean remove(Runnable retry) {
    return waiting.remove(retry);
  }
}
