package org.consulkv.routing.operation;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.RequestTrace;
import org.consulkv.ports.rpc.CallAllowance;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.ports.rpc.RunningCall;
import org.consulkv.routing.operation.RemoteOperation.Trait;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.OpenCalls;
import org.consulkv.routing.router.OperationsCodec;
import org.consulkv.routing.router.OperationsCodec.Fence;
import org.consulkv.routing.router.OperationsCodec.OperationCall;
import org.consulkv.routing.router.OperationsCodec.OperationReply;
import org.consulkv.routing.router.RpcErrors;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.fence.LeaderFences;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.gateway.Charge;
import org.consulkv.server.engine.gateway.Deadline;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Envelope.Sender;
import org.consulkv.server.engine.gateway.Reader;
import org.consulkv.server.engine.log.AttemptRefusedException;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.log.NoOutcomeException;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.log.ReplayedException;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.ConditionalRead;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.RequirePermission;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.engine.view.Provenance;
import org.consulkv.state.HeapSize;
import org.consulkv.state.Indexed;
import org.consulkv.state.codec.CallMethod;
import org.consulkv.state.codec.MessageWriter;
import org.consulkv.telemetry.log.RequestLog;
import org.jspecify.annotations.Nullable;

/// The server's side of [Cluster]: receives remote operations, and runs them through the gateway.
/// It keeps nothing for a caller between two calls, so any server can answer the next one.
///
/// Threading: thread-safe.
public final class OperationHandler {
  public static final CallMethod<OperationCall, OperationReply> FRAME =
      new CallMethod<>("", OperationsCodec.OPERATION_CALL, OperationsCodec.OPERATION_REPLY);

  /// The number of `OperationReply.result`.
  private static final int RESULT_FIELD = 1;

  private static final long MAX_WAIT_NANOS = Duration.ofMinutes(10).toNanos();

  private final Server server;

  /// See [Provenance#process].
  private final long process;

  private final RpcMethods methods;
  private final RequestLog requestLog;
  private final CallWorkers workers;
  private final LongSupplier nanos;

  /// The waiting calls of other agents that are no views. Every agent has some, so ending them lets
  /// it learn of a purge at once.
  private final OpenCalls<ParkedQuery> standing = new OpenCalls<>();

  OperationHandler(
      Server server,
      RpcMethods methods,
      CallWorkers workers,
      RequestLog requestLog,
      LongSupplier nanos,
      long process) {
    this.nanos = nanos;
    this.process = process;
    this.requestLog = requestLog;
    this.server = server;
    this.methods = methods;
    this.workers = workers;

    server.onPurge(
        () -> workers.of(RpcPeer.SELF).execute(() -> standing.forEach((_, wait) -> wait.expire())));
  }

  /// @param route runs a received operation here, or forwards it
  <O extends Operation, R extends @Nullable Object> void add(
      RemoteOperation<O, R> declared, Function<Call<O, R>, CompletableFuture<Reply<R>>> route) {
    methods
        .accepting(declared.maxRequestBytes)
        .on(declared.method().name(), request -> answer(declared, route, request));
  }

  private <O extends Operation, R extends @Nullable Object> RunningCall answer(
      RemoteOperation<O, R> declared,
      Function<Call<O, R>, CompletableFuture<Reply<R>>> route,
      Bytes request) {
    // The transport checks only the length of long requests.
    if (request.length() > declared.maxRequestBytes) {
      throw new RpcException(RpcException.Reason.REFUSED, "the request is too long");
    }
    OperationCall frame = FRAME.decodeRequest(request);
    RpcPeer peer = RpcPeer.current();
    if (frame.asServer() && !(peer.server() && declared.has(Trait.TRUSTS_SERVERS))) {
      throw new RpcException(
          RpcException.Reason.REFUSED, Denial.PHRASE + ": the call needs a token");
    }
    // Another datacenter would see a server as the caller, and trust what it claims about its node.
    if (!frame.options().datacenter().isEmpty()
        && !declared.isCacheable()
        && !declared.has(Trait.ANY_DATACENTER)) {
      throw new RpcException(RpcException.Reason.REFUSED, "the call cannot leave its datacenter");
    }
    WriteAttempt attempt = frame.attempt().orElse(null);
    if (attempt != null
        && !(declared.has(Trait.RETRYABLE) && frame.options().datacenter().isEmpty())) {
      throw new RpcException(RpcException.Reason.REFUSED, "the call cannot be retried");
    }
    var running = new RunningCall();
    var origin =
        new Origin(
            peer,
            frame.forwarded(),
            frame.asServer(),
            frame.fence(),
            frame.seenIndex(),
            Deadline.after(frame.timeLeft(), nanos.getAsLong(), running::isCancelled),
            running);
    CallAllowance allowance = CallAllowance.current();
    Supplier<CompletableFuture<Bytes>> start =
        () -> {
          O operation = declared.method().decodeRequest(frame.operation());
          return route
              .apply(new Call<>(declared, operation, frame.options(), origin, attempt))
              .thenCompose(reply -> {
                Executor executor =
                    declared.isShort.test(reply.value()) ? Runnable::run : workers.of(peer);
                return CompletableFuture.supplyAsync(
                    () -> encodeOrRefuse(declared, operation, reply), allowance.boundTo(executor));
              });
        };
    return RpcErrors.translated(
        AsyncErrors.attempt(() -> schedule(declared, frame, peer, start))
            .exceptionally(failure -> {
              if (attempt != null && attempt.isInquiry() && !decidesInquiry(failure)) {
                throw NoOutcomeException.rejection(NoOutcomeException.isFinal(failure));
              }
              OperationReply reply = RemoteFailure.toReply(failure);
              methods.decorator().callRefused();
              return FRAME.response().toBytes(reply); // also if the result had no room
            }),
        running);
  }

  private static boolean decidesInquiry(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    return cause instanceof ReplayedException || cause instanceof AttemptRefusedException;
  }

  /// Starts a call on this thread, or on a worker if it is long or costly. A long request that
  /// needs a permission is not even decoded before its token has shown that.
  private CompletableFuture<Bytes> schedule(
      RemoteOperation<?, ?> declared,
      OperationCall frame,
      RpcPeer peer,
      Supplier<CompletableFuture<Bytes>> start) {
    Permission permitted = declared.beforeDecoding;
    if (permitted == null || frame.operation().length() <= MemoryBudget.SMALL_BYTES) {
      return declared.has(Trait.COSTLY)
          ? CompletableFuture.completedFuture(start)
              .thenComposeAsync(Supplier::get, workers.of(peer))
          : start.get();
    }
    String token = frame.options().token();
    Charge charge = // a denial here never reaches the limit in admit
        declared.has(Trait.UNLIMITED)
            ? Charge.exempt()
            : Charge.limited(declared.method().name(), true);
    Envelope envelope = workers.envelope(token, peer).with(charge.countedElsewhere());
    Provenance arrival = server.provenance(null);
    return reportingRevocation(
            server.gateway().execute(envelope, new RequirePermission(permitted)), token, arrival)
        .thenCompose(caller -> workers.compose(caller, start));
  }

  /// A read whose reply has no room is an overload, which the client may retry, and no failure of
  /// the call.
  private <O extends Operation, R extends @Nullable Object> Bytes encodeOrRefuse(
      RemoteOperation<O, R> declared, O operation, Reply<R> reply) {
    try {
      return encode(declared, operation, reply);
    } catch (RpcException noRoom) {
      throw operation instanceof Read<?>
          ? new ApiException(ErrorKind.OVERLOADED, String.valueOf(noRoom.getMessage()), noRoom)
          : noRoom;
    }
  }

  /// Writes the result in place, because a copy would double the memory of a long one.
  private <O extends Operation, R extends @Nullable Object> Bytes encode(
      RemoteOperation<O, R> declared, O operation, Reply<R> reply) {
    var out = new MessageWriter(CallAllowance.current()::reserveOutput);
    int start = out.begin(RESULT_FIELD);
    declared.method().response().write(declared.bound.apply(operation, reply.value()), out);
    out.end(start);
    FRAME
        .response()
        .write(
            new OperationReply(
                Bytes.EMPTY,
                reply.index(),
                reply.filtered(),
                reply.provenance(),
                Optional.empty(),
                server.leader().orElse(""),
                server.gateway().term()),
            out);
    return Bytes.owning(out.toByteArray());
  }

  /// Applies what every server on the way of a call must, also one that only forwards it: the audit
  /// log, the guard and the request limit. The limit is for other agents.
  <O extends Operation, T> CompletableFuture<T> admit(
      Call<O, ?> call, Function<AuditTrail, CompletableFuture<T>> next) {
    RemoteOperation<O, ?> declared = call.declared();
    O operation = call.operation();
    RpcPeer peer = call.origin().peer();
    if (call.origin().isServer()) {
      return next.apply(AuditTrail.NONE);
    }
    String method = declared.method().name();
    Function<AuditTrail, CompletableFuture<T>> checked =
        trail -> {
          declared.guard.check(operation, peer, trail);
          if (call.origin().isSelf() || declared.has(Trait.UNLIMITED)) {
            return next.apply(trail);
          }
          Envelope arrival =
              Envelope.of("", peer, workers.of(peer))
                  .ignoringToken(true)
                  .with(Charge.limited(method, !operation.isQuery()));
          return server.gateway().authenticate(arrival).thenCompose(_ -> next.apply(trail));
        };
    if (declared.has(Trait.UNAUDITED)) {
      return checked.apply(AuditTrail.NONE);
    }
    String name = declared.auditName.apply(operation);
    var event =
        new CallAudit.Call(method, name, peer, call.options().token(), operation::resources);
    return name.equals(RemoteOperation.READ)
        ? methods.audit().runRead(event, checked)
        : methods.audit().run(event, checked);
  }

  /// Runs an admitted operation on this server, unless its fence is outdated.
  <R extends @Nullable Object> CompletableFuture<Reply<R>> run(Call<?, R> call, AuditTrail trail) {
    if (!call.declared().has(Trait.RESOLVES_TOKEN)) {
      Fence fence = call.origin().fence();
      return server
          .capability(LeaderFences.class)
          .admit(fence.node(), fence.value(), () -> new Execution<>(call, trail).start());
    }
    if (server.replica().contact().isLeaderless()) { // the caller may reach a leader
      return CompletableFuture.failedFuture(noLeader());
    }
    // Otherwise a burst of new tokens would use up the running calls of the agent's connection.
    call.origin().beginWait(false);
    // Any failure lets the caller try another server, before it applies its down policy.
    return server
        .tokens()
        .catchUp(call.options().token())
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                new ApiException(ErrorKind.NO_LEADER, LogErrors.NO_LEADER, failure)))
        .thenCompose(_ -> new Execution<>(call, trail).start());
  }

  /// Adds the state to the error for an unknown token. The same error may be about another token,
  /// such as that of a prepared query, and is then no revocation.
  ///
  /// @param arrival the token may be newer than the state after the arrival, but not than this one
  private <T extends @Nullable Object> CompletableFuture<T> reportingRevocation(
      CompletableFuture<T> outcome, String token, Provenance arrival) {
    return outcome.exceptionallyCompose(failure ->
        CompletableFuture.failedFuture(
            AsyncErrors.cause(failure) instanceof UnknownTokenException
                    && !server.tokens().isValid(token)
                ? new RemoteFailure.Revoked(arrival)
                : failure));
  }

  private static ApiException noLeader() {
    return new ApiException(ErrorKind.NO_LEADER, LogErrors.NO_LEADER);
  }

  /// A read's value, and whether a part of it was hidden.
  private record Filtered<T>(T value, boolean isFiltered) {}

  private record KeepingFlag<T>() implements ResultEncoder<T, Filtered<T>> {
    @Override
    public Filtered<T> encode(T value, boolean filtered) {
      return new Filtered<>(value, filtered);
    }

    @Override
    public boolean reportsRemoval() {
      return true;
    }
  }

  /// Threading: one step at a time.
  private final class Execution<R extends @Nullable Object> {
    private final CompletableFuture<Reply<R>> result = new CompletableFuture<>();
    private final RemoteOperation<?, R> declared;
    private final Operation operation;
    private final CallOptions options;
    private final Origin origin;
    private final boolean usesToken;
    private final Envelope envelope;

    /// As of the last pass through the gateway; null before the first.
    private volatile @Nullable Caller caller;

    Execution(Call<?, R> call, AuditTrail trail) {
      declared = call.declared();
      operation = call.operation();
      options = call.options();
      origin = call.origin();
      usesToken = !origin.isServer() && !declared.has(Trait.IGNORES_TOKEN);
      envelope = envelope(call.attempt(), trail);
    }

    /// A wait that ends for lack of a leader continues on another server, also that of this
    /// server's own agent.
    private Envelope envelope(@Nullable WriteAttempt attempt, AuditTrail trail) {
      Executor worker = workers.of(origin.peer());
      Envelope plain =
          origin.isServer()
              ? Envelope.of(Caller.SYSTEM, worker)
              : Envelope.of(options.token(), origin.peer(), worker)
                  .auditedBy(trail)
                  .ignoringToken(!usesToken)
                  .guardedBy(found -> caller = found);
      Sender sender = origin.isSelf() ? plain.sender() : Sender.agent(origin.seenIndex());
      Charge charge = plain.records().charge();
      return new Envelope(
          plain.credentials(),
          sender.endingStaleWaits(options.needsLeader() ? _ -> true : Sender::hasWaitedEnough),
          Envelope.Target.HERE,
          plain.priority(),
          origin.deadline(),
          attempt,
          new Envelope.Records(
              plain.records().audit(),
              trace(),
              declared.has(Trait.RESOLVES_TOKEN) ? charge.countedElsewhere() : charge),
          worker);
    }

    /// Only writes are traced: the reads of agents wait by design, for changes or for a leader.
    private RequestTrace trace() {
      if (operation.isQuery() || operation.placement() != Placement.LEADER) {
        return RequestTrace.NONE;
      }
      RequestTrace trace = RequestTrace.ofCall();
      AsyncErrors.whenDone(
          result,
          (_, _) ->
              requestLog.finishCall(trace, declared.method().name(), origin.peer().address()));
      return trace;
    }

    /// The permissions are those of the call's own token, or none.
    private Provenance provenance() {
      return server.provenance(usesToken ? caller : null).withProcess(process);
    }

    CompletableFuture<Reply<R>> start() {
      Provenance arrival = server.provenance(null);
      // An older state could lack the token, and its denial would count as a revocation.
      boolean isBehind = options.known().stateIndex() > arrival.stateIndex();
      if ((options.needsLeader() || isBehind) && arrival.contact().isLeaderless()) {
        result.completeExceptionally(noLeader());
      } else {
        QueryOptions asked = options.query();
        execute(
            arrival,
            isBehind ? Consistency.DEFAULT : asked.consistency(),
            Math.clamp(asked.waitNanos(), 0, MAX_WAIT_NANOS));
      }
      // A write cannot be withdrawn, so its audit event and its fence must see its real end.
      return reportingRevocation(
          operation.isQuery() ? origin.cancels(result) : result, options.token(), arrival);
    }

    /// @param before the state from which it starts
    @SuppressWarnings("unchecked") // the factories of declarations match operations with results
    private void execute(Provenance before, Consistency consistency, long waitNanos) {
      QueryOptions asked = options.query();
      var query =
          new QueryOptions(
              consistency,
              asked.maxStale(),
              asked.minIndex(),
              QueryOptions.NEVER,
              declared.has(Trait.COMPARES) ? before.stateIndex() : asked.index(),
              waitNanos,
              // A long request counts as input until its end, and would crowd out other queries.
              waitNanos == 0 || declared.beforeDecoding != null ? 0 : HeapSize.of(operation));

      switch (operation) {
        case ConditionalRead<?, ?> read -> readChanges(before, (ConditionalRead<?, R>) read, query);
        case Read<?> read -> read((Read<R>) read, query, found -> complete(before, found));
        case Action<?> action -> {
          CompletableFuture<R> outcome =
              server.gateway().execute(envelope, (Action<R>) action, query);
          if (action.isQuery() && !outcome.isDone()) {
            origin.beginWait(false); // a prepared query may wait for another datacenter
          }
          AsyncErrors.whenDone(
              outcome,
              (value, failure) -> {
                if (failure == null) {
                  complete(before, new Indexed<>(0, new Filtered<>(value, false)));
                } else {
                  fail(failure);
                }
              });
        }
      }
    }

    /// The two steps of a [ConditionalRead]. The second is a blocking query even if the caller does
    /// not wait, because only those share their evaluation.
    private <S> void readChanges(
        Provenance before, ConditionalRead<S, R> read, QueryOptions query) {
      read(
          read,
          query.withoutWaiting(),
          known -> {
            boolean isCurrent = known.index() != 0;
            if (isCurrent && !query.blocks()) {
              complete(before, known);
              return;
            }
            Duration wait = Duration.ofNanos(isCurrent ? query.waitNanos() : MAX_WAIT_NANOS);
            read(
                read.source(isCurrent),
                QueryOptions.STALE.staleFrom(query.minIndex()).blocking(known.index(), wait),
                found ->
                    complete(
                        before, found.map(it -> new Filtered<>(read.since(it.value()), false))));
          });
    }

    private <T> void read(Read<T> read, QueryOptions query, Consumer<Indexed<Filtered<T>>> then) {
      server
          .gateway()
          .read(envelope, read, query, new KeepingFlag<>(), new Step<>(query.blocks(), then));
    }

    /// A query that has overlapped a restore is repeated, because its result could be from either
    /// timeline.
    private void complete(Provenance before, Indexed<Filtered<R>> found) {
      Provenance after = provenance();
      if (operation.isQuery() && !after.hasTimelineOf(before)) {
        execute(after, Consistency.STALE, 0);
      } else {
        result.complete(
            new Reply<>(
                found.value().value(), found.index(), found.value().isFiltered(), after, 0));
      }
    }

    /// A denial shows the token's present permissions, which may end its other cached reads.
    private void fail(Throwable failure) {
      result.completeExceptionally(
          AsyncErrors.cause(failure) instanceof PermissionDeniedException denial
              ? new RemoteFailure.Denied(denial.kind(), denial.getMessage(), provenance())
              : failure);
    }

    private final class Step<T> implements Reader<Filtered<T>> {
      private final boolean blocks;
      private final Consumer<Indexed<Filtered<T>>> then;

      Step(boolean blocks, Consumer<Indexed<Filtered<T>>> then) {
        this.blocks = blocks;
        this.then = then;
      }

      @Override
      public void answer(Indexed<Filtered<T>> found, Freshness freshness) {
        then.accept(found);
      }

      @Override
      public void fail(RuntimeException failure) {
        Execution.this.fail(failure);
      }

      /// A blocking query notices only those changes of the timeline and of permissions that happen
      /// while it waits. This covers the time since the caller's last answer.
      @Override
      public void waiting(ParkedQuery wait) {
        if (!blocks) {
          return;
        }

        if (!origin.isSelf() && !declared.isCacheable()) {
          standing.add(result, wait);
        }
        AsyncErrors.whenDone(result, (_, _) -> wait.cancel());
        origin.beginWait(true);
        Provenance known = options.known();
        Provenance now = provenance();
        boolean isOutdated =
            known.cluster() != 0
                && !(now.hasTimelineOf(known) && now.permissions() == known.permissions());
        // The index for which the caller waits may be from a history that this one has replaced.
        if (isOutdated || (known.process() != 0 && known.process() != process)) {
          wait.expire();
        }
      }
    }
  }
}
