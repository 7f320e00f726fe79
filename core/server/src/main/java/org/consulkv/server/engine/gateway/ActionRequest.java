package org.consulkv.server.engine.gateway;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.overload.AdmissionQueue.Ending;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.RequestTrace.Phase;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.error.OverloadException;
import org.consulkv.server.engine.gateway.Routed.Answered;
import org.consulkv.server.engine.load.CallerLoad;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.log.ReplayedException;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.OvertakenWrites;
import org.consulkv.server.engine.operation.RetryableAction;
import org.consulkv.server.engine.operation.WriteSubject;
import org.consulkv.state.Outcome;
import org.consulkv.state.Reservation;
import org.jspecify.annotations.Nullable;

/// The last stage of an [Action].
///
/// Threading: as its [Envelope]; the outcome arrives on any thread.
final class ActionRequest<R extends @Nullable Object> extends Request {
  final CompletableFuture<Routed<R>> result = new CompletableFuture<>();
  private final Action<R> action;

  /// It waits once, so that later writes cannot starve it.
  private boolean hasAwaitedEarlier;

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
    requireRoom(context);
    List<WriteSubject> subjects = action.subjects();
    if (!subjects.isEmpty() && envelope.priority() != Priority.ADMITTED) {
      CompletableFuture<?> earlier = takePlace(context, subjects);
      if (!earlier.isDone() && !hasAwaitedEarlier) {
        hasAwaitedEarlier = true;
        overtaken().waiting(context.caller().accessor(), subjects, sentNanos(), result);
        pass(history, context.caller().id()).repeatAfter(earlier);
        return;
      }
    }
    if (action.hasEffect()) {
      envelope.ticket().markEffect();
    }
    CompletableFuture<R> outcome =
        leavesExecutor && !action.isEssential(context)
            ? CompletableFuture.completedFuture(context)
                .thenComposeAsync(
                    it -> envelope.trace().call(() -> action.run(it)), context.mayBlock())
            : envelope.trace().call(() -> runNow(context, history));
    countPriorityWrite(context, outcome);
    if (!subjects.isEmpty()) {
      overtaken().running(context.caller().accessor(), subjects, sentNanos(), outcome);
    }
    // Only these wait for nothing but the log. Others may wait for an identity provider, an upload
    // or another datacenter, and would keep their permit from requests that could run.
    boolean keepsPermit = action instanceof RetryableAction<?> && !action.isQuery();
    if (!keepsPermit) {
      end(action.isQuery() ? Ending.SERVED : Ending.UNMEASURED);
    }
    CallerId caller = context.caller().id(); // a long wait must not keep the context's snapshot
    AsyncErrors.whenDone(
        outcome,
        (value, failure) -> {
          if (keepsPermit) {
            envelope.ticket().endWrite(failure == null ? served() : Ending.UNMEASURED);
          }
          counters().addBusySince(startNanos);
          envelope.trace().enter(Phase.EXECUTION);
          if (failure == null) {
            Freshness freshness = Objects.requireNonNullElse(history.barrier(), Freshness.CURRENT);
            result.complete(new Answered<>(value, freshness));
          } else {
            failed(pass(history, caller), AsyncErrors.cause(failure));
          }
        });
  }

  /// Asking whether a client has left takes a system call, here on the thread that applies all
  /// commands. So a write that was answered promptly does not ask.
  private Ending served() {
    long nowNanos = gateway.engine().clock().nanos();
    boolean hasGone =
        nowNanos - envelope.ticket().sentAt(nowNanos) >= OvertakenWrites.MIN_AGE_NANOS
            && envelope.deadline().isOver(nowNanos);
    return hasGone ? Ending.TOO_LATE : Ending.SERVED;
  }

  /// Refuses a write that was overtaken, and otherwise returns the end of those before it.
  private CompletableFuture<?> takePlace(Context context, List<WriteSubject> subjects) {
    String accessor = context.caller().accessor();
    long sentNanos = sentNanos();
    long nowNanos = gateway.engine().clock().nanos();
    overtaken().admit(accessor, subjects, sentNanos, nowNanos);
    return overtaken().earlierThan(accessor, subjects, sentNanos, nowNanos);
  }

  /// The same in each pass.
  private long sentNanos() {
    return envelope.ticket().sentAt(gateway.engine().clock().nanos()) - action.age().toNanos();
  }

  private OvertakenWrites overtaken() {
    return gateway.engine().overtaken();
  }

  /// Whether the action adds a command to the log without ever having had a permit.
  private boolean isPriorityWrite() {
    return action.isOneWrite()
        && envelope.priority() != Priority.ADMITTED
        && !envelope.ticket().isAdmitted();
  }

  private void requireRoom(Context context) {
    if (isPriorityWrite()) {
      Account pending = gateway.admission().priorityWrites();
      CallerId caller = context.caller().id();
      if (!pending.tryReserve(caller, 1)) {
        throw OverloadException.REFUSAL.of(pending.usedBytes(caller) > 1);
      }
      pending.release(caller, 1); // the action may still throw
    }
  }

  private void countPriorityWrite(Context context, CompletableFuture<R> outcome) {
    if (isPriorityWrite()) {
      Account pending = gateway.admission().priorityWrites();
      CallerId caller = context.caller().id();
      pending.add(caller, 1);
      AsyncErrors.whenDone(outcome, (_, _) -> pending.release(caller, 1));
    }
  }

  /// Completes with the result that an earlier attempt has had, or fails with its error as a
  /// [ReplayedException].
  ///
  /// @throws ApiException if there is none for this action and caller
  void replay(WriteAttempt attempt, Context context) {
    Outcome outcome = gateway.engine().attempts().outcome(attempt, context.caller().accessor());
    if (!(action instanceof RetryableAction<R> retryable)) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "the inquiry is about another request");
    }
    try {
      result.complete(new Answered<>(retryable.resultOf(outcome, context), Freshness.CURRENT));
    } catch (ApiException error) {
      result.completeExceptionally(new ReplayedException(error));
    }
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

  /// An action that has started may have had effects, so only two failures allow another try.
  private void failed(Pass pass, Throwable cause) {
    if ((action.isQuery() && ReservationWait.causeOf(cause) != null)
        || (envelope.isForwardable() && LogErrors.isNoLeader(cause))) {
      pass.failLater(cause);
      return;
    }
    if (CallerLoad.isRefusal(cause)) {
      counters().countRefusal();
    }
    fail(cause);
  }

  @Override
  public void redirected(Redirect redirect) {
    result.complete(new Routed.Redirected<>(redirect));
  }

  @Override
  public void fail(Throwable failure) {
    result.completeExceptionally(failure);
  }
}
