package org.consulkv.server.engine.error;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.ports.AsyncErrors;
import org.jspecify.annotations.Nullable;

/// Refuses a request because this server's state is behind or invalid. Nothing was changed, and
/// another server can answer (ADR 0612).
public final class UnusableStateException extends ApiException {
  public UnusableStateException(String message) {
    super(ErrorKind.NO_LEADER, message);
  }

  /// Whether a future has failed with this exception.
  public static boolean caused(Throwable failure) {
    return AsyncErrors.cause(failure) instanceof UnusableStateException;
  }

  /// Returns the result of a read of this server or, if that is refused, of a call to another one.
  /// Cancelling the result cancels both.
  public static <T extends @Nullable Object> CompletableFuture<T> orElse(
      CompletableFuture<T> local, Supplier<CompletableFuture<T>> remote) {
    var ended = new CompletableFuture<Void>();
    CompletableFuture<T> result =
        local.exceptionallyCompose(failure -> {
          if (!caused(failure)) {
            return local;
          }
          CompletableFuture<T> call = remote.get();
          var _ = ended.thenRun(() -> call.cancel(false));
          return call;
        });
    var _ =
        result.whenComplete((_, _) -> {
          local.cancel(false);
          ended.complete(null);
        });
    return result;
  }
}
