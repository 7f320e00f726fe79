package org.consulkv.environment.process;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.consulkv.environment.AgentException;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.BlockingThreads;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.LogException;
import org.consulkv.ports.Timers;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts and logs the failures of an agent's background tasks. Expected ones, such as a missing
/// leader, are logged for debugging: the task itself decides whether they deserve a warning.
///
/// Threading: thread-safe; the times of the log lines are guarded by its own lock.
public final class InstrumentedTimers implements Timers {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  /// The shortest time between two stack traces of one task.
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

  private final Timers timers;
  private final Clock clock;
  private final Metrics metrics;
  private final Map<String, Long> loggedNanos = new HashMap<>();

  public InstrumentedTimers(Timers timers, Clock clock, Metrics metrics) {
    this.timers = timers;
    this.clock = clock;
    this.metrics = metrics;
  }

  @Override
  public Scheduled after(Duration delay, Runnable task) {
    return timers.after(delay, task);
  }

  @Override
  public BlockingThreads threads() {
    return timers.threads();
  }

  @Override
  public void taskFailed(String name, Throwable cause) {
    metrics.counter(CounterMetric.AGENT_TASK_FAILED, name).add(1);
    if (cause instanceof Invariant.Broken) {
      AsyncErrors.report(cause);
    } else if (!isExpected(cause) && mayLog(name)) {
      LOG.atError()
          .addKeyValue("task", name)
          .setCause(cause)
          .log("background task failed unexpectedly, will retry");
    } else {
      LOG.atDebug()
          .addKeyValue("task", name)
          .addKeyValue("error", cause.getMessage())
          .log("background task failed, will retry");
    }
  }

  private static boolean isExpected(Throwable cause) {
    return switch (cause) {
      case ApiException api -> api.kind() != ErrorKind.INTERNAL;
      case RpcException _, LogException _, AgentException _, UncheckedIOException _ -> true;
      default -> false;
    };
  }

  private synchronized boolean mayLog(String name) {
    Long last = loggedNanos.get(name);
    if (last != null && clock.nanos() - last < LOG_INTERVAL.toNanos()) {
      return false;
    }
    loggedNanos.put(name, clock.nanos());
    return true;
  }
}
