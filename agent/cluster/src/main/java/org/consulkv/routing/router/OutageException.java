package org.consulkv.routing.router;

import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.jspecify.annotations.Nullable;

/// Fails a call because no server could answer it, and not because one has refused it.
public sealed class OutageException extends ApiException {
  public OutageException(ErrorKind kind, String message, @Nullable Throwable cause) {
    super(kind, message);
    initCause(cause);
  }

  public static OutageException noLeader() {
    return new OutageException(ErrorKind.NO_LEADER, LogErrors.NO_LEADER, null);
  }

  public static OutageException lost(String reason, @Nullable Throwable cause) {
    return new OutageException(
        ErrorKind.UNKNOWN_OUTCOME,
        "rpc error: the response was lost, the change may have been made: " + reason,
        cause);
  }

  /// The server knows no datacenter of that name, as opposed to one whose servers do not answer.
  public static final class UnknownDatacenter extends OutageException {
    public UnknownDatacenter() {
      super(ErrorKind.NO_SERVER, Router.NO_PATH, null);
    }
  }
}
