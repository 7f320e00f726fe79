package org.consulkv.server.engine.gateway;

import static org.consulkv.server.engine.gateway.History.Event.READ_HERE;
import static org.consulkv.server.engine.gateway.History.Event.RETURNED;
import static org.consulkv.server.engine.gateway.History.Event.TOKEN_REFRESHED;
import static org.consulkv.server.engine.gateway.History.Event.WAITED;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.LogException;
import org.consulkv.ports.RequestTrace.Phase;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.gateway.Routing.Destination;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.state.Reservation;

/// A pass through the [Gateway] that has ended without a result. It decides what happens next. A
/// request that is answered at once creates no such object.
///
/// Many failures only mean that this server is the wrong one, or is behind: it has lost the
/// leadership, or has not applied a new token yet. The client should not see those. But a retry
/// must not run a write twice, and must not turn a real denial into an endless loop.
///
/// **Transitions.** An attempt is followed by one of these:
///
/// - _Forward_ ([#sendTo]): another agent answers. If the [Forward] returns the request, for
///   example because this server has become the leader, it starts again here.
/// - _Repeat_ ([#repeat], [#repeatAfter], [#repeatAfterBarrier]): it starts again at
///   [Gateway#start], at once or after a wait. If the wait fails, [#rerouteOrFail] decides.
/// - _Fail_: the front end gets the error, because [#recover] or [#rerouteOrFail] found no remedy.
///
/// **A request has one attempt at a time.** Each method takes exactly one transition, and the stage
/// that calls it returns without doing more. After a wait, the request continues on the executor of
/// its [Envelope], not on the thread of the log that ended the wait.
///
/// **No write is repeated after it may have had an effect.** The stages before the operation change
/// no replicated state, and an action must throw only before its first change. Once an action has
/// returned its future, [ActionRequest] allows another attempt for two failures only: there was no
/// leader, so the command is not in the log, or a query has read keys that a large command has
/// reserved. An unknown outcome is reported to the front end, which may ask about it with an
/// [AttemptReceipt].
///
/// **Retries are limited.** The two remedies for a denial, the read barrier and a refresh of the
/// token, are recorded in the [History] and skipped if it has them, so the denial after them is
/// final. The [Forward] stops retrying for a leader after `rpc_hold_timeout`. Each wait for a
/// reservation has the timeout of [ReservationWait]; the number of these waits has no limit.
///
/// Threading: immutable; the envelope and the admission are used by one attempt at a time.
record Attempt(Gateway gateway, Envelope envelope, Admission admission, History history) {
  /// Decides what follows an error of a stage. Nothing has been changed yet, so the request may be
  /// repeated. The first remedy that applies is used:
  ///
  /// 1. A denied query of an agent passes the barrier, if it would have had to anyway. This server
  ///    may not have applied the token or its policy yet.
  /// 2. For a client's request, the token is refreshed once: after a denial, or if a degraded
  ///    server must ask others about it.
  /// 3. The remedies of [#rerouteOrFail].
  void recover(RuntimeException failure) {
    boolean isDenial = failure instanceof ApiException error && error.kind() == ErrorKind.FORBIDDEN;
    if (isDenial
        && envelope.forward == null
        && history.barrier() == null
        && admission instanceof Request query
        && query.operation().isQuery()
        && query.options.consistency() != Consistency.STALE) {
      envelope.audit.retried();
      repeatAfterBarrier(gateway.barrier(envelope, query.options));
      return;
    }
    boolean needsToken = isDenial || gateway.routing.lacksOnlyToken(admission.placement(), failure);
    boolean mayRefresh = needsToken && envelope.forward != null && !history.has(TOKEN_REFRESHED);
    var refresh = mayRefresh ? gateway.tokens.refresh(envelope.secret).orElse(null) : null;
    if (refresh == null) {
      rerouteOrFail(failure);
    } else {
      envelope.audit.retried();
      // If the refresh fails, the next attempt reports the error of the request itself. But a
      // denial by an old state would look like a revocation to a reader that asked for a current
      // one.
      boolean needsRefresh = isDenial && admission.isLinearizableRead();
      with(history.with(TOKEN_REFRESHED))
          .repeatAfter(needsRefresh ? refresh : refresh.exceptionally(_ -> null));
    }
  }

  /// Repeats the request after the reservation that blocked it has ended, or sends it to the leader
  /// if this server lacks a leader or a usable state. Reports any other failure to the front end.
  void rerouteOrFail(RuntimeException failure) {
    if (envelope.receipt != null && envelope.receipt.attempt().isInquiry()) {
      fail(failure); // its agent decides whom to ask next
      return;
    }
    Reservation reservation = ReservationWait.causeOf(failure);
    Destination next = gateway.routing.afterFailure(this, failure);
    envelope.trace.enter(next == Destination.HERE ? Phase.EXECUTION : Phase.FORWARDING);
    if (reservation != null) {
      repeatAfter(ReservationWait.start(reservation, gateway.engine().timers()));
    } else if (next == Destination.LEADER_FOR_READ) {
      sendTo(next);
    } else if (next == Destination.HERE || !forward().retry(this::comeBack)) {
      fail(failure);
    }
  }

  private void fail(RuntimeException failure) {
    if (envelope.receipt != null) {
      envelope.receipt.isReplayed = false; // an earlier operation of the request may have set it
    }
    if (PermissionDeniedException.isDenial(failure)
        && !(failure instanceof PermissionDeniedException)) {
      envelope.audit.denied(); // the Caller has reported a missing permission
    }
    if (gateway.meter != null) {
      gateway.meter.failed(envelope, failure);
    }
    admission.fail(gateway.routing.unlessUnconfirmed(admission.placement(), failure));
  }

  void sendTo(Destination to) {
    envelope.trace.enter(Phase.FORWARDING);
    boolean isForLeader = to == Destination.LEADER || to == Destination.LEADER_FOR_READ;
    if (isForLeader && gateway.routing.isIsolated() && forward().toOtherServer(this::repeat)) {
      return;
    }
    switch (to) {
      case SERVER -> forward().toServer();
      case DATACENTER -> forward().toDatacenter(envelope.datacenter);
      case PRIMARY -> forward().toPrimary(gateway.routing.primary());
      case LEADER -> forward().toLeader(this::comeBack);
      case LEADER_IF_REACHABLE -> forward().readFromLeader(false, this::comeBack);
      case SERVER_IF_REACHABLE -> {
        if (!forward().toOtherServer(this::comeBack)) {
          comeBack();
        }
      }
      case LEADER_FOR_READ -> forward().readFromLeader(true, this::comeBack);
      case HERE, NEXT_LEADER -> throw new IllegalArgumentException("cannot send to " + to);
    }
  }

  /// Restarts a request that the [Forward] has returned, and records that it now runs on this
  /// server. Otherwise the routing would send it to the leader again.
  private void comeBack() {
    with(history.with(RETURNED).with(READ_HERE)).repeat();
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

  void repeat() {
    gateway.start(envelope, admission, history);
  }

  /// Continues on the executor of the request when a wait has succeeded.
  void after(CompletableFuture<?> wait, Phase phase, Runnable next) {
    envelope.trace.enter(phase);
    AsyncErrors.whenDone(
        wait,
        (_, failure) -> {
          envelope.trace.enter(Phase.EXECUTION);
          envelope.execute(failure == null ? next : () -> rerouteOrFail(unwrap(failure)));
        });
  }

  /// As [#rerouteOrFail], for a failure on another thread.
  void rerouteLater(Throwable failure) {
    envelope.execute(() -> rerouteOrFail(unwrap(failure)));
  }

  static RuntimeException unwrap(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    return cause instanceof RuntimeException known && !(cause instanceof LogException)
        ? known
        : LogErrors.translate(cause);
  }

  private Attempt with(History next) {
    return new Attempt(gateway, envelope, admission, next);
  }

  private Forward forward() {
    return Objects.requireNonNull(envelope.forward);
  }
}
