package org.consulkv.server.engine.gateway;

import static org.consulkv.server.engine.gateway.History.Event.TOKEN_REFRESHED;
import static org.consulkv.server.engine.gateway.History.Event.WAITED;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.overload.AdmissionQueue;
import org.consulkv.limits.overload.AdmissionQueue.Ending;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.LogException;
import org.consulkv.ports.RequestTrace.Phase;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.error.OverloadException;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.state.Reservation;

/// A pass through the [Gateway] that has ended without a result. A request that is answered at once
/// creates no such object.
///
/// Some failures only mean that this server is behind: it has not applied a new token yet, or a
/// large command still holds the keys. The client should not see those, so the request waits here
/// and makes another pass. All others go to the front end, as a [Redirect] if another agent may do
/// better. The gateway itself never sends a request, and never waits for another leader.
///
/// **A request has one pass at a time.** Each method starts the next one or fails the request, and
/// the stage that calls it returns without doing more. After a wait, the request continues on the
/// executor of its [Envelope], not on the thread of the log that ended the wait.
///
/// **No write is repeated after it may have had an effect.** The stages before the operation change
/// no replicated state, and an action must throw only before its first change. Once an action has
/// returned its future, only a query is repeated, if it has read keys that a large command has
/// reserved.
///
/// **Passes are limited.** The two remedies for a denial, the read barrier and a refresh of the
/// token, are recorded in the [History] and skipped if it has them, so the denial after them is
/// final. Each wait for a reservation has the timeout of [ReservationWait]; the number of these
/// waits has no limit.
///
/// Threading: immutable; the admission is used by one pass at a time.
///
/// @param caller as far as the pass has identified it
record Pass(
    Gateway gateway, Envelope envelope, Admission admission, History history, CallerId caller) {
  /// Decides what follows an error of a stage. Nothing has been changed yet, so the request may be
  /// repeated. The first remedy that applies is used:
  ///
  /// 1. A denied query of an agent passes the barrier, if it would have had to anyway. This server
  ///    may not have applied the token or its policy yet.
  /// 2. For a client's request, the token is refreshed once: after a denial, or if a degraded
  ///    server must ask others about it.
  /// 3. The remedy of [#waitOrFail].
  void recover(RuntimeException failure) {
    boolean isDenial = failure instanceof ApiException error && error.kind() == ErrorKind.FORBIDDEN;
    if (isDenial
        && !envelope.isForwardable()
        && history.barrier() == null
        && admission instanceof Request query
        && query.operation().isQuery()
        && query.options.consistency() != Consistency.STALE) {
      envelope.audit().retried();
      repeatAfterBarrier(query.options);
      return;
    }
    boolean needsToken = isDenial || gateway.routing.lacksOnlyToken(admission.placement(), failure);
    boolean mayRefresh = needsToken && envelope.isForwardable() && !history.has(TOKEN_REFRESHED);
    String secret = envelope.credentials().secret();
    var refresh = mayRefresh ? gateway.tokens.refresh(secret).orElse(null) : null;
    if (refresh == null) {
      waitOrFail(failure);
    } else {
      envelope.audit().retried();
      // If the refresh fails, the next pass reports the error of the request itself. But a denial
      // by an old state would look like a revocation to a reader that asked for a current one.
      boolean needsRefresh = isDenial && admission.isLinearizableRead();
      with(history.with(TOKEN_REFRESHED))
          .repeatAfter(needsRefresh ? refresh : refresh.exceptionally(_ -> null));
    }
  }

  /// Repeats the request after the reservation that blocked it has ended. Reports any other failure
  /// to the front end.
  void waitOrFail(RuntimeException failure) {
    envelope.ticket().end(Ending.UNMEASURED, envelope.executor());
    Reservation reservation = envelope.isInquiry() ? null : ReservationWait.causeOf(failure);
    if (reservation != null) {
      repeatAfter(ReservationWait.start(reservation, gateway.engine().timers()));
      return;
    }
    Redirect redirect = gateway.routing.afterFailure(this, failure);
    if (redirect != null) {
      Gateway.redirect(envelope, admission, redirect);
      return;
    }
    envelope.trace().enter(Phase.EXECUTION);
    if (PermissionDeniedException.isDenial(failure)
        && !(failure instanceof PermissionDeniedException)) {
      envelope.audit().denied(); // the Caller has reported a missing permission
    }
    if (gateway.meter != null) {
      envelope.records().charge().failed(gateway.meter, caller, failure);
    }
    admission.fail(gateway.routing.unlessUnconfirmed(admission.placement(), failure));
  }

  /// As [#waitOrFail], for a failure on another thread.
  void failLater(Throwable failure) {
    envelope.execute(() -> waitOrFail(unwrap(failure)));
  }

  private void repeatAfterBarrier(QueryOptions options) {
    repeatAfterBarrier(gateway.barrier(envelope, caller, options));
  }

  void repeatAfterBarrier(CompletableFuture<Freshness> barrier) {
    Invariant.check(history.barrier() == null, "a request passes the read barrier twice");
    if (barrier.state() == Future.State.SUCCESS) {
      with(history.withBarrier(barrier.resultNow())).repeat();
    } else {
      after(
          barrier,
          Phase.READ_BARRIER,
          () -> with(history.with(WAITED).withBarrier(barrier.resultNow())).repeat());
    }
  }

  void repeatAfter(CompletableFuture<?> wait) {
    after(wait, Phase.QUEUE, with(history.with(WAITED))::repeat);
  }

  /// Repeats the request with a permit, or fails it with an [OverloadException].
  void repeatAfterTurn(AdmissionQueue queue) {
    Clock clock = gateway.engine().clock();
    BooleanSupplier isAbandoned = () -> envelope.deadline().isOver(clock.nanos());
    repeatAfter(envelope.ticket().await(queue, caller, admission.bodyBytes(), isAbandoned));
  }

  void repeat() {
    gateway.start(envelope, admission, history);
  }

  /// Continues on the executor of the request when a wait has succeeded.
  void after(CompletableFuture<?> wait, Phase phase, Runnable next) {
    envelope.trace().enter(phase);
    AsyncErrors.whenDone(
        wait,
        (_, failure) -> {
          envelope.trace().enter(Phase.EXECUTION);
          envelope.execute(failure == null ? next : () -> waitOrFail(unwrap(failure)));
        });
  }

  static RuntimeException unwrap(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    return cause instanceof RuntimeException known && !(cause instanceof LogException)
        ? known
        : LogErrors.translate(cause);
  }

  private Pass with(History next) {
    return new Pass(gateway, envelope, admission, next, caller);
  }
}
