package org.consulkv.server.engine.gateway;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.RequestTrace.Phase;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.load.CallerLoad;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.RetryableAction;
import org.consulkv.state.Outcome;
import org.consulkv.state.Reservation;
import org.jspecify.annotations.Nullable;

/// The last stage of an [Action].
///
/// Threading: as its [Envelope]; the outcome arrives on any thread.
final class ActionRequest<R extends @Nullable Object> extends Request {
  final CompletableFuture<R> result = new CompletableFuture<>();
  private final Action<R> action;

  ActionRequest(Gateway gateway, Envelope envelope, Action<R> action, QueryOptions options) {
    super(gateway, envelope, options);
    this.action = action;
  }

  @Override
  Operation operation() {
    return action;
  }

  @Override
  void execute(Context context, History history) {
    long startNanos = counters().nowNanos();
    // The executor may be the event loop of a server's connection, where the parsing of a large
    // policy would delay heartbeats.
    boolean leavesExecutor =
        history.has(History.Event.WAITED) && history.barrier() != null && !action.isQuery();
    CompletableFuture<R> outcome =
        leavesExecutor && !action.isEssential(context)
            ? CompletableFuture.completedFuture(context)
                .thenComposeAsync(
                    it -> envelope.trace.call(() -> action.run(it)), context.mayBlock())
            : envelope.trace.call(() -> runNow(context, history));
    AsyncErrors.whenDone(outcome, (value, failure) -> finish(value, failure, history, startNanos));
  }

  /// Completes with the result that the recorded outcome has had.
  ///
  /// @throws ApiException if there is none for this action and caller
  void replay(AttemptReceipt receipt, Context context) {
    Outcome outcome;
    try {
      outcome =
          gateway
              .engine()
              .attempts()
              .outcome(Objects.requireNonNull(receipt.found), context.caller().accessor());
    } catch (ApiException unknown) {
      receipt.isWithheld = true;
      throw unknown;
    }
    if (!(action instanceof RetryableAction<R> retryable)) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "the inquiry is about another request");
    }
    receipt.isReplayed = true;
    var _ = result.completeAsync(() -> retryable.resultOf(outcome, context), Runnable::run);
  }

  private CompletableFuture<R> runNow(Context context, History history) {
    try {
      return action.run(context);
    } catch (Reservation.Conflict conflict) {
      if (needsResultOf(conflict.reservation(), history)) {
        throw conflict;
      }
      return action.run(gateway.engine().beforeReservation(context));
    }
  }

  /// An action that has started may have had effects, so only two failures allow another attempt.
  private void finish(R value, @Nullable Throwable failure, History history, long startNanos) {
    counters().addBusySince(startNanos);
    envelope.trace.enter(Phase.EXECUTION);
    if (failure == null) {
      result.complete(value);
    } else if (action.isQuery() && ReservationWait.causeOf(failure) != null) {
      attempt(history).rerouteLater(failure);
    } else if (envelope.forward != null && LogErrors.isNoLeader(failure)) {
      // Without the barrier, because the next leader may have a newer state.
      attempt(history.withBarrier(null)).rerouteLater(failure);
    } else {
      Throwable cause = AsyncErrors.cause(failure);
      if (CallerLoad.isRefusal(cause)) {
        counters().countRefusal();
      }
      fail(cause);
    }
  }

  @Override
  public void fail(Throwable failure) {
    result.completeExceptionally(failure);
  }
}
