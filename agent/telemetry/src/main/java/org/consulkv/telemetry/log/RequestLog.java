package org.consulkv.telemetry.log;

import java.time.Duration;
import java.util.Comparator;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.consulkv.limits.rate.LogThrottle;
import org.consulkv.net.Ascii;
import org.consulkv.ports.RequestTrace;
import org.consulkv.ports.RequestTrace.Phase;
import org.consulkv.ports.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/// Logs finished requests with their time by phase, and warns of slow ones. In an outage all
/// requests are slow, so warnings have a rate limit. A suppressed one is logged like any other
/// request, and a later line reports their number.
///
/// Threading: thread-safe; only slow requests take the lock of the rate limit.
public final class RequestLog {
  static final int BURST = 10;

  /// The time between two warnings after a burst.
  static final Duration INTERVAL = Duration.ofSeconds(5);

  /// Agents write by themselves while a cluster forms, when classes are loaded and servers join.
  static final Duration WARM_UP = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final Logger CALL_LOG = LoggerFactory.getLogger("agent.server.rpc");

  /// Reports no request as slow.
  public static final RequestLog NO_WARNINGS =
      new RequestLog(() -> Duration.ZERO, () -> {}, (_, _) -> () -> {});

  private final Supplier<Duration> threshold;
  private final Runnable countSlow;
  private final LogThrottle warnings;
  private volatile boolean isWarm;

  /// @param threshold returns the current one; zero if no request counts as slow
  public RequestLog(Supplier<Duration> threshold, Runnable countSlow, Timers timers) {
    this.threshold = threshold;
    this.countSlow = countSlow;
    warnings =
        new LogThrottle(
            BURST,
            INTERVAL,
            RequestTrace::nowNanos,
            timers,
            count ->
                LOG.atWarn()
                    .addKeyValue("suppressed", count)
                    .log("too many slow requests to log each"));
    timers.after(WARM_UP, () -> isWarm = true);
  }

  /// Ends a trace and logs its request. Further calls for the same trace have no effect.
  ///
  /// @param usual the level unless the request is slow
  /// @param describe adds the details of the request; called only if a line is logged
  public void finish(
      RequestTrace trace, Logger logger, Level usual, UnaryOperator<LoggingEventBuilder> describe) {
    if (!trace.end()) {
      return;
    }
    Duration limit = threshold.get();
    long nanos = trace.totalNanos() - trace.nanosIn(Phase.WAIT);
    if (limit.isPositive() && nanos >= limit.toNanos() && countAndMayWarn()) {
      Phase slowest =
          Stream.of(Phase.values())
              .filter(phase -> phase != Phase.WAIT)
              .max(Comparator.comparingLong(trace::nanosIn))
              .orElseThrow();
      withTimes(describe.apply(logger.atWarn()), trace)
          .addKeyValue("slowest_phase", Ascii.lower(slowest.name()))
          .log("slow request");
    } else if (logger.isEnabledForLevel(usual)) {
      withTimes(describe.apply(logger.atLevel(usual)), trace).log("request finished");
    }
  }

  /// As [#finish], for a write of an agent. Agents write constantly, so the level is `trace`.
  /// Ignores those that end during [#WARM_UP].
  ///
  /// @param address of the agent; empty for this one
  public void finishCall(RequestTrace trace, String method, String address) {
    if (!isWarm) {
      return;
    }
    finish(
        trace,
        CALL_LOG,
        Level.TRACE,
        line -> line.addKeyValue("method", method).addKeyValue("address", address));
  }

  private static LoggingEventBuilder withTimes(LoggingEventBuilder described, RequestTrace trace) {
    LoggingEventBuilder line = described.addKeyValue("duration", millis(trace.totalNanos()));
    for (Phase phase : Phase.values()) {
      if (trace.nanosIn(phase) > 0) {
        line = line.addKeyValue(Ascii.lower(phase.name()), millis(trace.nanosIn(phase)));
      }
    }
    return line;
  }

  /// One unit for all times, so that a reader can compare them.
  private static String millis(long nanos) {
    return String.format(Locale.ROOT, "%.1fms", nanos / 1e6);
  }

  private boolean countAndMayWarn() {
    countSlow.run();
    return warnings.tryAcquire();
  }
}
