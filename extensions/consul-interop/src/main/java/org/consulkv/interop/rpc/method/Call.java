package org.consulkv.interop.rpc.method;

import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.DefaultEventExecutorGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.EventExecutorGroup;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.interop.rpc.wire.ErrorTexts;
import org.consulkv.interop.rpc.wire.JsonBody;
import org.consulkv.interop.rpc.wire.WireEncoder;
import org.consulkv.interop.takeover.ConsulCalls.ConsulCall;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.RequestTrace;
import org.consulkv.ports.rpc.CallAllowance;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.ports.rpc.RequestGate;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RunningCall;
import org.consulkv.routing.operation.CallWorkers;
import org.consulkv.routing.retry.RetryLoop;
import org.consulkv.routing.retry.Routable;
import org.consulkv.runtime.Agent;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Admission;
import org.consulkv.server.engine.gateway.Admitted;
import org.consulkv.server.engine.gateway.Charge;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Gateway;
import org.consulkv.server.engine.gateway.Priority;
import org.consulkv.server.engine.gateway.Reader;
import org.consulkv.server.engine.gateway.Redirect;
import org.consulkv.server.engine.gateway.Routed;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.format.json.JsonType.Writer;
import org.consulkv.state.Indexed;
import org.consulkv.telemetry.log.RequestLog;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// One call of a Consul agent, on its way through the gateway. Translations read its request, and
/// run their operations with it.
///
/// Threading: one step at a time. Steps run on the call's loop, or on [CallWorkers] if the request
/// or the result is long.
final class Call extends CallRequest implements Admission {
  /// Keeps the threads of the server port, which also carry Raft, free of validation and reads.
  private static final EventExecutorGroup LOOPS =
      new DefaultEventExecutorGroup(
          Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
          new DefaultThreadFactory("consul-calls", true));

  private static final EventExecutor ESSENTIAL_LOOP =
      new DefaultEventExecutor(new DefaultThreadFactory("consul-renewals", true));

  final Methods methods;
  final long startNanos;

  final RunningCall running = new RunningCall();
  final EventExecutor loop;
  private final CallAllowance allowance = CallAllowance.current();
  private final RequestTrace trace;
  private @Nullable Envelope envelope;
  private @Nullable Admitted admitted;

  /// That of the last action.
  private volatile Freshness freshness = Freshness.CURRENT;

  /// Null until a pass through the gateway has failed.
  private volatile @Nullable CallForwarder forwarder;

  Call(Methods methods, Method method, ConsulCall sent) {
    super(method, sent);
    this.methods = methods;
    loop = method.isEssential() ? ESSENTIAL_LOOP : LOOPS.next();
    startNanos = agent().router().nanos();
    // Reads wait for changes, and the methods of operators take long by design.
    trace = method.writes && !method.isForOperators() ? RequestTrace.ofCall() : RequestTrace.NONE;
  }

  /// Returns the encoded reply, which fails with an [RpcException].
  RunningCall start() {
    if (!trace.equals(RequestTrace.NONE)) {
      RequestLog log = agent().cluster().requestLog();
      AsyncErrors.whenDone(
          running, (_, _) -> log.finishCall(trace, method.name, sent.agent().address()));
    }
    if (isLong()) {
      failWith(CallWorkers.PROCESS.start(address(), () -> attempt(this::begin)));
    } else {
      loop.execute(() -> attempt(this::begin));
    }
    return running;
  }

  private void begin() {
    methods.requireHealthy();
    JsonNode head = head();
    if (sent.hops() == 0) {
      method.onArrival.accept(this);
    }
    var event =
        new CallAudit.Call(
            method.name,
            head.path("Op").asString(method.writes ? "write" : "read"),
            sent.agent(),
            secret(),
            () -> AuditSubjects.of(head));
    Function<AuditTrail, CompletableFuture<Bytes>> admit =
        trail -> {
          onLoop(() -> admit(trail));
          return running;
        };
    CallAudit audit = agent().rpc().audit();
    failWith(method.writes ? audit.run(event, admit) : audit.runRead(event, admit));
  }

  private void admit(AuditTrail trail) {
    Charge charge =
        method.isForOperators()
            ? Charge.exempt()
            : Charge.limited(method.name, method.placement == Placement.LEADER);
    envelope =
        Envelope.of(secret(), address(), loop)
            .with(new Envelope.Records(trail, trace, charge))
            .with(new Envelope.Target(datacenter(), agent().router()::knows, false))
            .with(method.hasPriority() ? Priority.HIGH : Priority.OF_OPERATION)
            .with(new Envelope.Sender(true, 0, methods.endsStaleWait))
            .ignoringToken(agent().config().acl().enabled() && method.ignoresToken.test(this))
            .guardedBy(this::requireRoom);
    gateway().admit(envelope, this);
  }

  /// As [Routable#runHere].
  void admitAgain(boolean readsHere) {
    Envelope same = envelope();
    Envelope next = readsHere ? same.with(same.target().readingHere()) : same;
    loop.execute(() -> attempt(() -> gateway().admit(next, this)));
  }

  private void requireRoom(Caller caller) {
    if (sent.request().length() > Method.REQUEST_BYTES && !caller.hasAnyPermission()) {
      throw new ApiException(
          ErrorKind.FORBIDDEN,
          Denial.PHRASE
              + ": a request of more than "
              + Method.REQUEST_BYTES
              + " bytes needs a token with permissions");
    }
  }

  @Override
  public Placement placement() {
    return method.placement;
  }

  @Override
  public void admitted(Admitted result) {
    admitted = result;
    gateway().requireDatacenter(envelope());
    if (isLong()) {
      workers().execute(() -> attempt(this::translate));
    } else {
      ScopedValue.where(CallAllowance.CURRENT, allowance).run(this::translate);
    }
  }

  private void translate() {
    var _ = request(); // refuses a malformed one, also if the method reads no field
    failWith(
        method
            .translation
            .answer(this)
            .thenAccept(reply -> succeed(WireEncoder.encode(shape(method.replyShape), reply))));
  }

  void succeed(Bytes reply) {
    Consumer<Call> action = method.onSuccess;
    if (action == null || sent.hops() > 0) {
      running.complete(reply);
      return;
    }
    (isLong() ? workers() : loop)
        .execute(() ->
            attempt(() -> {
              action.accept(this);
              running.complete(reply);
            }));
  }

  /// Ends this pass through the gateway; the [RetryLoop] decides what follows.
  @Override
  public void fail(Throwable failure) {
    if (!running.isDone()) {
      retries().failed(failure);
    }
  }

  @Override
  public void redirected(Redirect redirect) {
    if (!running.isDone()) {
      retries().redirected(redirect);
    }
  }

  /// Ends the remaining steps of a translation. It is no failure of the call, which the [RetryLoop]
  /// has taken over.
  private static final class Superseded extends CancellationException {
    private static final long serialVersionUID = 1;
  }

  private Superseded handOver(Redirect redirect) {
    redirected(redirect);
    return new Superseded();
  }

  private RetryLoop retries() {
    CallForwarder known = Objects.requireNonNullElseGet(forwarder, () -> new CallForwarder(this));
    forwarder = known;
    return known.loop;
  }

  /// Ends the call with an error. That of a read may be caused by the shutdown or degradation of
  /// this server, so that another one must be asked.
  void reject(Throwable failure) {
    if (running.isDone()) {
      return;
    }
    RpcException error = ErrorTexts.toRpc(failure);
    ErrorKind kind = ErrorTexts.kind(error);
    RequestGate gate = agent().rpc().gate();
    if (method.writes && AsyncErrors.cause(failure) instanceof WireEncoder.TooLongException) {
      error =
          new RpcException(
              Reason.REFUSED, "the request was executed, but its reply is too long", error);
    } else if (!method.writes
        && kind != ErrorKind.FORBIDDEN
        && (gate.isStopping() || gate.isDiverting())) {
      error = new RpcException(Reason.UNREACHABLE, "this server is stopping or not healthy", error);
    }
    running.completeExceptionally(error);
  }

  void failWith(CompletableFuture<?> step) {
    var _ =
        step.whenComplete((_, failure) -> {
          if (failure != null && !(AsyncErrors.cause(failure) instanceof Superseded)) {
            fail(failure);
          }
        });
  }

  private void attempt(Runnable step) {
    try {
      ScopedValue.where(CallAllowance.CURRENT, allowance).run(step);
    } catch (RuntimeException failure) {
      fail(failure);
    }
  }

  private void onLoop(Runnable step) {
    if (loop.inEventLoop()) {
      attempt(step);
    } else {
      loop.execute(() -> attempt(step));
    }
  }

  CallerId address() {
    return CallerId.ofAddress(sent.agent().ip());
  }

  private Executor workers() {
    return CallWorkers.PROCESS.of(address());
  }

  /// Runs a read with the options of the request, also as a blocking query.
  ///
  /// @param writer a constant or a record, so that equal reads share their result
  <T> CompletableFuture<Answer> read(Read<T> read, Writer<T> writer) {
    return read(admitted(), read, writer);
  }

  <T> CompletableFuture<Answer> read(Admitted as, Read<T> read, Writer<T> writer) {
    return read(
        as,
        read,
        waitingOptions(),
        new Result.Encoder<>(writer, !selectsByContent()),
        result -> result);
  }

  /// As [#read(Read, Writer)], if calls that share the read need different parts of its value.
  <T> CompletableFuture<Answer> readPart(Read<T> read, Function<T, Result> part) {
    return read(admitted(), read, waitingOptions(), ResultEncoder.none(), part);
  }

  /// The index of a blocking query; 0 for another call.
  long waitsAfter() {
    return waitingOptions().index();
  }

  private QueryOptions waitingOptions() {
    QueryOptions options = options();
    JsonNode index = head().path("MinQueryIndex");
    if (blocks()) {
      options =
          options.blocking(
              index.canConvertToLong() ? index.asLong(0) : Long.MAX_VALUE,
              Duration.ofNanos(methods.waits.nanos(maxWait())));
    }
    return options;
  }

  /// As [#read(Read, Writer)], without a wait for changes.
  <T> CompletableFuture<Answer> readNow(Read<T> read, Writer<T> writer) {
    return read(
        admitted(),
        read,
        options(),
        new Result.Encoder<>(writer, !selectsByContent()),
        result -> result);
  }

  private <T, R> CompletableFuture<Answer> read(
      Admitted as,
      Read<T> read,
      QueryOptions options,
      ResultEncoder<T, R> encoder,
      Function<R, Result> resultOf) {
    var answer = new CompletableFuture<Answer>();
    methods.queries.add(1);
    gateway()
        .run(
            as,
            read,
            options,
            encoder,
            new Reader<>() {
              @Override
              public void answer(Indexed<R> result, Freshness freshness) {
                deliver(result.map(resultOf), freshness, answer);
              }

              @Override
              public void redirected(Redirect redirect) {
                answer.completeExceptionally(handOver(redirect));
              }

              @Override
              public void fail(RuntimeException failure) {
                answer.completeExceptionally(failure);
              }

              @Override
              public void waiting(ParkedQuery wait) {
                cancelWithCall(wait::cancel);
              }
            });
    return answer;
  }

  /// Reports that the call waits without a thread, and ends the wait if the agent cancels the call.
  void cancelWithCall(Runnable cancel) {
    var _ =
        running.whenComplete((_, _) -> {
          if (running.isCancelled()) {
            loop.execute(cancel);
          }
        });
    running.beginWait();
  }

  /// Runs an action. The future completes on the loop.
  <R extends @Nullable Object> CompletableFuture<R> run(Action<R> action) {
    return whenAnswered(gateway().run(admitted(), action, options()))
        .thenApply(answered -> {
          freshness = answered.freshness();
          return answered.value();
        });
  }

  /// Continues a translation on the loop if its operation has run here. A redirect cancels the rest
  /// of the translation, which the next agent runs from its start.
  <R extends @Nullable Object> CompletableFuture<Routed.Answered<R>> whenAnswered(
      CompletableFuture<Routed<R>> operation) {
    return follow(operation)
        .thenApply(routed ->
            switch (routed) {
              case Routed.Answered<R> answered -> answered;
              case Routed.Redirected<R>(Redirect redirect) -> throw handOver(redirect);
            });
  }

  /// Runs an action whose result is the whole reply.
  <R> CompletableFuture<JsonNode> run(Action<R> action, Writer<R> writer) {
    return answer(run(action), writer).thenApply(Answer::value);
  }

  /// Continues on the loop, because a future may complete on a thread of the log.
  <R extends @Nullable Object> CompletableFuture<R> follow(CompletableFuture<R> future) {
    return future.isDone() ? future : future.whenCompleteAsync((_, _) -> {}, loop);
  }

  /// Writes a result that no other call shares.
  <R> CompletableFuture<Answer> answer(CompletableFuture<R> result, Writer<R> writer) {
    return follow(result)
        .thenCompose(value -> {
          var answer = new CompletableFuture<Answer>();
          deliver(
              new Indexed<>(1, new Result.Encoder<>(writer, false).encode(value, false)),
              freshness,
              answer);
          return answer;
        });
  }

  /// The worker that writes a long body also builds its replies, so such bodies do not pile up. One
  /// that was written before counts as output while it waits for a worker.
  private void deliver(Indexed<Result> result, Freshness freshness, CompletableFuture<Answer> to) {
    ReplicaStatus.Contact contact = methods.contact(freshness);
    // The step on the loop lets the translation add its steps before the worker runs them.
    CallerId caller = admitted == null ? address() : admitted.caller().id();
    Executor later = task -> loop.execute(() -> workers().execute(task));
    CompletableFuture<JsonBody> body =
        AsyncErrors.attempt(() -> result.value().body(caller, later, !method.writes));
    if (body.state() == Future.State.SUCCESS
        && body.resultNow().length() > MemoryBudget.SMALL_BYTES) {
      JsonBody known = body.resultNow();
      OutputBudget.Charge queued =
          OutputBudget.PROCESS.charge(caller, 0, new OutputBudget.Shared(known, known.length()));
      body = CompletableFuture.supplyAsync(() -> known, later);
      var _ = body.thenRun(queued::end);
    }
    failWith(
        body.thenAccept(written -> {
          if (!running.isDone()) {
            boolean filtered = result.value().filtered && !secret().isEmpty();
            to.complete(new Answer(result.index(), contact, written, filtered));
          }
        }));
  }

  Agent agent() {
    return methods.agent;
  }

  Gateway gateway() {
    return methods.server.gateway();
  }

  Admitted admitted() {
    return Objects.requireNonNull(admitted, "the call is not admitted yet");
  }

  /// Admits the call again with its token, which its method has ignored so far.
  CompletableFuture<Admitted> authenticate() {
    return follow(gateway().admit(envelope().ignoringToken(false)));
  }

  private Envelope envelope() {
    return Objects.requireNonNull(envelope, "the call has not reached the gateway");
  }

  Caller caller() {
    return admitted().caller();
  }

  /// Empty for the anonymous token. The server's default token never applies.
  String secret() {
    return method.secret.apply(this);
  }

  /// The datacenter that the call is for.
  String datacenter() {
    String named =
        sent.datacenter().isEmpty() ? head().path("Datacenter").asString("") : sent.datacenter();
    return named.isEmpty() ? methods.datacenter : named;
  }

  boolean isRemote() {
    return !datacenter().equals(methods.datacenter);
  }

  /// The node for which the agent may act; empty if it is unknown.
  String node(String claimed) {
    return sent.agent().server()
        ? claimed
        : agent().claims().orElseThrow().clientAgent(sent.agent(), claimed);
  }
}
