package org.consulkv.routing.router;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.routing.router.OperationsCodec.Fence;
import org.consulkv.routing.router.OperationsCodec.OperationCall;
import org.consulkv.routing.router.OperationsCodec.OperationReply;
import org.consulkv.routing.router.RemoteOperation.Trait;
import org.consulkv.routing.router.SeenStates.SeenState;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.fence.LeaderFences;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.gateway.AttemptReceipt;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.RemoteReader;
import org.consulkv.server.engine.view.Provenance;
import org.consulkv.state.Indexed;
import org.consulkv.state.codec.MessageReader;
import org.consulkv.telemetry.log.RequestLog;
import org.jspecify.annotations.Nullable;

/// Runs the operations that an agent starts by itself, with the same call on a leader, a follower
/// and a client agent. An operation runs through the local gateway if it may run here, and is sent
/// otherwise:
///
/// | operation | client agent | server |
/// | --- | --- | --- |
/// | for another datacenter | any server | any server of that datacenter |
/// | a write | any server | here on the leader, otherwise the leader |
/// | a query | any server | here, or another server while this one is degraded |
///
/// A [RemoteOperation] declares the exceptions. `FencedWriter` orders the writes of an agent.
///
/// A server routes the operations that it receives in the same way, except that it refuses a query
/// while it is degraded: the calling agent then tries the next server.
///
/// Futures fail with the [ApiException] that the operation has caused, wherever it ran.
/// [RpcErrors#isOutage] recognizes those that mean that no server could answer.
///
/// Threading: thread-safe. Futures complete on threads that must not be blocked. Cancelling one
/// ends the wait of a blocking query; cancelling a future that depends on it does not.
public final class Cluster {
  private static final Fence NO_FENCE = new Fence("", LeaderFences.NONE);

  private final Router router;
  private final RequestLog requestLog;
  private final SeenStates seen;
  private final RetryableWrites retryable;
  private final Timelines timelines = new Timelines();
  private final CallWorkers workers;

  /// Null on a client agent.
  private final @Nullable OperationHandler handler;

  private final Map<Class<?>, RemoteOperation<?, ?>> declarations = new ConcurrentHashMap<>();

  /// The datacenters for which [#compare] has a call running.
  private final Set<String> confirming = ConcurrentHashMap.newKeySet();

  private volatile Observer observer = (_, _, _, _) -> {};

  /// Learns from each reply to this agent's operations which state the servers have.
  public interface Observer {
    /// Called before the operation's future completes, on a thread that must not be blocked.
    ///
    /// @param datacenter empty for this one
    /// @param isRevoked whether the token does not exist in that state
    void replied(String datacenter, String token, Provenance provenance, boolean isRevoked);
  }

  /// One execution of an operation.
  record Call<O extends Operation, R extends @Nullable Object>(
      RemoteOperation<O, R> declared, O operation, CallOptions options, Origin origin) {}

  /// @param server empty on a client agent
  /// @param methods those that client agents may call

  public Cluster(
      Router router,
      Optional<Server> server,
      RpcMethods methods,
      CallWorkers workers,
      RequestLog requestLog) {
    this.requestLog = requestLog;
    this.router = router;
    this.workers = workers;
    seen = new SeenStates(router.datacenter(), server);
    retryable = new RetryableWrites(router, server, methods);
    handler =
        server
            .map(it ->
                new OperationHandler(
                    it,
                    methods,
                    workers,
                    requestLog,
                    1 + router.randomSource().below(Long.MAX_VALUE)))
            .orElse(null);
  }

  /// Lets this agent send these operations. A server also runs them for other agents.
  public void add(List<RemoteOperation<?, ?>> operations) {
    operations.forEach(this::add);
  }

  private <O extends Operation, R extends @Nullable Object> void add(
      RemoteOperation<O, R> declared) {
    declarations.put(declared.method().request().type(), declared);
    if (handler != null) {
      handler.add(declared, call -> route(handler, call));
    }
  }

  public void observe(Observer only) {
    observer = only;
  }

  /// The log of requests that all front ends of this agent share.
  public RequestLog requestLog() {
    return requestLog;
  }

  public SeenStates seenStates() {
    return seen;
  }

  public RetryableWrites retryableWrites() {
    return retryable;
  }

  public Timelines timelines() {
    return timelines;
  }

  public CallWorkers workers() {
    return workers;
  }

  public Router router() {
    return router;
  }

  /// Runs an action in this datacenter.
  public <R extends @Nullable Object> CompletableFuture<R> execute(Action<R> action, String token) {
    return execute(action, CallOptions.of(token));
  }

  public <R extends @Nullable Object> CompletableFuture<R> execute(
      Action<R> action, CallOptions options) {
    CompletableFuture<Reply<R>> reply = call(action, options);
    return AsyncErrors.cancelling(reply, reply.thenApply(Reply::value));
  }

  /// Runs a read, at once or as a blocking query.
  public <T> CompletableFuture<Indexed<T>> read(Read<T> read, CallOptions options) {
    CompletableFuture<Reply<T>> reply = call(read, options);
    return AsyncErrors.cancelling(
        reply, reply.thenApply(it -> new Indexed<>(it.index(), it.value())));
  }

  /// For the parts of a server that read from another datacenter.
  public RemoteReader readerOf(String datacenter) {
    return new RemoteReader() {
      @Override
      public <T> CompletableFuture<Indexed<T>> read(
          Read<T> read, String token, QueryOptions options) {
        return Cluster.this.read(read, CallOptions.of(token, options).in(datacenter));
      }
    };
  }

  /// Runs any operation.
  ///
  /// @param <R> must be the type of its result
  public <R extends @Nullable Object> CompletableFuture<Reply<R>> call(
      Operation operation, CallOptions options) {
    return call(operation, options, NO_FENCE);
  }

  <R extends @Nullable Object> CompletableFuture<Reply<R>> call(
      Operation operation, CallOptions options, Fence fence) {
    var result = new CompletableFuture<Reply<R>>();
    String datacenter = isRemote(options) ? options.datacenter() : "";
    Timelines.Known before = timelines.known(datacenter);
    SeenState seenBefore = seen.of(datacenter);
    CallOptions sent = options.query().blocks() ? options.after(before.process()) : options;
    AsyncErrors.whenDone(
        AsyncErrors.<Reply<R>>attempt(
                () -> start(declarationOf(operation), operation, sent, fence, result))
            .whenComplete((reply, failure) -> {
              if (failure == null) {
                if (operation.isQuery()) {
                  compare(operation, options, before, seenBefore, reply.provenance());
                }
                observer.replied(datacenter, options.token(), reply.provenance(), false);
              } else if (AsyncErrors.cause(failure) instanceof RemoteFailure.Revoked revoked) {
                observer.replied(datacenter, options.token(), revoked.provenance, true);
              } else if (AsyncErrors.cause(failure) instanceof RemoteFailure.Denied denied) {
                observer.replied(datacenter, options.token(), denied.provenance, false);
              }
            }),
        (reply, failure) -> {
          if (failure == null) {
            result.complete(reply);
          } else {
            Throwable cause = AsyncErrors.cause(failure);
            result.completeExceptionally(
                cause instanceof RemoteFailure.Revoked ? new UnknownTokenException() : cause);
          }
        });
    return result;
  }

  /// Compares the state of an answer with what was known before its query. If that state is
  /// earlier, and its server may only be behind, a linearizable repetition of the query decides.
  private void compare(
      Operation query,
      CallOptions options,
      Timelines.Known before,
      SeenState seenBefore,
      Provenance answer) {
    String datacenter = isRemote(options) ? options.datacenter() : "";
    boolean isConfirmed = options.query().consistency() != Consistency.STALE;
    if (isConfirmed) {
      seen.correct(seenBefore, answer);
    }
    boolean needsConfirmation = timelines.answered(datacenter, before, answer, isConfirmed);
    if (options.query().blocks()) {
      timelines.waitedAt(datacenter, answer);
    }
    if (needsConfirmation && query instanceof Read<?> && confirming.add(datacenter)) {
      AsyncErrors.whenDone(
          call(query, CallOptions.of(options.token()).in(datacenter)),
          (_, _) -> confirming.remove(datacenter));
    }
  }

  /// @throws IllegalArgumentException if the operation was not [added][#add]
  @SuppressWarnings("unchecked") // the factories of declarations match operations with results
  public <R extends @Nullable Object> RemoteOperation<Operation, R> declarationOf(
      Operation operation) {
    RemoteOperation<?, ?> declared = declarations.get(operation.getClass());
    if (declared == null) {
      throw new IllegalArgumentException("no remote operation: " + operation.getClass());
    }
    return (RemoteOperation<Operation, R>) declared;
  }

  /// The declaration with this method name, if there is one.
  public Optional<RemoteOperation<?, ?>> declarationOf(String method) {
    return declarations.values().stream().filter(it -> it.method().name().equals(method)).findAny();
  }

  private boolean isRemote(CallOptions options) {
    return !options.datacenter().isEmpty() && router.isRemote(options.datacenter());
  }

  private <O extends Operation, R extends @Nullable Object> CompletableFuture<Reply<R>> start(
      RemoteOperation<O, R> declared,
      O operation,
      CallOptions options,
      Fence fence,
      CompletableFuture<?> result) {
    if (!declared.has(Trait.RETRYABLE)
        || isRemote(options)
        || (declared.retryableSince != 0 && router.hasServerBefore(declared.retryableSince))) {
      return start(declared, operation, options, fence, null, result);
    }
    return retryable
        .begin(router.nanos())
        .thenCompose(write ->
            retrying(
                write, receipt -> start(declared, operation, options, fence, receipt, result)));
  }

  private static <T> CompletableFuture<T> retrying(
      RetryableWrite write, Function<@Nullable AttemptReceipt, CompletableFuture<T>> run) {
    return AsyncErrors.attempt(() -> run.apply(write.receipt()))
        .exceptionallyCompose(failure -> {
          var again = new CompletableFuture<Boolean>();
          write.recover(
              failure, CallerId.SYSTEM, () -> again.complete(true), again::completeExceptionally);
          return again.thenCompose(_ -> retrying(write, run));
        });
  }

  private <O extends Operation, R extends @Nullable Object> CompletableFuture<Reply<R>> start(
      RemoteOperation<O, R> declared,
      O operation,
      CallOptions options,
      Fence fence,
      @Nullable AttemptReceipt receipt,
      CompletableFuture<?> result) {
    boolean isServer = handler != null && declared.has(Trait.TRUSTS_SERVERS) && !isRemote(options);
    var call =
        new Call<>(
            declared,
            operation,
            isRemote(options) ? options : options.in(""),
            new Origin(RpcPeer.SELF, false, isServer, fence, 0, receipt, result));
    if (handler == null || declared.has(Trait.RESOLVES_TOKEN)) {
      return toServer(call);
    }
    return isRemote(options) ? toDatacenter(call) : route(handler, call);
  }

  /// Decides on a server where an operation runs, whichever agent has started it.
  private <O extends Operation, R extends @Nullable Object> CompletableFuture<Reply<R>> route(
      OperationHandler here, Call<O, R> call) {
    return here.admit(
        call,
        trail -> {
          if (isRemote(call.options())) {
            return toDatacenter(call);
          }
          Supplier<CompletableFuture<Reply<R>>> local = () -> here.run(call, trail);
          if (call.origin().isInquiry()) {
            return local.get();
          }
          if (call.operation().placement() == Placement.LEADER && !router.leads()) {
            return toLeader(call, local);
          }
          return local
              .get()
              .exceptionallyCompose(failure -> {
                if (UnusableStateException.caused(failure)) {
                  return call.origin().isSelf()
                      ? toServer(call)
                      : CompletableFuture.failedFuture(failure);
                }
                return call.declared().has(Trait.MAY_NEED_LEADER) && LogErrors.isNoLeader(failure)
                    ? toLeader(call, local)
                    : CompletableFuture.failedFuture(failure);
              });
        });
  }

  private <R extends @Nullable Object> CompletableFuture<Reply<R>> toServer(Call<?, R> call) {
    CompletableFuture<Bytes> answer = router.toServer(encode(call, call.options(), false));
    return received(call, retryable.endingWithTerm(call.origin().attempt(), answer));
  }

  private <R extends @Nullable Object> CompletableFuture<Reply<R>> toDatacenter(Call<?, R> call) {
    String datacenter = call.options().datacenter();
    if (!router.knows(datacenter)) {
      throw new OutageException.UnknownDatacenter();
    }
    call.origin().beginWait(call.operation().isQuery());
    return received(
        call, router.toDatacenter(datacenter, encode(call, call.options().in(""), false)));
  }

  /// @param local runs instead if this server becomes the leader
  private <R extends @Nullable Object> CompletableFuture<Reply<R>> toLeader(
      Call<?, R> call, Supplier<CompletableFuture<Reply<R>>> local) {
    if (call.origin().isForwarded()) {
      throw new ApiException(ErrorKind.NO_LEADER, "not the leader");
    }
    if (!call.origin().isSelf() && seen.isLeaderless()) { // the caller may reach a leader
      throw new ApiException(ErrorKind.NO_LEADER, LogErrors.NO_LEADER);
    }
    return call.origin()
        .cancels(
            retryable.endingWithTerm(
                call.origin().attempt(), router.toLeader(encode(call, call.options(), true))))
        .thenCompose(answer -> answer.map(bytes -> decode(call, bytes)).orElseGet(local));
  }

  private <O extends Operation> RoutedCall encode(
      Call<O, ?> call, CallOptions options, boolean isForwarded) {
    RemoteOperation<O, ?> declared = call.declared();
    Bytes operation = declared.method().encodeRequest(call.operation());
    Origin origin = call.origin();
    long seenIndex = Math.max(origin.seenIndex(), seen.of(call.options().datacenter()).index());
    Bytes request =
        OperationHandler.FRAME.encodeRequest(
            new OperationCall(
                options,
                operation,
                isForwarded,
                origin.isServer(),
                origin.fence(),
                seenIndex,
                Optional.ofNullable(origin.attempt())));
    if (request.length() > declared.maxRequestBytes) {
      throw new ApiException(
          ErrorKind.TOO_LARGE, "the request is too large for an RPC to a server");
    }
    boolean isQuery = call.operation().isQuery();
    // An action may wait for another datacenter.
    boolean isPrompt =
        (call.operation() instanceof Read<?> || declared.has(Trait.PROMPT))
            && !options.query().blocks();
    var routed =
        new RoutedCall(
                declared.method().name(),
                request,
                origin.receipt() == null
                    ? isQuery || declared.has(Trait.IDEMPOTENT)
                    : origin.isInquiry(),
                declared.timeout.plusNanos(options.query().waitNanos()),
                router.nanos(),
                _ -> isPrompt)
            .indirect(isRemote(options) || call.operation().mayFailOver());
    if (isQuery) {
      // The server that calls another datacenter chooses among the servers there.
      boolean choosesServer = !isRemote(options);
      routed =
          routed.asQuery(
              new RoutedCall.Query(
                  options.query().blocks(),
                  () -> request,
                  answer -> choosesServer && isLeaderless(answer)));
    }
    return options.holds() ? routed : routed.withoutWaiting();
  }

  private static boolean isLeaderless(Bytes answer) {
    return OperationHandler.FRAME.decodeResponse(answer).provenance().contact().isLeaderless();
  }

  private <R extends @Nullable Object> CompletableFuture<Reply<R>> received(
      Call<?, R> call, CompletableFuture<Bytes> answer) {
    return call.origin().cancels(answer).thenCompose(bytes -> decode(call, bytes));
  }

  /// A long reply counts as input until its callbacks have run, because the replies to many calls
  /// can arrive faster than they are decoded. So does all that is decoded from it meanwhile.
  private <R extends @Nullable Object> CompletableFuture<Reply<R>> decode(
      Call<?, R> call, Bytes answer) {
    Executor worker = workers.of(RpcPeer.SELF);
    if (answer.length() <= MemoryBudget.SMALL_BYTES) {
      Reply<R> reply = reply(call, answer);
      return call.declared().isShort.test(reply.value())
          ? CompletableFuture.completedFuture(reply)
          : CompletableFuture.supplyAsync(() -> reply, worker);
    }
    var memory = new ReplyMemory(call.declared(), answer.length());
    var decoded = new CompletableFuture<Reply<R>>();
    worker.execute(() -> {
      try {
        MessageReader.metered(
            memory::addDecoded,
            () -> {
              var _ = decoded.completeAsync(() -> reply(call, answer), Runnable::run);
            });
      } finally {
        memory.end();
      }
    });
    return decoded;
  }

  private <R extends @Nullable Object> Reply<R> reply(Call<?, R> call, Bytes answer) {
    OperationReply reply = OperationHandler.FRAME.decodeResponse(answer);
    if (handler == null) {
      router.leaderReported(server -> server.id().equals(reply.leader()));
    }
    if (reply.failure().isPresent()) {
      throw RemoteFailure.toException(reply.failure().get(), reply.provenance());
    }
    Provenance from = reply.provenance();
    var state =
        new SeenState(
            call.options().datacenter(),
            from.cluster(),
            from.stateIndex(),
            from.contact().isLeaderless());
    if (call.operation().isQuery()) {
      seen.add(state);
    } else {
      seen.addWritten(state);
    }
    return new Reply<>(
        call.declared().method().decodeResponse(reply.result()),
        reply.index(),
        reply.filtered(),
        reply.provenance(),
        answer.length());
  }
}
