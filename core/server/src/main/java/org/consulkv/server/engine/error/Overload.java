package org.consulkv.server.engine.error;

import org.consulkv.limits.queuing.FairQueue;

/// Creates the errors for requests that a fair queue refuses.
public final class Overload {
  private Overload() {}

  /// Blames the caller only if its own backlog is the cause.
  ///
  /// @param requests the kind of requests that wait, in the plural
  public static FairQueue.Refusal of(String requests) {
    return heavy ->
        new ApiException(
            heavy ? ErrorKind.TOO_MANY_REQUESTS : ErrorKind.OVERLOADED,
            "too many "
                + requests
                + (heavy ? " of this caller" : "")
                + " are waiting, nothing was changed; try again later");
  }
}
