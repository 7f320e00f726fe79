package org.consulkv.telemetry.metrics;

import java.time.Duration;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Heap;
import org.consulkv.ports.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports times in which the process did not run, whatever the cause: the garbage collector,
/// swapping, a CPU limit, or a suspended machine. It measures how late a timer is, so a pause can
/// have been up to [#INTERVAL] longer than reported.
///
/// Threading: confined to the timer thread.
public final class PauseMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(PauseMonitor.class);
  private static final Duration INTERVAL = Duration.ofMillis(100);

  /// Timers are often a little late.
  private static final Duration RECORDED = Duration.ofMillis(20);

  /// The shortest election timeout.
  private static final Duration LOGGED = Duration.ofMillis(500);

  private final Clock clock;
  private final Timers timers;
  private final Heap heap;
  private final Metrics metrics;
  private long dueNanos;

  private PauseMonitor(Clock clock, Timers timers, Heap heap, Metrics metrics) {
    this.clock = clock;
    this.timers = timers;
    this.heap = heap;
    this.metrics = metrics;
  }

  /// Monitors the process as long as the timers run.
  ///
  /// @param timers must run no other tasks, which would count as pauses
  public static void start(Clock clock, Timers timers, Heap heap, Metrics metrics) {
    new PauseMonitor(clock, timers, heap, metrics).schedule();
  }

  private void schedule() {
    dueNanos = clock.nanos() + INTERVAL.toNanos();
    timers.after(
        INTERVAL,
        () -> {
          AsyncErrors.reporting(this::check).run();
          schedule();
        });
  }

  private void check() {
    Duration pause = Duration.ofNanos(clock.nanos() - dueNanos);
    if (pause.compareTo(RECORDED) >= 0) {
      metrics.sample(SampleMetric.RUNTIME_PAUSE).record(pause.toNanos());
    }
    if (pause.compareTo(LOGGED) >= 0) {
      LOG.atWarn()
          .addKeyValue("duration_ms", pause.toMillis())
          .addKeyValue("garbage_collection_ms", heap.pausedDuring(pause.plus(INTERVAL)).toMillis())
          .log("the process was paused: check its heap, CPU limit and swapping");
    }
  }
}
