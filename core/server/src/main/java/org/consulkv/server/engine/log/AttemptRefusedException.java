package org.consulkv.server.engine.log;

import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// Proves that a [WriteAttempt] had no effect, and will never have one. The first agent repeats the
/// write, so clients do not see this error.
public final class AttemptRefusedException extends ApiException {
  private final transient TermPosition next;

  /// @param next for the next attempt; [TermPosition#NONE] if the write is not retryable
  public AttemptRefusedException(TermPosition next) {
    super(ErrorKind.REFUSED, "nothing was changed, the agent repeats the write");
    this.next = next;
  }

  public TermPosition next() {
    return next;
  }
}
