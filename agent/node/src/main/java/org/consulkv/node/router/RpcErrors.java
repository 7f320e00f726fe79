package org.consulkv.node.router;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;

/// Converts the errors of a server to those of calls between agents.
public final class RpcErrors {
  private RpcErrors() {}

  /// Runs a handler. Its failures show the caller whether another server may be tried. The result
  /// cannot be cancelled, so that the call's memory is counted until its work has ended.
  public static CompletableFuture<Bytes> translate(Supplier<CompletableFuture<Bytes>> call) {
    return translated(
        start(call),
        new CompletableFuture<>() {
          @Override
          public boolean cancel(boolean mayInterrupt) {
            return false;
          }
        });
  }

  /// Like [#translate], for the result of a blocking query. Cancelling the answer ends the wait.
  public static <T> CompletableFuture<Bytes> translateCancellable(
      CompletableFuture<T> wait, Function<T, Bytes> encode) {
    CompletableFuture<Bytes> result =
        translated(wait.thenApplyAsync(encode, CallWorkers::execute), new CompletableFuture<>());
    var _ = result.whenComplete((_, _) -> wait.cancel(false));
    return result;
  }

  private static CompletableFuture<Bytes> start(Supplier<CompletableFuture<Bytes>> call) {
    try {
      return call.get();
    } catch (ApiException e) {
      throw toRpcException(e);
    }
  }

  private static CompletableFuture<Bytes> translated(
      CompletableFuture<Bytes> answer, CompletableFuture<Bytes> result) {
    var _ =
        answer.whenComplete((bytes, failure) -> {
          if (failure == null) {
            result.complete(bytes);
          } else {
            result.completeExceptionally(toRpcException(failure));
          }
        });
    return result;
  }

  private static RpcException toRpcException(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    if (cause instanceof RpcException known) {
      return known;
    }
    ErrorKind kind = cause instanceof ApiException api ? api.kind() : ErrorKind.INTERNAL;
    Reason reason =
        switch (kind) {
          case NO_LEADER -> Reason.NO_LEADER;
          case UNKNOWN_OUTCOME -> Reason.LOST;
          default -> Reason.REFUSED;
        };
    return new RpcException(reason, String.valueOf(cause.getMessage()), cause);
  }
}
