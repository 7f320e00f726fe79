package org.consulkv.server.engine.gateway;

import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.state.store.RecentOutcomes.Finding;
import org.jspecify.annotations.Nullable;

/// A [WriteAttempt] on its way through the gateway of one agent.
///
/// An inquiry can fail for many reasons that say nothing about its write, such as a limit or a
/// token that has since been deleted. Such an error would suggest that nothing was changed, so a
/// front end passes on the result of an inquiry only if it [is conclusive][#isConclusive].
///
/// Threading: written by one stage at a time; read on any thread.
public final class AttemptReceipt {
  private final WriteAttempt attempt;

  /// Set when this server has found the attempt of an inquiry.
  volatile Finding.@Nullable Applied found;

  /// Whether the last result follows from the recorded outcome.
  volatile boolean isReplayed;

  /// Whether this server has led since before the attempt, so that no election will decide it.
  volatile boolean isFinal;

  volatile boolean isWithheld;

  public AttemptReceipt(WriteAttempt attempt) {
    this.attempt = attempt;
  }

  public WriteAttempt attempt() {
    return attempt;
  }

  /// Whether the result or error of the request on this agent is that of the write.
  public boolean isConclusive() {
    return !attempt.isInquiry() || isReplayed;
  }

  /// Whether the attempt was applied, but no server will return its outcome.
  public boolean isWithheld() {
    return isWithheld;
  }

  /// The failure with which a server ends the call of an inquiry that is not conclusive. The caller
  /// asks other servers and waits for an election, unless that is useless.
  public RpcException rejection() {
    return new RpcException(
        isFinal || isWithheld ? RpcException.Reason.REFUSED : RpcException.Reason.NO_LEADER,
        "this server does not know the outcome of the write");
  }
}
