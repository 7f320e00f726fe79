package org.consulkv.routing.router;

import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.jspecify.annotations.Nullable;

/// A call to another agent that is retried while no server can answer, up to `rpc_hold_timeout`.
///
/// Threading: one attempt at a time; attempts run on threads of the network and of timers.
abstract class RetryingCall<T> {
  final Router router;
  final RoutedCall routedCall;
  final CompletableFuture<T> result = new CompletableFuture<>();
  private final Account waitingPlaces;
  private int attempts;
  private long waitedNanos;
  private boolean wasSent;

  /// Whether an attempt may have had an effect.
  private boolean wasLost;

  /// The caller whose waiting place this call holds; null if it has none.
  private @Nullable CallerId waitingAs;

  private volatile @Nullable CompletableFuture<Bytes> call;

  /// @param waitingPlaces limits the calls that wait for the same datacenter
  RetryingCall(Router router, RoutedCall routedCall, Account waitingPlaces) {
    this.waitingPlaces = waitingPlaces;
    this.router = router;
    this.routedCall = routedCall;
  }

  CompletableFuture<T> start() {
    attempt();
    if (!result.isDone()) {
      var _ =
          result.whenComplete((_, _) -> {
            CompletableFuture<Bytes> open = call;
            if (open != null) {
              open.cancel(false);
            }
          });
    }
    return result;
  }

  /// Starts one attempt.
  abstract void attempt();

  /// Schedules the next attempt. Returns false if `rpc_hold_timeout` has passed.
  boolean schedule(Runnable next) {
    return router.retryForServer(attempts++, routedCall.sinceNanos() + waitedNanos, next);
  }

  /// Records the time that a blocking query has waited on a server. It does not count toward
  /// `rpc_hold_timeout`, or the query would fail in every slow election.
  void addWait(long nanos) {
    waitedNanos += nanos;
  }

  /// Returns the request for the attempt that starts.
  private Bytes nextRequest() {
    RoutedCall.Query query = routedCall.query();
    Bytes request = wasSent && query != null ? query.repetition().get() : routedCall.request();
    wasSent = true;
    return request;
  }

  /// Is notified of every failed attempt, before it is decided what follows.
  void noteFailure(RpcException failure) {}

  /// Handles the answer.
  abstract void complete(Bytes answer);

  /// Handles a failure after which the call can be repeated safely.
  abstract void attemptFailed(RpcException failure);

  void send(RpcClient rpc, InetSocketAddress server) {
    Invariant.check(call == null, "two attempts of %s run at once", routedCall.method());
    Invariant.check(
        !wasLost || routedCall.repeatable(),
        "%s is sent again although it may have had an effect",
        routedCall.method());
    CompletableFuture<Bytes> started =
        rpc.call(server, routedCall.method(), nextRequest(), routedCall.maxWait());
    CompletableFuture<Bytes> sent =
        routedCall.query() == null ? started : router.movable(server, routedCall.blocks(), started);
    call = sent;
    if (result.isDone()) {
      sent.cancel(false);
    }
    var _ =
        sent.whenComplete((answer, failure) -> {
          call = null;
          if (result.isDone()) {
            leaveWaitingPlace();
          } else if (failure == null) {
            leaveWaitingPlace();
            handleAnswer(answer);
          } else {
            handleFailure(failure);
          }
        });
  }

  private void handleAnswer(Bytes answer) {
    try {
      complete(answer);
    } catch (RuntimeException malformed) {
      result.completeExceptionally(malformed);
    }
  }

  private void handleFailure(Throwable failure) {
    RpcException rpcFailure = toRpcException(failure);
    wasLost |= rpcFailure.reason() == Reason.LOST;
    noteFailure(rpcFailure);
    switch (rpcFailure.reason()) {
      case REFUSED -> {
        leaveWaitingPlace();
        result.completeExceptionally(
            new ApiException(ErrorKind.REFUSED, text(rpcFailure), rpcFailure));
      }
      case UNREACHABLE, NO_LEADER -> attemptFailed(rpcFailure);
      case LOST -> {
        if (routedCall.repeatable()) {
          attemptFailed(rpcFailure);
        } else {
          fail(
              ErrorKind.UNKNOWN_OUTCOME,
              "rpc error: the response was lost, the change may have been made: "
                  + text(rpcFailure),
              rpcFailure);
        }
      }
    }
  }

  static String text(Throwable rpcFailure) {
    return String.valueOf(rpcFailure.getMessage());
  }

  static RpcException toRpcException(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    return cause instanceof RpcException known
        ? known
        : new RpcException(Reason.LOST, "the call failed: " + cause, cause);
  }

  /// Retries after a pause, or fails if the time is up.
  void retryOrFail(String message, ErrorKind kind, @Nullable Throwable cause) {
    if (waitingAs == null) {
      CallerId caller = routedCall.caller().get();
      if (!waitingPlaces.tryReserve(caller, 1)) {
        fail(ErrorKind.OVERLOADED, "too many requests are held already; try again later", cause);
        return;
      }
      waitingAs = caller;
    }
    boolean scheduled =
        schedule(() -> {
          if (result.isDone()) {
            leaveWaitingPlace();
          } else {
            attempt();
          }
        });
    if (!scheduled) {
      fail(kind, message, cause);
    }
  }

  private void fail(ErrorKind kind, String message, @Nullable Throwable cause) {
    leaveWaitingPlace();
    result.completeExceptionally(new OutageException(kind, message, cause));
  }

  void leaveWaitingPlace() {
    if (waitingAs != null) {
      waitingPlaces.release(waitingAs, 1);
      waitingAs = null;
    }
  }
}
