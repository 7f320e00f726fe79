package org.consulkv.server.engine.error;

import org.consulkv.limits.turns.Turns;

/// Creates the errors for requests that get no turn.
public final class Overload {
  private Overload() {}

  /// Blames the caller only if its own backlog is the cause.
  ///
  /// @param requests the kind of requests that wait, in the plural
  public static Turns.Refusal of(String requests) {
    return heavy ->
        new ApiException(
            heavy ? ErrorKind.TOO_MANY_REQUESTS : ErrorKind.OVERLOADED,
            "too many "
                + requests
                + (heavy ? " of this caller" : "")
                + " are waiting, nothing was changed; try again later");
  }
}
