package org.consulkv.http.route;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.route.Responder.State;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.AuditTrail;
import org.consulkv.routing.retry.RetryLoop;
import org.consulkv.routing.retry.Routable;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.gateway.Admission;
import org.consulkv.server.engine.gateway.Admitted;
import org.consulkv.server.engine.gateway.Charge;
import org.consulkv.server.engine.gateway.Deadline;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Gateway;
import org.consulkv.server.engine.gateway.Priority;
import org.consulkv.server.engine.gateway.Redirect;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.log.ReplayedException;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.operation.WriteSubject;
import org.consulkv.server.engine.permission.Caller;
import org.jspecify.annotations.Nullable;

/// **Takes a request through the [Gateway]**, as often as it needs. Each pass begins with an
/// [Envelope], and ends at the endpoint with an [Admitted], or at the request's [RetryLoop] with a
/// [Redirect] or a failure.
///
/// Threading: the request's event loop.
public final class GatewayPasses implements Admission, Consumer<Caller> {
  /// What the gateway has found out about the caller. A request that was admitted stays so.
  private sealed interface Standing {}

  private record Unknown() implements Standing {}

  /// Its token is resolved, and the route's [RouteGuard] may still deny it.
  private record Identified(Caller caller) implements Standing {}

  /// Admitted to a step for which no token counts.
  private record Anonymous(Admitted proof) implements Standing {}

  /// @param caller as of the last authentication, which may be later than the proof
  private record Authenticated(Admitted proof, Caller caller) implements Standing {}

  private static final Standing UNKNOWN = new Unknown();

  private final ApiRequest request;
  private Standing standing = UNKNOWN;
  private Arrival arrival = Arrival.PROMPT;

  /// Null unless the request has a place in the [WriteOrder].
  private WriteOrder.@Nullable Turn turn;

  /// That of the last pass; null before the first.
  private @Nullable Envelope envelope;

  /// Created when it is needed, which it is not for most requests of a leader.
  private Forwarder.@Nullable Retries retries;

  GatewayPasses(ApiRequest request) {
    this.request = request;
  }

  /// Begins the first pass, which forwards the request or calls its endpoint. A write waits until
  /// those that must precede it are answered.
  public void serve() {
    if (!request.isWrite()) {
      serveNow();
      return;
    }
    // A reset closes the socket as soon as this request has been read.
    Duration waited = isTimed() ? waitBeforeHandler() : Duration.ZERO;
    arrival = arrival.observed(waited, false);
    WriteOrder.Turn own =
        request.api().writeOrder().enter(request, request.startNanos() - waited.toNanos());
    turn = own;
    if (own == null || own.start().state() == Future.State.SUCCESS) {
      serveNow();
      return;
    }
    request.follow(
        own.start(),
        _ -> {
          arrival =
              own.isOvertaken()
                  ? arrival.overtaken(waited)
                  : arrival.afterTurn(request.nanosHere());
          serveNow();
        });
  }

  /// Whether the write must not undo a newer one. Measuring its delay takes a system call.
  private boolean isTimed() {
    Route route = request.route();
    WriteSubjects subjects = route.subjects();
    return route.has(Route.Trait.ORDERED)
        || route.has(Route.Trait.PRESENCE)
        || (subjects != null && subjects.isTimed().test(request));
  }

  private Duration waitBeforeHandler() {
    Duration waited = request.exchange().sinceArrival().minusNanos(request.nanosHere());
    return waited.isNegative() ? Duration.ZERO : waited;
  }

  /// The things that this write changes; empty if its order is not kept.
  public List<WriteSubject> subjects() {
    return turn == null ? List.of() : turn.subjects();
  }

  void endTurn() {
    if (turn != null) {
      turn.end();
    }
  }

  public Arrival arrival() {
    return arrival;
  }

  /// Updates the [#arrival], and completes on the event loop. A request that has waited in a frozen
  /// agent is read before the end of its connection. So the event loop first polls its sockets
  /// again, as it does before a task that another task has scheduled.
  public CompletableFuture<Arrival> detectAbandonment() {
    var result = new CompletableFuture<Arrival>();
    Exchange exchange = request.exchange();
    EventLoop loop = exchange.loop();
    Runnable test =
        () -> {
          boolean hasLeft = request.origin().isEmpty() && exchange.hasClientLeft();
          arrival = arrival.observed(exchange.sinceArrival(), hasLeft);
          result.complete(arrival);
        };
    loop.execute(() -> {
      var _ = loop.schedule(test, 0, TimeUnit.NANOSECONDS);
    });
    return result;
  }

  private void serveNow() {
    Route route = request.route();
    if (route.beginsRetryableWrite(request)) {
      request.follow(request.api().retryableWrites().begin(), attempt -> begin(charge(), attempt));
    } else if (route.has(Route.Trait.PRESENCE) && request.origin().isEmpty()) {
      // Another agent could not find that out.
      request.follow(detectAbandonment(), _ -> begin(charge(), null));
    } else {
      begin(charge(), request.exchange().attempt());
    }
  }

  /// As [Routable#runHere]. Any thread.
  public void serveAgain(@Nullable WriteAttempt attempt, boolean readsHere) {
    request
        .exchange()
        .loop()
        .execute(() -> {
          Envelope again = enclose(usesToken(), envelope().records().charge(), attempt);
          begin(readsHere ? again.with(again.target().readingHere()) : again);
        });
  }

  void begin(Charge charge, @Nullable WriteAttempt attempt) {
    begin(enclose(usesToken(), charge, attempt));
  }

  private void begin(Envelope next) {
    envelope = next;
    boolean isInquiry = next.attempt() != null && next.attempt().isInquiry();
    request.responder().enter(isInquiry ? State.INQUIRING : State.EXECUTING);
    gateway().admit(next, this);
  }

  /// Begins a pass for a step that needs no token and must run on this agent.
  ///
  /// @param counts whether the limit of requests applies
  public void serveHere(boolean counts, Runnable step) {
    envelope = enclose(false, counts ? charge() : Charge.exempt(), null);
    gateway().admit(envelope, Admission.here(adopting(false, step), this::fail));
  }

  /// Fails a request before its first pass. It passes the gateway, so that it is audited.
  public void refuse(Throwable reason) {
    serveHere(false, () -> fail(reason));
  }

  /// As [#refuse], for one of very many requests: without an audit log it skips the gateway.
  public void shed(RuntimeException reason) {
    if (request.audit().equals(AuditTrail.NONE)) {
      request.sendError(reason);
    } else {
      refuse(reason);
    }
  }

  /// Checks the permissions again, for responses that are sent later or stay open.
  ///
  /// @param permitted runs if the request is still permitted
  /// @param denied receives the error otherwise
  public void authorizeAgain(Runnable permitted, Consumer<Throwable> denied) {
    envelope = enclose(usesToken(), Charge.exempt(), null);
    gateway().admit(envelope, Admission.here(adopting(usesToken(), permitted), denied));
  }

  /// Admits the request again with its token, which its route has ignored so far.
  public void authenticate(Runnable step) {
    gateway().admit(envelope().ignoringToken(false), continuing(step));
  }

  /// Runs a step after work on another thread, with the token and the leader of that time.
  void continueAfter(CompletableFuture<?> work, Runnable step) {
    gateway().admitAfter(work, admitted(), continuing(step));
  }

  private Admission continuing(Runnable step) {
    return Admission.of(
        placement(), adopting(isAuthenticated(), step), this::redirected, this::fail);
  }

  private Consumer<Admitted> adopting(boolean usesToken, Runnable step) {
    return proof -> {
      adopt(usesToken, proof);
      step.run();
    };
  }

  private void adopt(boolean usesToken, Admitted proof) {
    envelope = proof.envelope();
    standing = usesToken ? new Authenticated(proof, proof.caller()) : new Anonymous(proof);
  }

  private boolean usesToken() {
    return request.api().access().isEnabled()
        && request.head().method().guard().kind() != RouteGuard.Kind.OPEN;
  }

  private Envelope enclose(boolean usesToken, Charge charge, @Nullable WriteAttempt attempt) {
    RequestHead head = request.head();
    Api api = head.api();
    RequestOrigin origin = head.origin();
    String local = api.config().datacenter();
    boolean checksToken = usesToken && !ViewedRequests.includes(head);
    boolean ignoresToken = api.access().isEnabled() && !checksToken;
    CallerId address = RequestOrigin.addressOf(request);
    return new Envelope(
        new Envelope.Credentials(
            head.effectiveToken(),
            address,
            ignoresToken ? Caller.unauthenticated(request.audit()).from(address) : null,
            checksToken ? this : _ -> {}),
        origin == null ? Envelope.Sender.CLIENT : Envelope.Sender.agent(origin.seenIndex(local)),
        api.target().in(head.datacenter()),
        priority(),
        deadline(),
        attempt,
        new Envelope.Records(request.audit(), request.exchange().trace(), charge),
        request.exchange().loop());
  }

  private Charge charge() {
    return request.route().charge(request.head().method(), request.isWrite());
  }

  /// That of the first pass, because it may depend on a body that is freed later.
  public Priority priority() {
    if (envelope != null) {
      return envelope.priority();
    }
    return request.isPartOfAnother() ? Priority.ADMITTED : request.route().priority(request);
  }

  /// How long the client, or the agent that has sent the request, waits for it.
  public Deadline deadline() {
    Exchange exchange = request.exchange();
    return Deadline.after(
        exchange.timeLeft(),
        request.startNanos(),
        () -> exchange.hasClientGivenUp(request.nanosHere()));
  }

  @Override
  public Placement placement() {
    boolean isLate = request.route().has(Route.Trait.PRESENCE) && arrival.isLate();
    return isLate ? Placement.AGENT : request.head().placement();
  }

  /// The parameters are not parsed yet, so it excludes all that may permit a stale answer.
  @Override
  public boolean isLinearizableRead() {
    return !request.isWrite()
        && request.route().has(Route.Trait.BLOCKING)
        && placement() == Placement.HEALTHY_SERVER
        && !ViewedRequests.mayBeStale(request.head());
  }

  @Override
  public Duration age() {
    if (request.isWrite()) {
      long nanos = request.nanosHere() - arrival.turnWaitNanos();
      return request.exchange().age().plus(arrival.delay()).plusNanos(nanos);
    }
    return request.query().has("index")
        ? request.exchange().age().plusNanos(request.nanosHere())
        : Duration.ZERO;
  }

  @Override
  public long bodyBytes() {
    return request.exchange().bodyLength();
  }

  /// The guard of the envelope. It notes the caller first, so that the audit log names one that is
  /// denied.
  @Override
  public void accept(Caller found) {
    standing = wasAdmitted() ? new Authenticated(admitted(), found) : new Identified(found);
    request.head().method().guard().check(request, found);
  }

  @Override
  public void admitted(Admitted proof) {
    adopt(usesToken(), proof);
    ViewedRequests.translate(request, request.head().method().endpoint());
  }

  /// The proof with which the gateway runs the operations of this request.
  public Admitted admitted() {
    return switch (standing) {
      case Anonymous(Admitted proof) -> proof;
      case Authenticated(Admitted proof, _) -> proof;
      case Unknown _, Identified _ -> throw new IllegalStateException("not admitted yet");
    };
  }

  boolean wasAdmitted() {
    return standing instanceof Anonymous || standing instanceof Authenticated;
  }

  Caller caller() {
    return switch (standing) {
      case Identified(Caller caller) -> caller;
      case Authenticated(_, Caller caller) -> caller;
      case Unknown _, Anonymous _ -> admitted().caller();
    };
  }

  /// Whether [ApiRequest#caller] has the permissions of a token, which may change.
  public boolean isAuthenticated() {
    return standing instanceof Identified || standing instanceof Authenticated;
  }

  /// Whether the caller sent a token, or the agent's default token applies, and it was resolved.
  public boolean hasToken() {
    return isAuthenticated() && !request.effectiveToken().isEmpty();
  }

  /// The caller whose share the response uses.
  public CallerId callerId() {
    return standing instanceof Unknown ? RequestOrigin.addressOf(request) : caller().id();
  }

  /// For endpoints without an operation, which would refuse an unknown datacenter.
  public void requireDatacenter() {
    gateway().requireDatacenter(envelope());
  }

  /// Applies the datacenter that the body names, unless the parameters name an unknown one.
  ///
  /// @param datacenter empty if it names none
  public void addressTo(String datacenter) {
    requireDatacenter();
    if (!datacenter.isEmpty()) {
      adopt(isAuthenticated(), admitted().addressedTo(datacenter));
    }
  }

  <R extends @Nullable Object> void run(Action<R> action, Consumer<R> then) {
    Responder responder = request.responder();
    if (responder.state() == State.REPLAYING) {
      responder.enter(State.INQUIRING); // only the last operation's outcome counts
    }
    request.whenAnswered(
        gateway().run(admitted(), action, QueryOptions.DEFAULT),
        answered -> {
          if (responder.state() == State.INQUIRING) {
            responder.enter(State.REPLAYING); // the gateway runs no action for an inquiry
          }
          if (action.hasEffect()) {
            responder.markChanged();
          }
          then.accept(answered.value());
        });
  }

  @Override
  public void fail(Throwable problem) {
    if (AsyncErrors.cause(problem) instanceof ReplayedException) {
      request.responder().enter(State.REPLAYING);
    }
    if (hasOutcome()) {
      request.sendError(problem);
    } else {
      endPass().failed(problem);
    }
  }

  @Override
  public void redirected(Redirect redirect) {
    if (hasOutcome()) {
      request.sendError(new ApiException(ErrorKind.NO_LEADER, LogErrors.NO_LEADER));
    } else {
      endPass().redirected(redirect);
    }
  }

  /// Whether it is too late to repeat the request.
  private boolean hasOutcome() {
    return request.responder().state() == State.REPLAYING || request.responder().isAnswered();
  }

  private Forwarder.Retries endPass() {
    request.responder().enter(State.EXECUTING);
    return retries();
  }

  /// What forwards or repeats the request after a pass without an answer.
  public Forwarder.Retries retries() {
    if (retries == null) {
      WriteAttempt attempt = envelope == null ? request.exchange().attempt() : envelope.attempt();
      retries = request.api().forwarder().retriesOf(request, attempt);
    }
    return retries;
  }

  private Envelope envelope() {
    return Objects.requireNonNull(envelope, "the request has not reached the gateway");
  }

  private Gateway gateway() {
    return request.api().gateway();
  }
}
