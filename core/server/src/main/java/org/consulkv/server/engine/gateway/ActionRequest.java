package org.consulkv.server.engine.gateway;

import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.load.CallerLoad;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.state.Reservation;
import org.jspecify.annotations.Nullable;

/// The last stage of an [Action].
///
/// Threading: as its [Envelope]; the outcome arrives on any thread.
final class ActionRequest<R extends @Nullable Object> extends Request.Translated
    implements BiConsumer<R, @Nullable Throwable> {
  final CompletableFuture<R> result = new CompletableFuture<>();
  private final Gateway gateway;
  private final Action<R> action;
  private long startNanos;

  ActionRequest(Gateway gateway, Envelope envelope, Action<R> action, QueryOptions options) {
    super(envelope, action, options);
    this.gateway = gateway;
    this.action = action;
  }

  @Override
  void run(Context context) {
    startNanos = counters().nowNanos();
    // The executor may be the event loop of a server's connection, where the parsing of a large
    // policy would delay heartbeats.
    CompletableFuture<R> outcome =
        hasWaited && !action.isQuery() && freshness != null && !action.isEssential(context)
            ? CompletableFuture.completedFuture(context)
                .thenComposeAsync(action::run, Thread::startVirtualThread)
            : runNow(context);
    var _ = outcome.whenComplete(this);
  }

  private CompletableFuture<R> runNow(Context context) {
    try {
      return action.run(context);
    } catch (Reservation.Conflict conflict) {
      if (needsResultOf(conflict.reservation())) {
        throw conflict;
      }
      return action.run(gateway.engine().beforeReservation(context));
    }
  }

  @Override
  public void accept(R value, @Nullable Throwable failure) {
    counters().addBusySince(startNanos);
    if (failure == null) {
      result.complete(value);
    } else if (action.isQuery() && ReservationWait.causeOf(failure) != null) {
      gateway.resume(this, failure);
    } else if (forward() != null && LogErrors.isNoLeader(failure)) {
      freshness = null; // the next leader may have a newer state
      gateway.resume(this, failure);
    } else {
      Throwable cause = AsyncErrors.cause(failure);
      if (CallerLoad.isRefusal(cause)) {
        counters().countRefusal();
      }
      result.completeExceptionally(cause);
    }
  }

  @Override
  void fail(RuntimeException failure) {
    result.completeExceptionally(failure);
  }
}
