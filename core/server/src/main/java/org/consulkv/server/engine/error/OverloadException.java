package org.consulkv.server.engine.error;

import org.consulkv.limits.queuing.FairQueue;

/// Refuses a request that has not been admitted, and so has had no effect. Its kind is
/// [ErrorKind#TOO_MANY_REQUESTS] for a caller with a backlog of its own, and otherwise
/// [ErrorKind#OVERLOADED], which clients receive in both cases.
///
/// It has no stack trace, because a server may refuse many thousands a second.
public final class OverloadException extends ApiException {
  public static final FairQueue.Refusal REFUSAL =
      heavy ->
          heavy
              ? new OverloadException(
                  ErrorKind.TOO_MANY_REQUESTS,
                  "the servers are overloaded, and too many requests of this caller are waiting;"
                      + " nothing was changed; try again later")
              : new OverloadException(
                  ErrorKind.OVERLOADED,
                  "the servers are overloaded, nothing was changed; try again later");

  public OverloadException(ErrorKind kind, String message) {
    super(kind, ErrorKind.OVERLOADED, message);
  }

  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
