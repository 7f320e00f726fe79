package org.consulkv.checks.schedule;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.base.text.FoldedName;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.ports.GraceOutput;
import org.consulkv.ports.PresenceOutput;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes results to the listener, without output if that is disabled, and logs changes of the
/// status.
///
/// Threading: thread-safe.
public final class ResultReporter {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private final CheckListener listener;
  private final Map<FoldedName, CheckStatus> lastStatuses = new ConcurrentHashMap<>();
  private volatile boolean discardOutput;

  public ResultReporter(CheckListener listener, boolean discardOutput) {
    this.listener = listener;
    this.discardOutput = discardOutput;
  }

  public void discardOutput(boolean discard) {
    discardOutput = discard;
  }

  void report(CheckDefinition check, CheckStatus status, String output) {
    if (lastStatuses.put(FoldedName.of(check.id()), status) != status) {
      log(check.id(), status);
    }
    listener.report(check, status, discardOutput && !PresenceOutput.matches(output) ? "" : output);
  }

  void reportInGracePeriod(CheckDefinition check, String output) {
    listener.reportInGracePeriod(check, GraceOutput.of(discardOutput ? "" : output));
  }

  /// Removes the last status of a check that has stopped.
  public void forget(String checkId) {
    lastStatuses.remove(FoldedName.of(checkId));
  }

  private static void log(String checkId, CheckStatus status) {
    if (status == CheckStatus.PASSING) {
      LOG.atDebug()
          .addKeyValue("check", checkId)
          .addKeyValue("status", status.text())
          .log("Check status updated");
    } else {
      LOG.atWarn().addKeyValue("check", checkId).log("Check is now {}", status.text());
    }
  }
}
