package org.consulkv.consulrpc.method;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consulrpc.wire.ErrorTexts;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.node.takeover.ConsulCalls;
import org.consulkv.node.takeover.ConsulCalls.ConsulCall;
import org.consulkv.node.takeover.ConsulCalls.ConsulReply;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.gateway.Forward;
import org.jspecify.annotations.Nullable;

/// Sends the original bytes of a call to the server that the gateway has chosen, and relays its
/// reply. A write is never repeated after a lost answer.
///
/// Threading: as [Forward]; replies arrive on threads of the network.
final class CallForwarder implements Forward {
  /// To another datacenter and its leader, to the primary datacenter and its leader, and one more.
  private static final int MAX_HOPS = 5;

  private final Call call;
  private final Router router;
  private final long sinceNanos;

  CallForwarder(Call call) {
    this.call = call;
    router = call.agent().router();
    sinceNanos = router.nanos();
  }

  /// Returns the call for the next server.
  ///
  /// @throws ApiException if servers that disagree about the leader keep forwarding it
  static ConsulCall next(ConsulCall sent, String datacenter, boolean onlyLeader) {
    if (Integer.compareUnsigned(sent.hops(), MAX_HOPS) >= 0) {
      throw ApiException.refused("the request was forwarded too often");
    }
    return new ConsulCall(
        sent.method(),
        sent.request(),
        sent.agent(),
        sent.origin(),
        datacenter,
        onlyLeader,
        sent.hops() + 1,
        sent.release());
  }

  /// Returns the reply to a forwarded call that has failed.
  ///
  /// @throws RpcException if the sender must try another server
  static ConsulReply failed(ConsulCall sent, Throwable failure) {
    RpcException error = ErrorTexts.toRpc(failure);
    if (error.reason() == Reason.UNREACHABLE
        || (error.reason() == Reason.NO_LEADER && sent.onlyLeader())) {
      throw error;
    }
    return new ConsulReply(
        Bytes.EMPTY, 0, ErrorTexts.kind(error).name(), String.valueOf(error.getMessage()));
  }

  /// Returns the body of a reply.
  ///
  /// @throws RpcException if it reports an error
  static Bytes body(ConsulReply reply) {
    if (reply.errorKind().isEmpty()) {
      return reply.body();
    }
    ErrorKind kind =
        Stream.of(ErrorKind.values())
            .filter(it -> it.name().equals(reply.errorKind()))
            .findFirst()
            .orElse(ErrorKind.REFUSED);
    throw new RpcException(
        kind == ErrorKind.NO_LEADER ? Reason.NO_LEADER : Reason.REFUSED,
        reply.error(),
        new ApiException(kind, reply.error()));
  }

  @Override
  public boolean knows(String datacenter) {
    return router.knows(datacenter);
  }

  @Override
  public void toServer() {
    throw new IllegalStateException("only servers answer Consul's agents");
  }

  @Override
  public void toDatacenter(String datacenter) {
    follow(
        AsyncErrors.attempt(
            () -> router.toDatacenter(datacenter, routed(datacenter, false, sinceNanos))),
        (answer, failure) -> {
          if (answer == null) {
            call.fail(failure);
          } else {
            call.succeed(body(ConsulCalls.CALL.decodeResponse(answer)));
          }
        });
  }

  @Override
  public void toPrimary(String datacenter) {
    toDatacenter(datacenter);
  }

  @Override
  public void toLeader(Runnable here) {
    sendToLeader(sinceNanos, true, here);
  }

  /// The read may have been blocking on the previous leader for minutes.
  @Override
  public void readFromLeader(boolean waits, Runnable here) {
    sendToLeader(router.nanos(), waits, here);
  }

  @Override
  public boolean retry(Runnable here) {
    return !call.sent.onlyLeader()
        && router.hold(call.address(), sinceNanos, () -> call.loop.execute(() -> toLeader(here)));
  }

  private void sendToLeader(long startNanos, boolean waits, Runnable here) {
    if (call.sent.onlyLeader() || call.agent().rpc().gate().isStopping()) {
      call.fail(new RpcException(Reason.NO_LEADER, "this server is not the leader"));
      return;
    }
    String local = call.methods.datacenter;
    follow(
        AsyncErrors.attempt(() -> {
          RoutedCall routed = routed(local, true, startNanos);
          return router.toLeader(waits ? routed : routed.withoutWaiting());
        }),
        (answer, failure) -> {
          if (answer != null && answer.isPresent()) {
            relayWhenApplied(ConsulCalls.CALL.decodeResponse(answer.get()));
          } else if (answer != null || (!waits && LogErrors.isNoLeader(failure))) {
            call.loop.execute(here);
          } else {
            call.fail(failure);
          }
        });
  }

  private void relayWhenApplied(ConsulReply reply) {
    Bytes body = body(reply);
    if (call.method.writes) {
      call.failWith(
          call.methods.readYourWrites.reached(reply.applied()).thenRun(() -> call.succeed(body)));
    } else {
      call.succeed(body);
    }
  }

  private RoutedCall routed(String datacenter, boolean onlyLeader, long startNanos) {
    Duration timeout = call.agent().config().limits().rpcClientTimeout();
    boolean immediate = !call.method.writes && !call.blocks();
    return new RoutedCall(
        ConsulCalls.CALL.name(),
        ConsulCalls.CALL.encodeRequest(next(call.sent, datacenter, onlyLeader)),
        !call.method.writes,
        call.blocks() ? timeout.plus(call.methods.waits.longest(call.maxWait())) : timeout,
        startNanos,
        _ -> immediate,
        call::address);
  }

  /// A write is not cancelled, because it may have been executed.
  private <T> void follow(CompletableFuture<T> answer, BiConsumer<@Nullable T, Throwable> then) {
    if (!call.method.writes) {
      call.cancelWithCall(() -> answer.cancel(false));
    }
    call.failWith(
        answer.handle((value, failure) -> {
          if (!answer.isCancelled()) {
            then.accept(value, failure);
          }
          return true;
        }));
  }
}
