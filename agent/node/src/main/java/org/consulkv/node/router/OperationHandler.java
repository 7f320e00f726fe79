package org.consulkv.node.router;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.router.OperationsCodec.OperationCall;
import org.consulkv.node.router.OperationsCodec.OperationReply;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.rpc.CallAllowance;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.ports.rpc.RunningCall;
import org.consulkv.server.Server;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Reader;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.view.Provenance;
import org.consulkv.state.HeapSize;
import org.consulkv.state.Indexed;
import org.consulkv.state.codec.CallMethod;
import org.jspecify.annotations.Nullable;

/// The server's side of [Cluster]: receives remote operations, and runs them through the gateway.
/// It keeps nothing for a caller between two calls, so any server can answer the next one.
///
/// Threading: thread-safe.
final class OperationHandler {
  static final CallMethod<OperationCall, OperationReply> FRAME =
      new CallMethod<>("", OperationsCodec.OPERATION_CALL, OperationsCodec.OPERATION_REPLY);

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final long MAX_WAIT_NANOS = Duration.ofMinutes(10).toNanos();

  private final Server server;
  private final RpcMethods methods;
  private final Function<RpcPeer, Executor> workers;
  private final Set<CompletableFuture<?>> needingLeader = ConcurrentHashMap.newKeySet();
  private final PeriodicTask leaderCheck;

  /// Whether another check is due. Without waiting calls, there is none.
  private final AtomicBoolean isChecking = new AtomicBoolean();

  /// Runs a received operation here, or sends it on.
  interface Route<O, R extends @Nullable Object> {
    CompletableFuture<Reply<R>> start(O operation, CallOptions options, Cluster.Origin origin);
  }

  OperationHandler(
      Server server, RpcMethods methods, Timers timers, Function<RpcPeer, Executor> workers) {
    this.server = server;
    this.methods = methods;
    this.workers = workers;
    leaderCheck =
        new PeriodicTask(
            "view_leader_check",
            timers,
            Backoff.fixed(CHECK_INTERVAL),
            _ -> CompletableFuture.completedFuture(checkLeader()));
    leaderCheck.startAfter(PeriodicTask.UNTIL_WOKEN);
  }

  <O extends Operation, R extends @Nullable Object> void add(
      RemoteOperation<O, R> declared, Route<O, R> route) {
    methods
        .accepting(declared.maxRequestBytes())
        .on(declared.method().name(), request -> answer(declared, route, request));
  }

  private <O extends Operation, R extends @Nullable Object> RunningCall answer(
      RemoteOperation<O, R> declared, Route<O, R> route, Bytes request) {
    OperationCall call = FRAME.decodeRequest(request);
    O operation = declared.method().decodeRequest(call.operation());
    var running = new RunningCall();
    var origin = new Cluster.Origin(RpcPeer.current(), call.forwarded(), running);
    CallAllowance allowance = CallAllowance.current();
    CompletableFuture<Reply<R>> routed =
        AsyncErrors.attempt(() -> route.start(operation, call.options(), origin));
    AsyncErrors.whenDone(running, (_, _) -> routed.cancel(false));
    return RpcErrors.translated(
        routed
            .thenCompose(reply -> {
              Executor executor =
                  declared.isShort().test(reply.value())
                      ? Runnable::run
                      : workers.apply(origin.peer());
              return CompletableFuture.supplyAsync(
                  () -> encode(declared, reply), allowance.boundTo(executor));
            })
            .exceptionally(failure -> FRAME.encodeResponse(RemoteFailure.toReply(failure))),
        running);
  }

  private static <R extends @Nullable Object> Bytes encode(
      RemoteOperation<?, R> declared, Reply<R> reply) {
    Bytes result = declared.method().encodeResponse(reply.value());
    return FRAME.encodeResponse(
        new OperationReply(
            result, reply.index(), reply.filtered(), reply.provenance(), Optional.empty()));
  }

  /// Runs an operation on this server, and records it in the audit log.
  <O extends Operation, R extends @Nullable Object> CompletableFuture<Reply<R>> run(
      RemoteOperation<O, R> declared, O operation, CallOptions options, Cluster.Origin origin) {
    String method = declared.method().name();
    var execution = new Execution<R>(operation, options, origin);
    var event =
        new CallAudit.Call(
            method,
            operation.isQuery() ? "read" : "write",
            origin.peer(),
            options.token(),
            operation::resources);
    Function<AuditTrail, CompletableFuture<Reply<R>>> start =
        trail ->
            execution.start(
                Envelope.of(options.token(), origin.peer(), workers.apply(origin.peer()))
                    .auditedBy(trail)
                    .limitedAs(method, !operation.isQuery()));
    CompletableFuture<Reply<R>> audited =
        operation.isQuery()
            ? methods.audit().runRead(event, start)
            : methods.audit().run(event, start);
    // The token may be newer than the state after the arrival, but not than the one before.
    return AsyncErrors.cancelling(
        execution.result,
        audited.exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                AsyncErrors.cause(failure) instanceof UnknownTokenException
                    ? new RemoteFailure.Revoked(execution.arrival)
                    : failure)));
  }

  /// A server that is cut off would never see another change, so its waiting callers must move on.
  private Duration checkLeader() {
    isChecking.set(false);
    if (server.replica().contact().isLeaderless()) {
      needingLeader.forEach(call -> call.completeExceptionally(noLeader()));
    }
    return needingLeader.iterator().hasNext() && !isChecking.getAndSet(true)
        ? CHECK_INTERVAL
        : PeriodicTask.UNTIL_WOKEN;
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
    final CompletableFuture<Reply<R>> result = new CompletableFuture<>();
    final Provenance arrival = server.provenance(null);
    private final Operation operation;
    private final CallOptions options;
    private final Cluster.Origin origin;

    Execution(Operation operation, CallOptions options, Cluster.Origin origin) {
      this.operation = operation;
      this.options = options;
      this.origin = origin;
    }

    CompletableFuture<Reply<R>> start(Envelope envelope) {
      // An older state could lack the token, and its denial would count as a revocation.
      boolean isBehind = options.known().stateIndex() > arrival.stateIndex();
      if ((options.needsLeader() || isBehind) && arrival.contact().isLeaderless()) {
        result.completeExceptionally(noLeader());
      } else {
        QueryOptions asked = options.query();
        attempt(
            envelope,
            arrival,
            isBehind ? Consistency.DEFAULT : asked.consistency(),
            Math.clamp(asked.waitNanos(), 0, MAX_WAIT_NANOS));
      }
      return result;
    }

    /// @param before the state from which the attempt starts
    @SuppressWarnings("unchecked") // the factories of declarations match operations with results
    private void attempt(
        Envelope envelope, Provenance before, Consistency consistency, long waitNanos) {
      QueryOptions asked = options.query();
      var query =
          new QueryOptions(
              consistency,
              asked.maxStale(),
              asked.minIndex(),
              QueryOptions.NEVER,
              asked.index(),
              waitNanos,
              waitNanos == 0 ? 0 : HeapSize.of(operation));
      var reader = new Attempt(envelope, before);
      switch (operation) {
        case Read<?> read ->
            server.gateway().read(envelope, (Read<R>) read, query, new KeepingFlag<>(), reader);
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
                  reader.complete(value, 0, false);
                } else {
                  result.completeExceptionally(failure);
                }
              });
        }
      }
    }

    private final class Attempt implements Reader<Filtered<R>> {
      private final Envelope envelope;
      private final Provenance before;

      Attempt(Envelope envelope, Provenance before) {
        this.envelope = envelope;
        this.before = before;
      }

      @Override
      public void answer(Indexed<Filtered<R>> found, Freshness freshness) {
        complete(found.value().value(), found.index(), found.value().isFiltered());
      }

      /// A query that has overlapped a restore is repeated, because its result could be from either
      /// timeline.
      void complete(R value, long index, boolean isFiltered) {
        Provenance after = server.provenance(envelope.caller());
        if (operation.isQuery() && !after.hasTimelineOf(before)) {
          attempt(envelope, after, Consistency.STALE, 0);
        } else {
          result.complete(new Reply<>(value, index, isFiltered, after, 0));
        }
      }

      @Override
      public void fail(RuntimeException failure) {
        result.completeExceptionally(failure);
      }

      /// A blocking query notices only those changes of the timeline and of permissions that happen
      /// while it waits. This covers the time since the caller's last answer.
      @Override
      public void waiting(ParkedQuery wait) {
        if (!options.query().blocks()) {
          return;
        }
        if (options.needsLeader()) {
          needingLeader.add(result);
          if (!isChecking.getAndSet(true)) {
            leaderCheck.wake();
          }
        }
        AsyncErrors.whenDone(
            result,
            (_, _) -> {
              needingLeader.remove(result);
              wait.cancel();
            });
        origin.beginWait(true);
        Provenance known = options.known();
        Provenance now = server.provenance(envelope.caller());
        if (known.cluster() != 0
            && !(now.hasTimelineOf(known) && now.permissions() == known.permissions())) {
          wait.expire();
        }
      }
    }
  }
}
