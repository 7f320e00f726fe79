package org.consulkv.routing.operation;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.RequestTrace;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.routing.operation.RemoteOperation.Trait;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.OpenCalls;
import org.consulkv.routing.router.OperationsCodec.Fence;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.fence.LeaderFences;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.gateway.Charge;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Envelope.Sender;
import org.consulkv.server.engine.gateway.Reader;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.ConditionalRead;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.engine.view.Provenance;
import org.consulkv.state.HeapSize;
import org.consulkv.state.Indexed;
import org.consulkv.telemetry.log.RequestLog;
import org.jspecify.annotations.Nullable;

/// Runs an admitted [Call] through the gateway of this server, and returns its [Reply]. It keeps
/// nothing for a caller between two calls, so any server can answer the next one.
///
/// Threading: thread-safe.
final class OperationExecutor {
  private static final long MAX_WAIT_NANOS = Duration.ofMinutes(10).toNanos();

  private final Server server;
  private final CallWorkers workers;
  private final RequestLog requestLog;

  /// See [Provenance#process].
  private final long process;

  /// The waiting calls of other agents that are no views. Every agent has some, so ending them lets
  /// it learn of a purge at once.
  private final OpenCalls<ParkedQuery> standing = new OpenCalls<>();

  OperationExecutor(Server server, CallWorkers workers, RequestLog requestLog, long process) {
    this.server = server;
    this.workers = workers;
    this.requestLog = requestLog;
    this.process = process;
    server.onPurge(
        () -> workers.of(RpcPeer.SELF).execute(() -> standing.forEach((_, wait) -> wait.expire())));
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
  static <T extends @Nullable Object> CompletableFuture<T> reportingRevocation(
      Server server, CompletableFuture<T> outcome, String token, Provenance arrival) {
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
      usesToken = !origin.asServer() && !declared.has(Trait.IGNORES_TOKEN);
      envelope = envelope(call.attempt(), trail);
    }

    /// A wait that ends for lack of a leader continues on another server, also that of this
    /// server's own agent.
    private Envelope envelope(@Nullable WriteAttempt attempt, AuditTrail trail) {
      Executor worker = workers.of(origin.peer());
      Envelope plain =
          origin.asServer()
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
          server, operation.isQuery() ? origin.cancels(result) : result, options.token(), arrival);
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
