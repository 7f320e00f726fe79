package org.consulkv.routing.router;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RunningCall;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// Converts the errors of a server to those of calls between agents.
public final class RpcErrors {
  private RpcErrors() {}

  /// Runs a handler. Its failures show the caller whether another server may be tried. The call
  /// counts as running until its work has ended, even if it is cancelled.
  public static RunningCall translate(Supplier<CompletableFuture<Bytes>> call) {
    try {
      return translated(call.get(), new RunningCall());
    } catch (ApiException e) {
      throw toRpcException(e);
    }
  }

  /// Whether an operation has failed because the servers know no datacenter of that name.
  public static boolean isUnknownDatacenter(Throwable failure) {
    return AsyncErrors.cause(failure) instanceof OutageException.UnknownDatacenter;
  }

  /// Whether a request of a `RetryLoop` has failed because no server could answer, and not because
  /// one has refused it.
  public static boolean isOutage(Throwable failure) {
    return AsyncErrors.cause(failure) instanceof OutageException;
  }

  /// Any failure of a call that the transport has not classified counts as a lost answer.
  public static RpcException ofCall(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    return cause instanceof RpcException known
        ? known
        : new RpcException(Reason.LOST, "the call failed: " + cause, cause);
  }

  /// Completes `result` with the answer, or with its failure as [#translate] reports it.
  public static RunningCall translated(CompletableFuture<Bytes> answer, RunningCall result) {
    AsyncErrors.whenDone(
        answer,
        (bytes, failure) -> {
          if (failure == null) {
            result.complete(bytes);
          } else {
            result.completeExceptionally(toRpcException(failure));
          }
        });
    return result;
  }

  public static RpcException toRpcException(Throwable failure) {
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
