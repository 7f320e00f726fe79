package org.consulkv.server.keyvalue.kv;

import java.time.Instant;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.StateView;
import org.consulkv.state.history.HistoryQueries;
import org.consulkv.state.history.HistoryUnavailableException;
import org.consulkv.state.radix.WatchSet;

/// The API's errors for states that the history does not have.
public final class HistoryErrors {
  private HistoryErrors() {}

  public static ApiException of(HistoryUnavailableException.Reason reason, StateView state) {
    return switch (reason) {
      case DISABLED ->
          new ApiException(
              ErrorKind.BAD_REQUEST,
              ErrorKind.DISABLED,
              "History is disabled: set kv_history.enabled on the servers");
      case FUTURE_INDEX ->
          new ApiException(ErrorKind.BAD_REQUEST, "Invalid at: the index is in the future");
      case NOT_RETAINED ->
          new ApiException(
              ErrorKind.GONE,
              "The history does not reach back that far: it began later, or changes were dropped"
                  + " or purged"
                  + earliestPoint(state));
    };
  }

  private static String earliestPoint(StateView state) {
    return HistoryQueries.status(state, WatchSet.NONE)
        .map(status ->
            ". The earliest possible point is index "
                + status.startIndex()
                + " ("
                + Instant.ofEpochMilli(status.startMillis())
                + "); use that or a later one")
        .orElse("");
  }
}
