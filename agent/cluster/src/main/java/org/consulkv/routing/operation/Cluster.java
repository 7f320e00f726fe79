package org.consulkv.routing.operation;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.routing.operation.RemoteOperation.Trait;
import org.consulkv.routing.retry.RetryableWrites;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.OperationsCodec.Fence;
import org.consulkv.routing.router.Positions;
import org.consulkv.routing.router.ReplyHeader;
import org.consulkv.routing.router.Router;
import org.consulkv.routing.router.Timelines;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.fence.LeaderFences;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.gateway.Deadline;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.RemoteReader;
import org.consulkv.server.engine.view.Provenance;
import org.consulkv.state.Indexed;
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
/// A [RemoteOperation] declares the exceptions. `FencedWriter` orders the writes of an agent. HTTP
/// requests are relayed whole instead, and share only objects such as [#positions] with this class.
///
/// A server routes the operations that it receives in the same way, except that it refuses a query
/// while it is degraded: the calling agent then tries the next server.
///
/// Futures fail with the [ApiException] that the operation has caused, wherever it ran.
/// `RpcErrors#isOutage` recognizes those that mean that no server could answer.
///
/// Threading: thread-safe. Futures complete on threads that must not be blocked. Cancelling one
/// ends the wait of a blocking query; cancelling a future that depends on it does not.
public final class Cluster {
  private static final Fence NO_FENCE = new Fence("", LeaderFences.NONE);

  private final Router router;
  private final RequestLog requestLog;
  private final Positions positions;
  private final RoutedOperation.Parts parts;
  private final RetryableWrites retryable;
  private final Timelines timelines = new Timelines();
  private final CallWorkers workers;

  /// Null on a client agent.
  private final @Nullable OperationHandler handler;

  /// Null on a client agent.
  private final @Nullable OperationAdmission admission;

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
    positions = new Positions(router, server);
    retryable = new RetryableWrites(router, server, methods);
    OperationExecutor executor = null;
    if (server.isPresent()) {
      long process = 1 + router.randomSource().below(Long.MAX_VALUE);
      executor = new OperationExecutor(server.get(), workers, requestLog, process);
      admission = new OperationAdmission(server.get(), methods, workers);
      handler = new OperationHandler(server.get(), methods, workers, admission, router::nanos);
    } else {
      admission = null;
      handler = null;
    }
    parts = new RoutedOperation.Parts(router, positions, workers, executor);
  }

  /// Lets this agent send these operations. A server also runs them for other agents.
  public void add(List<RemoteOperation<?, ?>> operations) {
    operations.forEach(this::add);
  }

  private <O extends Operation, R extends @Nullable Object> void add(
      RemoteOperation<O, R> declared) {
    declarations.put(declared.method().request().type(), declared);
    if (handler != null) {
      handler.add(declared, this::route);
    }
  }

  public void observe(Observer only) {
    observer = only;
  }

  /// The log of requests that all front ends of this agent share.
  public RequestLog requestLog() {
    return requestLog;
  }

  public Positions positions() {
    return positions;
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
      Operation operation, CallOptions asked, Fence fence) {
    var result = new CompletableFuture<Reply<R>>();
    String datacenter = router.isRemote(asked.datacenter()) ? asked.datacenter() : "";
    CallOptions options = asked.in(datacenter);
    Timelines.Known before = timelines.known(datacenter);
    ReplyHeader seenBefore = positions.of(datacenter);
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
      ReplyHeader seenBefore,
      Provenance answer) {
    String datacenter = options.datacenter();
    boolean isConfirmed = options.query().consistency() != Consistency.STALE;
    if (isConfirmed) {
      positions.correct(seenBefore, answer);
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

  private <O extends Operation, R extends @Nullable Object> CompletableFuture<Reply<R>> start(
      RemoteOperation<O, R> declared,
      O operation,
      CallOptions options,
      Fence fence,
      CompletableFuture<?> result) {
    boolean isRemote = router.isRemote(options.datacenter());
    boolean asServer = handler != null && declared.has(Trait.TRUSTS_SERVERS) && !isRemote;
    var origin = new Origin(RpcPeer.SELF, false, asServer, fence, 0, Deadline.NONE, result);
    var call = new Call<>(declared, operation, options, origin, null);
    if (isRemote || declared.has(Trait.RESOLVES_TOKEN)) {
      return RoutedOperation.start(parts, call, AuditTrail.NONE);
    }
    return declared.has(Trait.RETRYABLE)
        ? retryable.begin().thenCompose(attempt -> route(call.attempting(attempt)))
        : route(call);
  }

  /// A server admits each call for this datacenter, and each that it receives.
  private <O extends Operation, R extends @Nullable Object> CompletableFuture<Reply<R>> route(
      Call<O, R> call) {
    return admission == null
        ? RoutedOperation.start(parts, call, AuditTrail.NONE)
        : admission.admit(call, trail -> RoutedOperation.start(parts, call, trail));
  }
}
