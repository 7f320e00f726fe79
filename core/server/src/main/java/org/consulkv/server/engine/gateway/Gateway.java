package org.consulkv.server.engine.gateway;

import static org.consulkv.server.engine.gateway.History.Event.TOKEN_REFRESHED;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.overload.AdmissionQueue;
import org.consulkv.limits.overload.AdmissionQueue.Ending;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.RequestTrace.Phase;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.load.AdmissionControl;
import org.consulkv.server.engine.load.CallerLoad;
import org.consulkv.server.engine.log.AttemptRefusedException;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.log.ReadBarrier;
import org.consulkv.server.engine.log.TermPosition;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Engine;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.operation.RetryableAction;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.TokenSource;
import org.consulkv.state.Indexed;
import org.jspecify.annotations.Nullable;

/// Takes the requests of all front ends through the same stages, so that no endpoint can omit a
/// check (ADR 0229). There are two steps:
///
/// ```
/// admit(envelope)            audit, limit, route, authenticate, queue
/// run(admitted, operation)   route, validate, authorize, barrier, queue, run or wait, filter
/// ```
///
/// The first step does not need the body, so a request that another agent answers is forwarded
/// unparsed. A front end parses the request between the two steps, and may run several operations
/// for it. One that has its operation already calls `execute` or `read`, which take both steps on
/// this server. A client agent runs no operations.
///
/// **Overload.** A request passes one of the two queues of [AdmissionControl]: the first if it is
/// an [ordinary][Priority#ORDINARY] write, so that it is refused unparsed. One with priority passes
/// neither. A query waits for the barrier first, or an election would hold the permits that stale
/// reads need.
///
/// **Every step ends** with an answer, a [Redirect] or a failure. After the last two, the front
/// end's retry loop takes over.
///
/// **Passes.** No stage blocks. One that needs a token from another server or the read barrier ends
/// the [Pass], and the request starts again at [#start] when the wait is over. The next pass knows
/// its predecessors only from an immutable [History].
///
/// **Invariants.**
///
/// - An operation runs only in a pass that has itself routed and authorized it.
/// - A query runs only after its request has passed the [ReadBarrier].
/// - A request is charged to the limits once, however many passes it takes; see [Charge].
/// - A request with a [WriteAttempt] changes the state only through a command with its tag, and an
///   inquiry changes nothing.
///
/// **Why they hold.** Only [#runOperation] starts an operation, and it needs an authenticated
/// caller. That comes from the same pass, or from an [Admitted], which only the gateway creates and
/// whose token it checks again. Because a wait restarts the request, no stage continues with a
/// token, a permission or a leader from before the wait, and none needs code for resuming. In
/// return, the stages between [#start] and the operation must be safe to repeat.
///
/// A blocking query waits after all stages. [ReadRequest] therefore checks the caller's permissions
/// again before it delivers the result, and starts another pass if they have changed.
///
/// Threading: thread-safe. No method blocks. The passes of one request never overlap.
public final class Gateway {
  final TokenSource tokens;
  final Routing routing;

  /// Null on a client agent.
  private final @Nullable Engine engine;

  /// Null on a client agent.
  final @Nullable CallerMeter meter;

  private Gateway(
      TokenSource tokens, Routing routing, @Nullable CallerMeter meter, @Nullable Engine engine) {
    this.meter = meter;
    this.tokens = tokens;
    this.routing = routing;
    this.engine = engine;
  }

  /// @param primary the primary datacenter; empty if it is this one
  public static Gateway ofServer(
      String datacenter, String primary, TokenSource tokens, CallerMeter meter, Engine engine) {
    return new Gateway(tokens, new Routing(datacenter, primary, engine.reads()), meter, engine);
  }

  public static Gateway ofClientAgent(String datacenter, TokenSource tokens) {
    return new Gateway(tokens, new Routing(datacenter, "", null), null, null);
  }

  /// Returns a copy that resolves tokens with another source, for a front end that accepts
  /// additional tokens.
  public Gateway with(TokenSource otherTokens) {
    return new Gateway(otherTokens, routing, meter, engine);
  }

  /// The first step. Calls exactly one of the admission's callbacks.
  public void admit(Envelope envelope, Admission admission) {
    CallerId address = envelope.credentials().address();
    if (engine != null && !address.equals(CallerId.SYSTEM)) {
      engine.reads().activity().recordRequest();
    }
    if (engine != null && admission.placement() == Placement.LEADER) {
      var _ = envelope.ticket().sentAt(engine.clock().nanos() - admission.age().toNanos());
    }
    CompletableFuture<Void> audited = envelope.audit().start();
    if (audited.state() != Future.State.SUCCESS) {
      new Pass(this, envelope, admission, History.NONE, address)
          .after(audited, Phase.QUEUE, () -> admit(envelope, admission));
      return;
    }
    try {
      if (meter != null) {
        envelope.records().charge().limit(meter, engine().reads(), address);
        requireApplied(envelope);
      }
    } catch (RuntimeException refused) {
      new Pass(this, envelope, admission, History.NONE, address).waitOrFail(refused);
      return;
    }
    start(envelope, admission, History.NONE);
  }

  /// Ends an inquiry unless its attempt was applied. That precedes the authentication, because a
  /// write that is lost must be repeated even if it will be denied. Only its agent knows its ID.
  private void requireApplied(Envelope envelope) {
    WriteAttempt attempt = envelope.attempt();
    if (attempt != null && attempt.isInquiry()) {
      var _ = engine().attempts().find(attempt, envelope.sender().isAgent());
    }
  }

  /// The position for an attempt of a retryable write that starts now.
  public TermPosition position() {
    return engine().attempts().position();
  }

  /// The term of [#position].
  public long term() {
    return engine().attempts().term();
  }

  /// The first step for a call that stays on this agent.
  public CompletableFuture<Admitted> admit(Envelope envelope) {
    var result = new CompletableFuture<Admitted>();
    admit(envelope, Admission.here(result::complete, result::completeExceptionally));
    return result;
  }

  /// Completes with the caller of a call that has no operation.
  public CompletableFuture<Caller> authenticate(Envelope envelope) {
    return admit(envelope).thenApply(Admitted::caller);
  }

  /// Routes and authenticates a request again after work of its front end, such as the decoding of
  /// a large body. If the work fails, so does the request.
  public void admitAfter(CompletableFuture<?> work, Admitted before, Admission admission) {
    before.envelope().ticket().resume();
    new Pass(this, before.envelope(), admission, before.history, before.caller().id())
        .repeatAfter(work);
  }

  /// The second step for an action.
  ///
  /// @param options apply if the action [is a query][Operation#isQuery]
  /// @return may complete on a thread of the log, which must not be blocked
  public <R extends @Nullable Object> CompletableFuture<Routed<R>> run(
      Admitted admitted, Action<R> action, QueryOptions options) {
    var request = new ActionRequest<>(this, admitted.envelope(), action, options);
    run(admitted, request);
    return request.result;
  }

  /// The second step for a read, at once or as a blocking query. Equal reads with equal encoders
  /// and permissions share their evaluation and their encoded result.
  public <T, R> void run(
      Admitted admitted,
      Read<T> read,
      QueryOptions options,
      ResultEncoder<T, R> encoder,
      Reader<R> reader) {
    run(admitted, new ReadRequest<>(this, admitted.envelope(), read, options, encoder, reader));
  }

  /// The second step for a read whose result is not encoded.
  public <T> CompletableFuture<Routed<Indexed<T>>> run(
      Admitted admitted, Read<T> read, QueryOptions options) {
    var reader = new FutureReader<T>();
    run(admitted, read, options, ResultEncoder.none(), reader);
    return reader.future;
  }

  /// Both steps for an action.
  public <R extends @Nullable Object> CompletableFuture<R> execute(
      Envelope envelope, Action<R> action) {
    return execute(envelope, action, QueryOptions.DEFAULT);
  }

  /// Both steps; see [#run(Admitted, Action, QueryOptions)].
  public <R extends @Nullable Object> CompletableFuture<R> execute(
      Envelope envelope, Action<R> action, QueryOptions options) {
    var request = new ActionRequest<>(this, envelope, action, options);
    admit(envelope, request);
    return request.result.thenApply(Routed::valueHere);
  }

  /// Both steps; see [#run(Admitted, Read, QueryOptions, ResultEncoder, Reader)].
  public <T, R> void read(
      Envelope envelope,
      Read<T> read,
      QueryOptions options,
      ResultEncoder<T, R> encoder,
      Reader<R> reader) {
    admit(envelope, new ReadRequest<>(this, envelope, read, options, encoder, reader));
  }

  /// Both steps for a read whose result is not encoded.
  ///
  /// @return cancelling it ends the wait of a blocking query; cancelling a future that depends on
  ///   it does not
  public <T> CompletableFuture<Indexed<T>> read(
      Envelope envelope, Read<T> read, QueryOptions options) {
    var reader = new FutureReader<T>();
    var request = new ReadRequest<>(this, envelope, read, options, ResultEncoder.none(), reader);
    admit(envelope, request);
    if (!reader.future.isDone()) {
      // Otherwise a caller could queue any amount of work by cancelling reads at the barrier.
      var _ = reader.future.whenComplete((_, _) -> request.cancelled = true);
    }
    return AsyncErrors.cancelling(reader.future, reader.future.thenApply(Routed::valueHere));
  }

  /// Returns the caller of a stale query that this server can answer at once: the state is usable
  /// and recent enough, and the token is loaded and valid. Returns null for any other query. With a
  /// caller, a front end may reuse a response that it has cached for the same state.
  public @Nullable Caller immediateCaller(String secret, QueryOptions options) {
    ReadBarrier reads = engine().reads();
    reads.activity().recordRequest();
    try {
      return !reads.needsOtherServer()
              && reads.permitsStale(options)
              && tokens.load(secret).isDone()
          ? tokens.authenticate(secret)
          : null;
    } catch (ApiException _) {
      return null; // the query itself reports the reason
    }
  }

  /// @throws ApiException if the request names a datacenter that is unknown
  public void requireDatacenter(Envelope envelope) {
    routing.requireLocal(envelope);
  }

  /// Whether a request that names this datacenter is forwarded to another datacenter, which has
  /// tokens of its own.
  public boolean leavesDatacenter(String named, Predicate<String> isKnown) {
    return routing.leavesDatacenter(named, isKnown);
  }

  /// Begins a pass, with the stages of the first step that are repeated: route and authenticate.
  ///
  /// This agent may not know a new token yet. A client's request is tried at once, and
  /// [Pass#recover] refreshes its token after a denial. The call of an agent, which cannot be
  /// forwarded, gets no such refresh, so its token is loaded first.
  void start(Envelope envelope, Admission admission, History history) {
    if (admission instanceof Request request && request.cancelled) {
      envelope.ticket().end(Ending.UNMEASURED, envelope.executor());
      return;
    }
    Envelope.Credentials credentials = envelope.credentials();
    CallerId id = credentials.address();
    try {
      Redirect redirect = routing.choose(envelope, admission.placement(), history);
      if (redirect != null) {
        redirect(envelope, admission, redirect);
        return;
      }
      if (credentials.known() == null
          && !envelope.isForwardable()
          && !history.has(TOKEN_REFRESHED)) {
        CompletableFuture<Void> loaded = tokens.load(credentials.secret());
        if (loaded.state() != Future.State.SUCCESS) {
          new Pass(this, envelope, admission, history.with(TOKEN_REFRESHED), id)
              .repeatAfter(loaded);
          return;
        }
      }
      Caller caller = credentials.authenticate(tokens, envelope.audit());
      id = caller.id();
      credentials.guard().accept(caller);
      var admitted = new Admitted(envelope, caller, history);
      if (admission instanceof Request) {
        admission.admitted(admitted);
      } else if (!isOrdinaryWrite(envelope, admission)
          || envelope.ticket().tryEnter(admission().writes(), id)) {
        callFrontEnd(admission, admitted);
      } else {
        new Pass(this, envelope, admission, history, id).repeatAfterTurn(admission().writes());
      }
    } catch (RuntimeException failure) {
      new Pass(this, envelope, admission, history, id).recover(failure);
    }
  }

  /// Whether a request needs its permit before it is parsed. Any other gets it with its operation.
  private static boolean isOrdinaryWrite(Envelope envelope, Admission admission) {
    return envelope.priority() == Priority.ORDINARY
        && admission.placement() == Placement.LEADER
        && envelope.needsAdmission()
        && !envelope.ticket().isAdmitted();
  }

  private static void callFrontEnd(Admission admission, Admitted admitted) {
    Envelope envelope = admitted.envelope();
    envelope.ticket().beginFrontEnd();
    try {
      admission.admitted(admitted);
    } finally {
      envelope.ticket().endFrontEnd(envelope.executor());
    }
  }

  static void redirect(Envelope envelope, Admission admission, Redirect redirect) {
    envelope.ticket().end(Ending.UNMEASURED, envelope.executor());
    envelope.trace().enter(Phase.FORWARDING);
    admission.redirected(redirect);
  }

  /// Runs the second step, or restarts the request if its token has changed. The front end may have
  /// waited since the admission.
  private void run(Admitted admitted, Request request) {
    request.envelope.ticket().resume();
    if (admitted.caller().isCurrent()) {
      runOperation(request, admitted.caller(), admitted.history.inherited());
    } else {
      start(request.envelope, request, admitted.history.inherited());
    }
  }

  /// The stages of the second step, for a caller that has just been authenticated.
  ///
  /// The request is routed again, because its operation may need another server than its front end
  /// assumed.
  ///
  /// A query passes the barrier after its authorization, so that a caller without permission cannot
  /// make the leader contact a majority. If the barrier completes at once, a read continues,
  /// because it takes its own snapshot. An action that is a query runs on the snapshot in which it
  /// was authorized, so it always starts again to get one from after the barrier. An action whose
  /// permission or datacenter depends on stored data passes the barrier before its authorization.
  void runOperation(Request request, Caller caller, History before) {
    Envelope envelope = request.envelope;
    Operation operation = request.operation();
    History history = before;
    try {
      Redirect redirect = routing.choose(envelope, operation.placement(), history);
      if (redirect != null) {
        redirect(envelope, request, redirect);
        return;
      }
      routing.requireLocal(envelope);

      envelope.audit().concerns(operation::resources);
      operation.validate();
      Context context = engine().context(caller, envelope.credentials().secret(), operation);
      WriteAttempt attempt = envelope.attempt();
      if (attempt != null) {
        if (attempt.isInquiry() && request instanceof ActionRequest<?> write) {
          write.replay(attempt, context);
          return;
        }
        context = within(attempt, operation, context);
      }
      envelope.records().charge().admit(Objects.requireNonNull(meter), operation, context);

      if (history.barrier() == null
          && operation instanceof Action<?> action
          && (action.needsCurrentState(context) || precedesVersion(action, context))) {
        request
            .pass(history, caller.id())
            .repeatAfterBarrier(barrier(envelope, caller.id(), QueryOptions.DEFAULT));
        return;
      }
      if (routing.needsPrimary(request, context, history)) {
        redirect(envelope, request, Redirect.to(new Destination.Datacenter(routing.primary())));
        return;
      }
      caller.require(operation.permission(context));

      if (history.barrier() == null && operation.isQuery()) {
        CompletableFuture<Freshness> barrier =
            barrier(envelope, caller.id(), request.barrierOptions());
        if (barrier.state() != Future.State.SUCCESS || operation instanceof Action<?>) {
          request.pass(history, caller.id()).repeatAfterBarrier(barrier);
          return;
        }
        history = history.withBarrier(barrier.resultNow());
      }
      Invariant.check(history.barrier() != null || !operation.isQuery(), "skipped the barrier");
      routing.requireReplicated(operation, context);
      AdmissionQueue queue = operation.isQuery() ? admission().reads() : admission().writes();
      if (!request.takePermit(queue, context)) {
        request.pass(history, caller.id()).repeatAfterTurn(queue);
        return;
      }
      envelope.trace().enter(Phase.EXECUTION);
      request.execute(context, history);
    } catch (RuntimeException failure) {
      request.pass(history, caller.id()).recover(failure);
    }
  }

  /// Counts a request for its caller that was refused outside the gateway, for an overload.
  public void countRefusal(CallerId caller, boolean isWrite) {
    if (meter != null) {
      CallerLoad.Counters counters = meter.load().of(caller);
      counters.countRequest(isWrite);
      counters.countRefusal();
    }
  }

  /// The queues of this server.
  public AdmissionControl admission() {
    return Objects.requireNonNull(meter, "a client agent runs no operations").admission();
  }

  /// An attempt has no effect except through a tagged command, so any other action is refused.
  private Context within(WriteAttempt attempt, Operation operation, Context context) {
    Invariant.check(!attempt.isInquiry() || operation.isQuery(), "an inquiry runs its write");
    if (operation.isQuery()) {
      return context;
    }
    if (!(operation instanceof RetryableAction<?>)) {
      throw new AttemptRefusedException(TermPosition.NONE);
    }
    return engine().within(attempt, context);
  }

  CompletableFuture<Freshness> barrier(Envelope envelope, CallerId caller, QueryOptions options) {
    ReadBarrier reads = engine().reads();
    Envelope.Sender sender = envelope.sender();
    long seenIndex = sender.seenIndex() < 0 ? reads.relayedIndex() : sender.seenIndex();
    return reads.barrier(options, caller, seenIndex, !sender.isAgent());
  }

  Engine engine() {
    return Objects.requireNonNull(engine, "a client agent runs no operations");
  }

  /// Whether a write has reached the leader of a new cluster before its state version. It may
  /// depend on that version, so it waits at the read barrier.
  private static boolean precedesVersion(Action<?> action, Context context) {
    return context.snapshot().awaitsVersion() && action.placement() == Placement.LEADER;
  }
}
