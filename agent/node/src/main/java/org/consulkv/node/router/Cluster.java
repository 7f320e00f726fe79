package org.consulkv.node.router;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.node.router.OperationsCodec.OperationCall;
import org.consulkv.node.router.OperationsCodec.OperationReply;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.ports.rpc.RunningCall;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.view.Provenance;
import org.consulkv.state.Indexed;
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
/// A server routes the operations that it receives in the same way, except that it refuses a query
/// while it is degraded: the calling agent then tries the next server.
///
/// Futures fail with the [ApiException] that the operation has caused, wherever it ran.
/// [RpcErrors#isOutage] recognizes those that mean that no server could answer.
///
/// Threading: thread-safe. Futures complete on threads that must not be blocked. Cancelling one
/// ends the wait of a blocking query; cancelling a future that depends on it does not.
public final class Cluster {
  private final Router router;
  private final Function<RpcPeer, Executor> workers;

  /// Null on a client agent.
  private final @Nullable OperationHandler handler;

  private final Map<Class<?>, RemoteOperation<?, ?>> declarations = new ConcurrentHashMap<>();
  private volatile Observer observer = (_, _, _, _) -> {};

  /// Learns from each reply to this agent's operations which state the servers have.
  public interface Observer {
    /// Called before the operation's future completes, on a thread that must not be blocked.
    ///
    /// @param datacenter empty for this one
    /// @param isRevoked whether the token does not exist in that state
    void replied(String datacenter, String token, Provenance provenance, boolean isRevoked);
  }

  /// Where an operation comes from.
  ///
  /// @param isForwarded whether a follower has sent it
  /// @param call null for an operation of this agent
  record Origin(RpcPeer peer, boolean isForwarded, @Nullable RunningCall call) {
    static final Origin SELF = new Origin(RpcPeer.SELF, false, null);

    /// Reports that the call uses no thread from now on.
    void beginWait(boolean isCancellable) {
      if (call != null && isCancellable) {
        call.beginWait();
      } else if (call != null) {
        call.beginUncancellableWait();
      }
    }
  }

  /// @param server empty on a client agent
  /// @param methods those that client agents may call
  /// @param workers returns the threads for the long steps of a caller's operations
  public Cluster(
      Router router,
      Optional<Server> server,
      RpcMethods methods,
      Function<RpcPeer, Executor> workers) {
    this.router = router;
    this.workers = workers;
    handler =
        server.map(it -> new OperationHandler(it, methods, router.timers(), workers)).orElse(null);
  }

  /// Lets this agent send these operations. A server also runs them for other agents.
  public void add(List<RemoteOperation<?, ?>> operations) {
    operations.forEach(this::add);
  }

  private <O extends Operation, R extends @Nullable Object> void add(
      RemoteOperation<O, R> declared) {
    declarations.put(declared.method().request().type(), declared);
    if (handler != null) {
      handler.add(
          declared, (operation, options, origin) -> route(declared, operation, options, origin));
    }
  }

  public void observe(Observer only) {
    observer = only;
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

  /// Runs any operation.
  ///
  /// @param <R> must be the type of its result
  public <R extends @Nullable Object> CompletableFuture<Reply<R>> call(
      Operation operation, CallOptions options) {
    CompletableFuture<Reply<R>> routed =
        AsyncErrors.attempt(() -> route(declarationOf(operation), operation, options, Origin.SELF));
    String datacenter = isRemote(options) ? options.datacenter() : "";
    return AsyncErrors.cancelling(
        routed,
        routed.handle((reply, failure) -> {
          if (failure == null) {
            observer.replied(datacenter, options.token(), reply.provenance(), false);
            return reply;
          }
          if (AsyncErrors.cause(failure) instanceof RemoteFailure.Revoked revoked) {
            observer.replied(datacenter, options.token(), revoked.provenance, true);
            throw new UnknownTokenException();
          }
          throw new CompletionException(AsyncErrors.cause(failure));
        }));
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

  private <O extends Operation, R extends @Nullable Object> CompletableFuture<Reply<R>> route(
      RemoteOperation<O, R> declared, O operation, CallOptions options, Origin origin) {
    OperationHandler here = handler;
    if (here == null) {
      return received(declared, router.toServer(encode(declared, operation, options, false)));
    }
    if (isRemote(options)) {
      if (!router.knows(options.datacenter())) {
        throw new OutageException(ErrorKind.REFUSED, Router.NO_PATH, null);
      }
      origin.beginWait(operation.isQuery());
      RoutedCall call = encode(declared, operation, options.in(""), false);
      return received(declared, router.toDatacenter(options.datacenter(), call));
    }
    Supplier<CompletableFuture<Reply<R>>> local =
        () -> here.run(declared, operation, options, origin);
    if (operation.placement() == Placement.LEADER && !router.leads()) {
      if (origin.isForwarded()) {
        throw new ApiException(ErrorKind.NO_LEADER, "not the leader");
      }
      return router
          .toLeader(encode(declared, operation, options, true))
          .thenCompose(answer -> answer.map(bytes -> decode(declared, bytes)).orElseGet(local));
    }
    return origin.call() != null
        ? local.get()
        : UnusableStateException.orElse(
            local.get(),
            () -> received(declared, router.toServer(encode(declared, operation, options, false))));
  }

  private <O extends Operation> RoutedCall encode(
      RemoteOperation<O, ?> declared, O operation, CallOptions options, boolean isForwarded) {
    var message =
        new OperationCall(options, declared.method().encodeRequest(operation), isForwarded);
    Bytes request = OperationsCodec.OPERATION_CALL.toBytes(message);
    if (request.length() > declared.maxRequestBytes()) {
      throw new ApiException(ErrorKind.TOO_LARGE, "the request is too long for a call to a server");
    }
    boolean isPrompt = operation.isQuery() && !options.query().blocks();
    var call =
        new RoutedCall(
            declared.method().name(),
            request,
            operation.isQuery() || declared.isIdempotent(),
            declared.timeout().plusNanos(options.query().waitNanos()),
            router.nanos(),
            _ -> isPrompt);
    return options.holds() ? call : call.withoutWaiting();
  }

  private <R extends @Nullable Object> CompletableFuture<Reply<R>> received(
      RemoteOperation<?, R> declared, CompletableFuture<Bytes> answer) {
    return AsyncErrors.cancelling(answer, answer.thenCompose(bytes -> decode(declared, bytes)));
  }

  /// A long reply counts as input until its callbacks have run, because the replies to many calls
  /// can arrive faster than they are decoded.
  private <R extends @Nullable Object> CompletableFuture<Reply<R>> decode(
      RemoteOperation<?, R> declared, Bytes answer) {
    Executor worker = workers.apply(RpcPeer.SELF);
    if (answer.length() <= MemoryBudget.SMALL_BYTES) {
      Reply<R> reply = reply(declared, answer);
      return declared.isShort().test(reply.value())
          ? CompletableFuture.completedFuture(reply)
          : CompletableFuture.supplyAsync(() -> reply, worker);
    }
    MemoryBudget.Transfer memory = MemoryBudget.INPUT.begin(() -> {});
    if (!memory.reserve(answer.length())) {
      throw new ApiException(ErrorKind.TOO_LARGE, "too many long replies are arriving");
    }
    var decoded = new CompletableFuture<Reply<R>>();
    worker.execute(() -> {
      try {
        var _ = decoded.completeAsync(() -> reply(declared, answer), Runnable::run);
      } finally {
        memory.end();
      }
    });
    return decoded;
  }

  private static <R extends @Nullable Object> Reply<R> reply(
      RemoteOperation<?, R> declared, Bytes answer) {
    OperationReply reply = OperationHandler.FRAME.decodeResponse(answer);
    if (reply.failure().isPresent()) {
      throw RemoteFailure.toException(reply.failure().get(), reply.provenance());
    }
    return new Reply<>(
        declared.method().decodeResponse(reply.result()),
        reply.index(),
        reply.filtered(),
        reply.provenance(),
        answer.length());
  }
}
