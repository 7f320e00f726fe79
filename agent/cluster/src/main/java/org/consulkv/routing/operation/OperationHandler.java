package org.consulkv.routing.operation;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.CallAllowance;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.ports.rpc.RunningCall;
import org.consulkv.routing.operation.RemoteOperation.Trait;
import org.consulkv.routing.router.OperationsCodec;
import org.consulkv.routing.router.OperationsCodec.OperationCall;
import org.consulkv.routing.router.OperationsCodec.OperationReply;
import org.consulkv.routing.router.RpcErrors;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Deadline;
import org.consulkv.server.engine.log.AttemptRefusedException;
import org.consulkv.server.engine.log.NoOutcomeException;
import org.consulkv.server.engine.log.ReplayedException;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.state.codec.CallMethod;
import org.consulkv.state.codec.MessageWriter;
import org.jspecify.annotations.Nullable;

/// The server's end of the wire for [Cluster]: decodes a frame into a [Call], and encodes its
/// [Reply]. In between, the call passes the [OperationAdmission], and [RoutedOperation] takes it to
/// an [OperationExecutor]. Relayed HTTP requests arrive at `ForwardedRequestHandler` instead.
///
/// Threading: thread-safe.
public final class OperationHandler {
  public static final CallMethod<OperationCall, OperationReply> FRAME =
      new CallMethod<>("", OperationsCodec.OPERATION_CALL, OperationsCodec.OPERATION_REPLY);

  /// The number of `OperationReply.result`.
  private static final int RESULT_FIELD = 1;

  private final Server server;
  private final RpcMethods methods;
  private final CallWorkers workers;
  private final OperationAdmission admission;
  private final LongSupplier nanos;

  OperationHandler(
      Server server,
      RpcMethods methods,
      CallWorkers workers,
      OperationAdmission admission,
      LongSupplier nanos) {
    this.server = server;
    this.methods = methods;
    this.workers = workers;
    this.admission = admission;
    this.nanos = nanos;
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
          O operation =
              declared.verified.apply(declared.method().decodeRequest(frame.operation()), peer);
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
    return admission
        .beforeDecoding(declared, permitted, frame.options().token(), peer)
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
}
