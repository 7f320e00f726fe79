package org.consulkv.server.kv;

import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.state.history.HistoryUnavailableException;

/// The API's errors for states that the history does not have.
public final class HistoryErrors {
  private HistoryErrors() {}

  public static ApiException of(HistoryUnavailableException.Reason reason) {
    return switch (reason) {
      case DISABLED ->
          new ApiException(
              ErrorKind.BAD_REQUEST, "History is disabled: set kv_history.enabled on the servers");
      case FUTURE_INDEX ->
          new ApiException(ErrorKind.BAD_REQUEST, "Invalid at: the index is in the future");
      case NOT_RETAINED ->
          new ApiException(
              ErrorKind.GONE,
              "The history does not reach back that far: it began later, or changes were dropped"
                  + " or purged");
    };
  }
}
