package org.consulkv.checks.schedule;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.base.check.DiscardedOutput;
import org.consulkv.base.check.GraceOutput;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.base.text.FoldedName;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.limits.rate.LogThrottle;
import org.consulkv.ports.Clock;
import org.consulkv.ports.LoggedOutput;
import org.consulkv.ports.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Passes results to the listener, without output if that is disabled, and logs changes of the
/// status with their reason and a rate limit.
///
/// Threading: thread-safe.
public final class ResultReporter {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private final CheckListener listener;
  private final Map<FoldedName, Logged> lastStatuses = new ConcurrentHashMap<>();
  private final LogThrottle throttle;
  private volatile boolean discardOutput;

  /// A failure after a start is a change, although both are critical.
  private record Logged(CheckStatus status, boolean isStarting) {}

  public ResultReporter(CheckListener listener, boolean discardOutput, Clock clock, Timers timers) {
    throttle =
        LogThrottle.ofChanges(
            clock::nanos,
            timers,
            count ->
                LOG.atWarn()
                    .addKeyValue("suppressed", count)
                    .log("too many changes of checks to log each; see consul activity"));
    this.listener = listener;
    this.discardOutput = discardOutput;
  }

  public void discardOutput(boolean discard) {
    discardOutput = discard;
  }

  void report(CheckDefinition check, CheckStatus status, String output) {
    String kept = discardOutput ? DiscardedOutput.of(output) : output;
    var result =
        new Logged(status, status == CheckStatus.CRITICAL && StartingOutput.matches(output));
    if (!result.equals(lastStatuses.put(FoldedName.of(check.id()), result))
        && throttle.tryAcquire()) {
      log(check, result, kept);
    }
    listener.report(check, status, kept);
  }

  void reportInGracePeriod(CheckDefinition check, String output) {
    listener.reportInGracePeriod(check, GraceOutput.of(discardOutput ? "" : output));
  }

  /// Removes the last status of a check that has stopped.
  public void forget(String checkId) {
    lastStatuses.remove(FoldedName.of(checkId));
  }

  /// The output of a passing check is no reason, and is left out.
  private static void log(CheckDefinition check, Logged result, String output) {
    boolean isFailing = result.status() != CheckStatus.PASSING && !result.isStarting();
    LoggingEventBuilder line =
        (isFailing ? LOG.atWarn() : LOG.atInfo()).addKeyValue("check", check.id());
    if (!check.serviceId().isEmpty()) {
      line = line.addKeyValue("service", check.serviceId());
    }
    if (isFailing) {
      line = output.isEmpty() ? line : line.addKeyValue("output", LoggedOutput.of(output));
      // A constant, which every reader of the log may see.
      line.log("Check is now {}", result.status() == CheckStatus.WARNING ? "warning" : "critical");
    } else {
      line.addKeyValue("status", result.isStarting() ? "starting" : result.status().text())
          .log("Check status updated");
    }
  }
}
