package org.consulkv.server.engine.log;

import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// Ends an inquiry about a [WriteAttempt] whose outcome this server cannot give.
public final class NoOutcomeException extends ApiException {
  private final boolean isFinal;

  public NoOutcomeException(boolean isFinal) {
    super(ErrorKind.UNKNOWN_OUTCOME, "this server does not know the outcome of the write");
    this.isFinal = isFinal;
  }

  /// Whether an inquiry has failed so that it is useless to ask again, here or elsewhere.
  public static boolean isFinal(Throwable failure) {
    return AsyncErrors.cause(failure) instanceof NoOutcomeException none && none.isFinal;
  }

  /// How a server ends the call of an inquiry that has failed without an outcome.
  public static RpcException rejection(boolean isFinal) {
    return new RpcException(
        isFinal ? RpcException.Reason.REFUSED : RpcException.Reason.NO_LEADER,
        "this server does not know the outcome of the write");
  }
}
