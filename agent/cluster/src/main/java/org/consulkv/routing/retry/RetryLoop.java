package org.consulkv.routing.retry;

import static java.util.Objects.requireNonNull;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.overload.AdmissionQueue;
import org.consulkv.limits.overload.AdmissionQueue.Ending;
import org.consulkv.limits.overload.AdmissionQueue.Permit;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.routing.retry.RetryPolicy.Decision;
import org.consulkv.routing.retry.RetryPolicy.Failure;
import org.consulkv.routing.retry.RetryPolicy.Kind;
import org.consulkv.routing.retry.RetryPolicy.Situation;
import org.consulkv.routing.retry.Routable.Role;
import org.consulkv.routing.router.ForwardingQueues;
import org.consulkv.routing.router.OutageException;
import org.consulkv.routing.router.Receivers;
import org.consulkv.routing.router.RoutedCall;
import org.consulkv.routing.router.RoutedCall.Answer;
import org.consulkv.routing.router.RoutedCall.Hop;
import org.consulkv.routing.router.RoutedCall.Trait;
import org.consulkv.routing.router.Router;
import org.consulkv.routing.router.RpcErrors;
import org.consulkv.routing.router.ServerSearch;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.gateway.Deadline;
import org.consulkv.server.engine.gateway.Destination;
import org.consulkv.server.engine.gateway.Redirect;
import org.consulkv.server.engine.gateway.Redirect.Motive;
import org.consulkv.server.engine.log.AttemptRefusedException;
import org.consulkv.server.engine.log.NoOutcomeException;
import org.consulkv.server.engine.log.ReplayedException;
import org.consulkv.server.engine.log.TermPosition;
import org.consulkv.server.engine.log.WriteAttempt;
import org.jspecify.annotations.Nullable;

/// Takes one request to an agent that can answer it. A _try_ is a pass through this agent's
/// gateway, or one call to another agent. After each try that fails, the loop asks the
/// [RetryPolicy], and does what that says.
///
/// A front end starts the first try itself, and needs a loop only when that has [#failed] or was
/// [#redirected].
///
/// **Invariants.**
///
/// - A request has one try or pause at a time.
/// - It ends once: with an answer, [Routable#fail], [Routable#returnToSender] or [#cancel].
/// - Once a write is [Lost], its client hears of no other error, because every other one would
///   suggest that nothing was changed. Only the answer to an inquiry lifts that.
///
/// Threading: one step at a time, on the threads of the front end, the network and timers.
/// [#interrupt], [#cancel] and [#abandon] are thread-safe.
public final class RetryLoop {
  /// After an election, one refusal is normal. Many mean that the servers disagree about the term.
  private static final int IMMEDIATE_ATTEMPTS = 2;

  /// A server that was frozen for all of `rpc_hold_timeout` needs this time to catch up.
  private static final Duration MIN_INQUIRY = Duration.ofSeconds(2);

  /// Enough for a new leader to apply the first entry of its term.
  private static final Duration LAST_INQUIRIES = Duration.ofSeconds(1);

  private final Router router;
  private final Routable request;
  private final Hold hold;
  private final CurrentStep step = new CurrentStep();

  private Place place = Local.HERE;
  private Effect effect = Known.NONE;

  /// Null unless the next try is an attempt of a retryable write, or an inquiry.
  private @Nullable WriteAttempt attempt;

  private int refusals;
  private boolean wasSent;

  /// Where the tries run. A redirect begins a [Leg], and [#runHere] ends it.
  private sealed interface Place {}

  private enum Local implements Place {
    HERE
  }

  private record Leg(Redirect redirect, RoutedCall call, Receivers receivers) implements Place {
    Destination destination() {
      return redirect.destination();
    }
  }

  /// What the tries so far may have changed without the client's knowledge.
  private sealed interface Effect {}

  private enum Known implements Effect {
    NONE
  }

  private record Lost(Throwable error) implements Effect {}

  /// @param attempt that of the first try; null unless it is a retryable write
  public RetryLoop(Router router, Routable request, @Nullable WriteAttempt attempt) {
    this.router = router;
    this.request = request;
    this.attempt = attempt;
    hold = new Hold(router, request);
  }

  /// Continues after a try on this agent.
  public void failed(Throwable problem) {
    Throwable cause = AsyncErrors.cause(problem);
    if (cause instanceof ReplayedException) {
      effect = Known.NONE;
      fail(cause);
    } else {
      decide(failureHere(cause), cause);
    }
  }

  /// Ends the present or the next call or pause, and fails the request.
  public void interrupt(Throwable reason) {
    step.interrupt(reason);
  }

  /// As [#interrupt], for a caller that has left. It gets no error.
  public void cancel() {
    step.cancel();
  }

  /// Reports to the receivers of the present call and of all later ones that the client has left.
  /// The request continues.
  public void abandon() {
    step.abandon();
  }

  /// Continues a leg on which nothing has failed. The policy treats that like a wrong receiver.
  private void seekReceiver(@Nullable Permit permit) {
    decide(Failure.NOT_HERE, null, permit);
  }

  private void decide(Failure failure, Throwable cause) {
    decide(failure, cause, null);
  }

  /// @param cause null only for [#seekReceiver]
  /// @param permit for the first call, which takes it over
  private void decide(Failure failure, @Nullable Throwable cause, @Nullable Permit permit) {
    Kind kind = kind();
    if (failure == Failure.LOST && effect == Known.NONE && !callHas(Trait.QUERY)) {
      effect = new Lost(requireNonNull(cause));
    }
    InetSocketAddress next = null;
    boolean hasNext;
    if (cause instanceof AttemptRefusedException) {
      effect = Known.NONE;
      hasNext = ++refusals <= IMMEDIATE_ATTEMPTS;
    } else {
      next = nextReceiver(failure, kind);
      hasNext = next != null;
    }
    Runnable fallback = hasNext ? null : fallback();
    if (failure != Failure.ERROR) { // a malformed request may be unable to say how long it waits
      hold.start();
    }
    long nowNanos = router.nanos();
    boolean hasTimeLeft = failure != Failure.ERROR && hold.hasTimeLeft(nowNanos);
    var now = new Situation(kind, isFirst(), hasNext, fallback != null, hasTimeLeft);

    Decision decision = RetryPolicy.after(failure, now);
    if (permit != null && decision != Decision.TRY_NEXT) {
      permit.release(Ending.UNMEASURED); // a request that waits for a leader is no load
    }
    switch (decision) {
      case TRY_NEXT -> {
        if (cause instanceof AttemptRefusedException refusal) {
          attempt = router.attempts().after(refusal);
          startOver();
        } else {
          send((Leg) place, requireNonNull(next), permit);
        }
      }
      case FALL_BACK -> requireNonNull(fallback).run();
      case WAIT -> {
        if (cause instanceof AttemptRefusedException refusal) {
          attempt = router.attempts().after(refusal);
          pause(nowNanos, this::startOver);
        } else {
          pause(nowNanos, this::nextRound);
        }
      }
      case ASK -> {
        attempt = requireNonNull(attempt).inquiry();
        if (refusals == 0) {
          hold.extendTo(MIN_INQUIRY, nowNanos);
        }
        startOver();
      }
      case RETURN -> {
        hold.leave();
        request.returnToSender(lostOr(forSender(failure, cause)));
      }
      case FAIL -> fail(forClient(failure, cause));
    }
  }

  /// Continues after a try on this agent that has named another one.
  public void redirected(Redirect redirect) {
    Destination destination = redirect.destination();
    if (attempt != null && destination instanceof Destination.Datacenter) {
      decide(Failure.REFUSED_ATTEMPT, new AttemptRefusedException(TermPosition.NONE));
      return;
    }
    Leg way;
    try {
      RoutedCall call = request.callTo(destination);
      way = new Leg(redirect, call, receivers(destination, call));
      if (!wasSent && !(destination instanceof Destination.Leader)) {
        router.rateLimiter().admit();
      }
    } catch (RuntimeException refused) {
      place = Local.HERE;
      fail(refused);
      return;
    }
    place = way;
    seekReceiverInTurn(way);
  }

  /// Only the first call of a request needs a permit, so that no later one is refused here. The
  /// receiver is chosen after the wait, in which the leader may have changed.
  private void seekReceiverInTurn(Leg way) {
    AdmissionQueue queue =
        wasSent || kind() == Kind.INQUIRY || !request.isOrdinary()
            ? null
            : router.forwarding().queueFor(way.destination(), way.call());
    if (queue == null) {
      seekReceiver(null);
      return;
    }
    CallerId caller = request.caller();
    Permit permit = queue.tryAcquire(caller);
    if (permit != null) {
      seekReceiver(permit);
      return;
    }
    Deadline deadline = request.deadline();
    long bytes = request.bodyBytes();
    AsyncErrors.whenDone(
        queue.acquire(caller, bytes, () -> step.isCancelled() || deadline.isOver(router.nanos())),
        (granted, refusal) -> {
          if (refusal == null) {
            seekReceiver(granted);
          } else {
            fail(AsyncErrors.cause(refusal));
          }
        });
  }

  private Receivers receivers(Destination destination, RoutedCall call) {
    return switch (destination) {
      case Destination.Datacenter(String name) -> new ServerSearch(router, name, call);
      case Destination.AnyServer() when request.role() == Role.FIRST ->
          new ServerSearch(router, router.datacenter(), call);
      case Destination.Leader() when request.role() != Role.LAST ->
          new Receivers.Leader(router.leadership());
      default -> () -> null;
    };
  }

  private void send(Leg way, InetSocketAddress receiver, @Nullable Permit permit) {
    RoutedCall call = way.call();
    Kind kind = kind();
    Invariant.check(
        effect == Known.NONE || kind == Kind.REPEATABLE || kind == Kind.INQUIRY,
        "a write is sent again although it may have had an effect");
    long nowNanos = router.nanos();
    Duration timeout = request.deadline().limit(call.timeout(), nowNanos);
    var hop = new Hop(router.rpc(way.destination()), receiver, timeout, attempt, wasSent, step);
    wasSent = true;
    CompletableFuture<Answer> answer = AsyncErrors.attempt(() -> call.transport().send(hop));
    if (call.has(Trait.QUERY) || call.has(Trait.BLOCKS)) {
      router.endWithLeadership(receiver, call.has(Trait.BLOCKS), answer);
    } else if (kind == Kind.ATTEMPT) {
      router.attempts().endWithTerm(requireNonNull(attempt), answer);
    }
    way.receivers().sent(answer);
    if (permit != null) {
      ForwardingQueues.releaseAfter(answer, permit);
    }
    AsyncErrors.whenDone(
        step.begin(answer),
        (reply, failure) -> {
          step.end();
          if (failure == null) {
            answered(way, reply);
          } else if (step.isCancelled() || step.isInterruptedBy(failure)) {
            stop(failure);
          } else {
            callFailed(way, AsyncErrors.cause(failure), nowNanos);
          }
        });
  }

  private void answered(Leg way, Answer answer) {
    if (kind() != Kind.REPEATABLE && way.destination() instanceof Destination.AnyServer) {
      router.countWrite();
    }
    if (way.receivers().accepts(answer)) {
      deliver(answer);
    } else {
      seekReceiver(null);
    }
  }

  private void deliver(Answer answer) {
    hold.leave();
    if (kind() == Kind.INQUIRY) {
      effect = Known.NONE; // a server answers an inquiry only with the outcome, or with a refusal
    }
    try {
      answer.delivery().run();
    } catch (AttemptRefusedException refusal) {
      decide(Failure.REFUSED_ATTEMPT, refusal);
    } catch (RuntimeException reported) {
      request.fail(lostOr(reported));
    }
  }

  private void callFailed(Leg way, Throwable cause, long sentNanos) {
    if (cause instanceof ApiException error) {
      decide(error.kind() == ErrorKind.UNKNOWN_OUTCOME ? Failure.LOST : Failure.ERROR, error);
      return;
    }
    RpcException failure = RpcErrors.ofCall(cause);
    way.receivers().failed(failure);
    if (way.call().has(Trait.BLOCKS)) {
      hold.excuseWait(router.nanos() - sentNanos, way.call().timeout());
    }
    String text = String.valueOf(failure.getMessage());
    switch (failure.reason()) {
      case UNREACHABLE, NO_LEADER -> decide(Failure.NOT_HERE, failure);
      case LOST -> decide(Failure.LOST, OutageException.lost(text, failure));
      case REFUSED -> {
        if (kind() == Kind.INQUIRY && isFirst()) {
          hold.shortenTo(LAST_INQUIRIES, router.nanos());
          decide(Failure.NOT_HERE, failure);
        } else {
          decide(Failure.ERROR, new ApiException(ErrorKind.REFUSED, text, failure));
        }
      }
    }
  }

  /// A request that runs here waits for a leader.
  private void pause(long nowNanos, Runnable then) {
    Destination awaited = place instanceof Leg leg ? leg.destination() : Destination.LEADER;
    AsyncErrors.whenDone(
        step.begin(hold.pause(awaited, nowNanos)),
        (_, failure) -> {
          step.end();
          if (failure == null) {
            then.run();
          } else {
            stop(failure);
          }
        });
  }

  private void stop(Throwable reason) {
    if (step.isCancelled()) {
      hold.leave();
    } else {
      fail(reason);
    }
  }

  /// Begins another round after a pause. A server that may now answer tries that first.
  private void nextRound() {
    boolean mayAnswer =
        !(place instanceof Leg leg)
            || (leg.destination() instanceof Destination.Leader && router.leads())
            || (leg.destination() instanceof Destination.AnyServer && router.isServer());
    if (mayAnswer) {
      runHere(false);
    } else {
      seekReceiver(null);
    }
  }

  /// Begins the way of a new attempt, or of an inquiry, which a server answers itself.
  private void startOver() {
    if (place instanceof Leg leg && !router.isServer()) {
      place = new Leg(leg.redirect(), leg.call(), receivers(leg.destination(), leg.call()));
      seekReceiver(null);
    } else {
      runHere(false);
    }
  }

  private void runHere(boolean readsHere) {
    hold.leave();
    place = Local.HERE;
    request.runHere(attempt, readsHere);
  }

  private void fail(Throwable failure) {
    hold.leave();
    if (place instanceof Leg leg && !(leg.destination() instanceof Destination.Leader)) {
      router.rateLimiter().countFailure();
    }
    request.fail(lostOr(failure));
  }

  private Throwable lostOr(Throwable failure) {
    return effect instanceof Lost lost ? lost.error() : failure;
  }

  private Failure failureHere(Throwable cause) {
    if (cause instanceof AttemptRefusedException) {
      return Failure.REFUSED_ATTEMPT;
    }
    if (kind() == Kind.INQUIRY) {
      return NoOutcomeException.isFinal(cause) ? Failure.ERROR : Failure.NOT_HERE;
    }
    return switch (LogErrors.translate(cause).kind()) {
      case NO_LEADER -> Failure.WAITED_OUT;
      case UNKNOWN_OUTCOME -> Failure.LOST;
      default -> Failure.ERROR;
    };
  }

  private Kind kind() {
    if (attempt != null) {
      return attempt.isInquiry() ? Kind.INQUIRY : Kind.ATTEMPT;
    }
    return callHas(Trait.QUERY) || callHas(Trait.IDEMPOTENT) ? Kind.REPEATABLE : Kind.WRITE;
  }

  private boolean callHas(Trait trait) {
    return place instanceof Leg leg && leg.call().has(trait);
  }

  private boolean isFirst() {
    return (place instanceof Leg leg && leg.destination() instanceof Destination.Datacenter)
        || request.role() == Role.FIRST;
  }

  /// Asks the receivers only if the answer can matter, because they take that for a try.
  private @Nullable InetSocketAddress nextReceiver(Failure failure, Kind kind) {
    boolean matters =
        failure == Failure.NOT_HERE
            || (failure == Failure.LOST && (kind == Kind.REPEATABLE || kind == Kind.INQUIRY));
    return matters && place instanceof Leg leg && !request.deadline().hasPassed(router.nanos())
        ? leg.receivers().next()
        : null;
  }

  private @Nullable Runnable fallback() {
    if (!(place instanceof Leg leg)) {
      return null;
    }
    Answer stale = leg.receivers().fallback();
    if (stale != null) {
      return () -> deliver(stale);
    }
    return leg.redirect().motive() == Motive.PREFERRED && request.role() != Role.LAST
        ? () -> runHere(true)
        : null;
  }

  private Throwable forClient(Failure failure, @Nullable Throwable cause) {
    if (failure == Failure.REFUSED_ATTEMPT) {
      return OutageException.noLeader();
    }
    return place instanceof Leg leg && failure != Failure.ERROR
        ? leg.redirect().otherwise().orElseGet(leg.receivers()::unanswered)
        : requireNonNull(cause);
  }

  private Throwable forSender(Failure failure, @Nullable Throwable cause) {
    return place == Local.HERE || failure == Failure.REFUSED_ATTEMPT
        ? requireNonNull(cause)
        : new ApiException(ErrorKind.NO_LEADER, "this server is not the leader");
  }
}
