package org.consulkv.registry.local;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.consulkv.base.text.FoldedName;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;

/// Delays writing outputs of checks to the catalog. If only the output of a check changes, its
/// latest output is written half to one and a half times `check_update_interval` later.
///
/// Threading: guarded by its owner's lock, except [#interval].
public final class DeferredOutputs {
  private final Timers timers;
  private final RandomSource randomSource;
  private final Map<String, Scheduled> pending = new TreeMap<>(FoldedName.ORDER);
  private volatile Duration interval;

  /// @param interval `check_update_interval`; zero or less to write outputs at once
  public DeferredOutputs(Timers timers, RandomSource randomSource, Duration interval) {
    this.timers = timers;
    this.randomSource = randomSource;
    this.interval = interval;
  }

  /// Changes the interval for outputs that change from now on. Thread-safe.
  public void interval(Duration newInterval) {
    interval = newInterval;
  }

  /// Delays the check's output. Returns false if delays are disabled.
  ///
  /// @param due called after the delay, unless it is cancelled before
  public boolean defer(String checkId, Runnable due) {
    long nanos = interval.toNanos();
    if (nanos <= 0) {
      return false;
    }
    pending.computeIfAbsent(
        checkId, _ -> timers.after(Duration.ofNanos(nanos / 2 + randomSource.below(nanos)), due));
    return true;
  }

  boolean isPending(String checkId) {
    return pending.containsKey(checkId);
  }

  /// Ends a delay whose time is up.
  ///
  /// @return false if it was cancelled meanwhile
  public boolean endDelay(String checkId) {
    return pending.remove(checkId) != null;
  }

  public void cancel(String checkId) {
    Scheduled timer = pending.remove(checkId);
    if (timer != null) {
      timer.cancel();
    }
  }
}
