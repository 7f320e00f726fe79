package org.consulkv.server.engine.error;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.LogException;

/// Translates failures of the replicated log to errors of the API.
public final class LogErrors {
  /// Clients of Consul search for this phrase, and then retry.
  public static final String NO_LEADER = "No cluster leader";

  private LogErrors() {}

  public static ApiException translate(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    return switch (cause) {
      case ApiException api -> api;
      case LogException log -> translate(log);
      default ->
          new ApiException(ErrorKind.INTERNAL, "internal error: " + cause.getMessage(), cause);
    };
  }

  /// Returns a future with the same result, whose failure is an [ApiException].
  public static <T> CompletableFuture<T> translated(CompletableFuture<T> future) {
    return future.state() == Future.State.SUCCESS
        ? future
        : future.exceptionallyCompose(
            failure -> CompletableFuture.failedFuture(translate(failure)));
  }

  /// Whether a future has failed without effect, because there is no leader.
  public static boolean isNoLeader(Throwable failure) {
    return translate(failure).kind() == ErrorKind.NO_LEADER;
  }

  private static ApiException translate(LogException log) {
    return switch (log.reason()) {
      case NO_LEADER -> new ApiException(ErrorKind.NO_LEADER, NO_LEADER, log);
      case STORAGE ->
          new ApiException(
              ErrorKind.STORAGE,
              "raft apply failed: the log cannot be written, nothing was changed: "
                  + log.getMessage(),
              log);
      case OVERLOADED ->
          new ApiException(
              ErrorKind.OVERLOADED,
              "too many writes are waiting already, nothing was changed; try again later",
              log);
      case CHANGING ->
          new ApiException(
              ErrorKind.OVERLOADED,
              log.getMessage() + ", nothing was changed; try again later",
              log);
      case TOO_LARGE ->
          new ApiException(
              ErrorKind.TOO_LARGE, "the change is too large for the log: " + log.getMessage(), log);
      case REFUSED -> new ApiException(ErrorKind.REFUSED, String.valueOf(log.getMessage()), log);
      case UNKNOWN ->
          new ApiException(
              ErrorKind.UNKNOWN_OUTCOME,
              "raft apply failed: the response was lost, the change may have been made: "
                  + log.getMessage(),
              log);
    };
  }
}
