package org.consulkv.checks.schedule;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import org.consulkv.base.check.ExpiredOutput;
import org.consulkv.base.check.PresenceOutput;
import org.consulkv.base.text.Quoting;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.ports.Timers;
import org.jspecify.annotations.Nullable;

/// Becomes critical if its status is not updated within the TTL. The first update may also take as
/// long as the grace period.
///
/// Threading: guarded by its own lock, which is not held during calls of the listener. Results are
/// queued in order and reported by one thread at a time.
public final class TtlCheck implements RunningCheck {
  private final CheckDefinition check;
  private final GracePeriod grace;
  private final Timers timers;
  private final ResultReporter reporter;
  private final int outputLimit;

  private final Object lock = new Object();
  private final Queue<CheckResult> unreported = new ArrayDeque<>();
  private boolean reporting;
  private boolean stopped;
  private boolean critical;
  private String lastOutput = "";
  private long period; // incremented whenever the TTL restarts
  private Timers.@Nullable Scheduled expiry;

  public TtlCheck(
      CheckDefinition check,
      GracePeriod grace,
      Timers timers,
      ResultReporter reporter,
      int outputLimit) {
    this.check = check;
    this.grace = grace;
    this.timers = timers;
    this.reporter = reporter;
    this.outputLimit = outputLimit;
  }

  @Override
  public void start() {
    synchronized (lock) {
      restartTtl();
    }
  }

  @Override
  public void stop() {
    synchronized (lock) {
      stopped = true;
      unreported.clear();
      if (expiry != null) {
        expiry.cancel();
      }
    }
  }

  /// Updates the status. When this returns, the result was reported or another thread is reporting
  /// it.
  ///
  /// The [loss of presence][PresenceOutput] does not restart the TTL, and does not hide an earlier
  /// failure.
  public void heartbeat(CheckStatus status, String output) {
    String cut = Quoting.head(output, outputLimit);
    synchronized (lock) {
      if (status != CheckStatus.CRITICAL || !PresenceOutput.matches(output)) {
        grace.end();
        lastOutput = cut;
        addResult(new CheckResult(status, cut));
        restartTtl();
      } else if (!critical) {
        lastOutput = output;
        addResult(CheckResult.critical(output));
      }
    }
    reportStatus();
  }

  /// Sets the output that an expiry quotes, unless there has been a heartbeat.
  public void resume(String output) {
    synchronized (lock) {
      if (period <= 1 && lastOutput.isEmpty()) {
        lastOutput = output;
      }
    }
  }

  private void expire(long expired) {
    synchronized (lock) {
      if (expired != period) {
        return; // a heartbeat was first
      }
      addResult(CheckResult.critical(ExpiredOutput.after(lastOutput)));
    }
    reportStatus();
  }

  private void restartTtl() {
    if (stopped) {
      return;
    }
    if (expiry != null) {
      expiry.cancel();
    }
    long started = ++period;
    Duration wait = Collections.max(List.of(check.ttl(), grace.remaining()));
    expiry = timers.after(wait, () -> expire(started));
  }

  private void addResult(CheckResult result) {
    if (!stopped) {
      critical = result.status() == CheckStatus.CRITICAL;
      unreported.add(result);
    }
  }

  private void reportStatus() {
    synchronized (lock) {
      if (reporting) {
        return;
      }
      reporting = true;
    }
    for (CheckResult next = nextResult(); next != null; next = nextResult()) {
      reporter.report(check, next.status(), next.output());
    }
  }

  private @Nullable CheckResult nextResult() {
    synchronized (lock) {
      CheckResult next = unreported.poll();
      reporting = next != null;
      return next;
    }
  }
}
