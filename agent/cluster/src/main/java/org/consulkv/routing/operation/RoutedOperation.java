package org.consulkv.routing.operation;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.routing.operation.RemoteOperation.Trait;
import org.consulkv.routing.retry.RetryLoop;
import org.consulkv.routing.retry.Routable;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.OperationsCodec.OperationCall;
import org.consulkv.routing.router.OperationsCodec.OperationReply;
import org.consulkv.routing.router.OutageException;
import org.consulkv.routing.router.Positions;
import org.consulkv.routing.router.ReplyHeader;
import org.consulkv.routing.router.RoutedCall;
import org.consulkv.routing.router.RoutedCall.Answer;
import org.consulkv.routing.router.Router;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.gateway.Deadline;
import org.consulkv.server.engine.gateway.Destination;
import org.consulkv.server.engine.gateway.Redirect;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.state.acl.Role;
import org.consulkv.state.codec.MessageReader;
import org.jspecify.annotations.Nullable;

/// One call of a remote operation on one agent: the front end of its [RetryLoop]. [Cluster] has the
/// table of where an operation runs.
///
/// Threading: as its loop.
final class RoutedOperation<O extends Operation, R extends @Nullable Object> implements Routable {
  private final CompletableFuture<Reply<R>> result = new CompletableFuture<>();
  private final Parts parts;
  private final Call<O, R> call;
  private final AuditTrail trail;
  private final long startNanos;
  private final RetryLoop loop;

  /// What all operations of an agent share.
  ///
  /// @param executor null on a client agent
  record Parts(
      Router router,
      Positions positions,
      CallWorkers workers,
      @Nullable OperationExecutor executor) {}

  private RoutedOperation(Parts parts, Call<O, R> call, AuditTrail trail) {
    this.parts = parts;
    this.call = call;
    this.trail = trail;
    startNanos = parts.router().nanos();
    loop = new RetryLoop(parts.router(), this, call.attempt());
  }

  /// Runs an admitted call here, or on the agent that must answer it.
  static <O extends Operation, R extends @Nullable Object> CompletableFuture<Reply<R>> start(
      Parts parts, Call<O, R> call, AuditTrail trail) {
    var routed = new RoutedOperation<>(parts, call, trail);
    routed.runHere(call.attempt(), false);
    return routed.result;
  }

  @Override
  public Role role() {
    if (call.origin().isSelf()) {
      return Role.FIRST;
    }
    return call.origin().isForwarded() || parts.positions().isLeaderless() ? Role.LAST : Role.RELAY;
  }

  @Override
  public boolean holds() {
    return call.options().holds();
  }

  @Override
  public Deadline deadline() {
    return call.origin().deadline();
  }

  @Override
  public long sinceNanos() {
    return call.options().query().blocks() ? parts.router().nanos() : startNanos;
  }

  @Override
  public CallerId caller() {
    return CallerId.SYSTEM;
  }

  @Override
  public void runHere(@Nullable WriteAttempt attempt, boolean readsHere) {
    OperationExecutor executor = parts.executor();
    boolean isInquiry = attempt != null && attempt.isInquiry();
    if (executor == null || (call.origin().isSelf() && call.declared().has(Trait.RESOLVES_TOKEN))) {
      loop.redirected(Redirect.TO_SERVER);
    } else if (parts.router().isRemote(call.options().datacenter())) {
      loop.redirected(Redirect.to(new Destination.Datacenter(call.options().datacenter())));
    } else if (needsLeader() && !isInquiry && !parts.router().leads()) {
      loop.redirected(Redirect.TO_LEADER);
    } else {
      AsyncErrors.whenDone(
          AsyncErrors.attempt(() -> executor.run(call.attempting(attempt), trail)),
          (reply, failure) -> {
            if (failure == null) {
              result.complete(reply);
            } else if (isInquiry) {
              loop.failed(failure);
            } else {
              redirectAfter(failure).ifPresentOrElse(loop::redirected, () -> loop.failed(failure));
            }
          });
    }
  }

  private Optional<Redirect> redirectAfter(Throwable failure) {
    if (UnusableStateException.caused(failure)) {
      return call.origin().isSelf() ? Optional.of(Redirect.TO_SERVER) : Optional.empty();
    }
    boolean mayNeedLeader = needsLeader() || call.declared().has(Trait.MAY_NEED_LEADER);
    return mayNeedLeader && LogErrors.isNoLeader(failure)
        ? Optional.of(Redirect.TO_LEADER)
        : Optional.empty();
  }

  private boolean needsLeader() {
    return call.operation().placement() == Placement.LEADER;
  }

  @Override
  public RoutedCall callTo(Destination destination) {
    Operation operation = call.operation();
    CallOptions options = call.options();
    if (destination instanceof Destination.Datacenter(String name)) {
      if (!parts.router().knows(name)) {
        throw new OutageException.UnknownDatacenter();
      }
      call.origin().beginWait(operation.isQuery());
      options = options.in("");
    }
    // The server that calls another datacenter chooses among the servers there.
    boolean choosesServer = options.datacenter().isEmpty();
    Set<RoutedCall.Trait> traits = EnumSet.noneOf(RoutedCall.Trait.class);
    if (operation.isQuery()) {
      traits.add(RoutedCall.Trait.QUERY);
      if (options.query().blocks()) {
        traits.add(RoutedCall.Trait.BLOCKS);
      }
    }
    if (call.declared().has(Trait.IDEMPOTENT)) {
      traits.add(RoutedCall.Trait.IDEMPOTENT);
    }
    if (!choosesServer || operation.mayFailOver()) {
      traits.add(RoutedCall.Trait.INDIRECT);
    }
    AsyncErrors.whenDone(
        call.origin().result(),
        (_, _) -> {
          loop.cancel();
          result.cancel(false);
        });
    CallOptions sent = options;
    boolean isToLeader = destination instanceof Destination.Leader;
    return new RoutedCall(
        traits,
        call.declared().timeout.plusNanos(options.query().waitNanos()),
        hop ->
            hop.call(
                call.declared().method().name(),
                encode(sent, isToLeader, hop),
                reply -> decode(reply, choosesServer)));
  }

  private Bytes encode(CallOptions options, boolean isToLeader, RoutedCall.Hop hop) {
    Origin origin = call.origin();
    long seenIndex = parts.positions().of(call.options().datacenter()).index();
    Bytes request =
        OperationHandler.FRAME.encodeRequest(
            new OperationCall(
                options,
                call.declared().method().encodeRequest(call.operation()),
                isToLeader,
                origin.asServer(),
                origin.fence(),
                Math.max(origin.seenIndex(), seenIndex),
                Optional.ofNullable(hop.attempt()),
                hop.timeout()));
    if (request.length() > call.declared().maxRequestBytes) {
      throw new ApiException(
          ErrorKind.TOO_LARGE, "the request is too large for an RPC to a server");
    }
    return request;
  }

  private Answer decode(Bytes encoded, boolean choosesServer) {
    OperationReply reply = OperationHandler.FRAME.decodeResponse(encoded);
    var header = ReplyHeader.of(call.options().datacenter(), reply.provenance(), reply.term());
    // An action may wait for another datacenter.
    boolean isDueAtOnce =
        (call.operation() instanceof Read<?> || call.declared().has(Trait.PROMPT))
            && !call.options().query().blocks();
    int bytes = encoded.length();
    return new Answer(
        choosesServer && header.isLeaderless(), isDueAtOnce, () -> deliver(reply, header, bytes));
  }

  /// A long reply counts as input until its callbacks have run, because the replies to many calls
  /// can arrive faster than they are decoded. So does all that is decoded from it meanwhile.
  private void deliver(OperationReply reply, ReplyHeader header, int bytes) {
    if (parts.executor() == null) {
      parts.router().leaderReported(server -> server.id().equals(reply.leader()));
    }
    if (reply.failure().isPresent()) {
      throw RemoteFailure.toException(reply.failure().get(), reply.provenance());
    }
    parts.positions().add(header, !call.operation().isQuery());
    Executor worker = parts.workers().of(RpcPeer.SELF);
    if (bytes <= MemoryBudget.SMALL_BYTES) {
      Reply<R> decoded = resultOf(reply, bytes);
      Executor executor = call.declared().isShort.test(decoded.value()) ? Runnable::run : worker;
      executor.execute(() -> result.complete(decoded));
      return;
    }
    var memory = new ReplyMemory(call.declared(), bytes);
    worker.execute(() -> {
      try {
        MessageReader.metered(
            memory::addDecoded,
            () -> {
              var _ = result.completeAsync(() -> resultOf(reply, bytes), Runnable::run);
            });
      } finally {
        memory.end();
      }
    });
  }

  private Reply<R> resultOf(OperationReply reply, int bytes) {
    R value = call.declared().method().decodeResponse(reply.result());
    return new Reply<>(value, reply.index(), reply.filtered(), reply.provenance(), bytes);
  }

  @Override
  public void fail(Throwable failure) {
    result.completeExceptionally(failure);
  }
}
