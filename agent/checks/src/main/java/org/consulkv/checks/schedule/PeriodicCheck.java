package org.consulkv.checks.schedule;

import java.time.Duration;
import java.util.Optional;
import org.consulkv.base.text.Quoting;
import org.consulkv.base.thread.ThreadLimit;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.jspecify.annotations.Nullable;

/// Runs a prober at an interval, one run at a time. After a run that takes longer than the
/// interval, the next one starts at once; missed runs are skipped.
///
/// Threading: guarded by its own lock, which is not held during calls of the prober and the
/// listener.
public final class PeriodicCheck implements RunningCheck {
  /// Room for what a prober writes around the output of its target, such as a URL and a status.
  private static final int DESCRIPTION_BYTES = 1024;

  private final CheckDefinition check;
  private final GracePeriod grace;
  private final Prober prober;
  private final Clock clock;
  private final Timers timers;
  private final ResultReporter reporter;
  private final int outputLimit;
  private final Duration timeout;
  private final long intervalNanos;
  private final long firstDelayNanos;

  private final Object lock = new Object();
  private final Thresholds thresholds;
  private long dueNanos;
  private boolean stopped;
  private @Nullable Run current;
  private Timers.@Nullable Scheduled timer; // for the next run or, during a run, for its timeout

  /// @param firstDelay time until the first run
  public PeriodicCheck(
      CheckDefinition check,
      GracePeriod grace,
      Prober prober,
      Clock clock,
      Timers timers,
      ResultReporter reporter,
      int outputLimit,
      Duration firstDelay) {
    this.check = check;
    this.grace = grace;
    this.prober = prober;
    this.clock = clock;
    this.timers = timers;
    this.reporter = reporter;
    this.outputLimit = Math.clamp((long) outputLimit + DESCRIPTION_BYTES, 0, Integer.MAX_VALUE);
    timeout = check.timeout().isPositive() ? check.timeout() : prober.defaultTimeout();
    intervalNanos = interval(check).toNanos();
    firstDelayNanos = firstDelay.toNanos();
    thresholds = new Thresholds(check);
  }

  /// The interval of the check, which is at least [CheckDefinition#MIN_INTERVAL].
  public static Duration interval(CheckDefinition check) {
    boolean tooShort = check.interval().compareTo(CheckDefinition.MIN_INTERVAL) < 0;
    return tooShort ? CheckDefinition.MIN_INTERVAL : check.interval();
  }

  /// See [CheckRunners#start(CheckDefinition, Duration, CheckStatus)].
  public void resume(CheckStatus status) {
    synchronized (lock) {
      thresholds.resume(status);
    }
  }

  @Override
  public void start() {
    synchronized (lock) {
      dueNanos = clock.nanos() + firstDelayNanos;
      schedule();
    }
  }

  @Override
  public void stop() {
    Run run;
    synchronized (lock) {
      stopped = true;
      run = current;
      current = null;
      cancelTimer();
    }
    if (run != null) {
      run.cancel();
    }
  }

  private void schedule() {
    if (!stopped) {
      timer = timers.after(Duration.ofNanos(dueNanos - clock.nanos()), this::run);
    }
  }

  private void run() {
    Run run = new Run();
    synchronized (lock) {
      if (stopped) {
        return;
      }
      current = run;
      timer = timers.after(timeout, () -> timedOut(run));
    }
    try {
      run.started(prober.start(result -> end(run, result)));
    } catch (OutOfMemoryError e) {
      if (!ThreadLimit.isCauseOf(e)) {
        throw e;
      }
      end(run, CheckResult.critical("failed to start the check: " + ThreadLimit.REACHED));
    }
  }

  private void timedOut(Run run) {
    if (markEnded(run)) { // first, because a cancelled probe may still report a result
      finish(() -> {
        CheckResult result = run.timedOut(prober.timedOut(timeout));
        run.cancel();
        report(result);
      });
    }
  }

  private void end(Run run, CheckResult result) {
    if (markEnded(run)) {
      finish(() -> report(result));
    }
  }

  /// Marks the run as ended.
  ///
  /// @return false if it had ended before, by its result, its timeout or [#stop]
  private boolean markEnded(Run run) {
    synchronized (lock) {
      if (current != run) {
        return false;
      }
      current = null;
      cancelTimer();
      return true;
    }
  }

  private void report(CheckResult result) {
    String output = Quoting.head(result.output(), outputLimit);
    if (result.status() == CheckStatus.CRITICAL && grace.remaining().isPositive()) {
      reporter.reportInGracePeriod(check, output);
    } else {
      grace.end();
      Optional<CheckStatus> status;
      synchronized (lock) {
        status = thresholds.on(result.status());
      }
      status.ifPresent(it -> reporter.report(check, it, output));
    }
  }

  /// Schedules the next run, even if the last step of this one throws.
  private void finish(Runnable lastStep) {
    try {
      lastStep.run();
    } catch (RuntimeException | Error e) {
      timers.taskFailed("health_check", e);
    }
    synchronized (lock) {
      dueNanos = Math.max(dueNanos + intervalNanos, clock.nanos());
      schedule();
    }
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }

  /// A run, which may be cancelled before the prober has returned its handle.
  private static final class Run {
    private Prober.@Nullable Running running;
    private boolean cancelled;

    void started(Prober.Running probe) {
      synchronized (this) {
        if (!cancelled) {
          running = probe;
          return;
        }
      }
      probe.cancel();
    }

    CheckResult timedOut(CheckResult withoutOutput) {
      Prober.Running probe;
      synchronized (this) {
        probe = running;
      }
      return probe == null ? withoutOutput : probe.timedOut(withoutOutput);
    }

    void cancel() {
      Prober.Running probe;
      synchronized (this) {
        cancelled = true;
        probe = running;
      }
      if (probe != null) {
        probe.cancel();
      }
    }
  }
}
