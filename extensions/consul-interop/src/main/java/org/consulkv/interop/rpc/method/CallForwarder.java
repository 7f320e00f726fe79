package org.consulkv.interop.rpc.method;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.interop.rpc.wire.ErrorTexts;
import org.consulkv.interop.takeover.ConsulCalls;
import org.consulkv.interop.takeover.ConsulCalls.ConsulCall;
import org.consulkv.interop.takeover.ConsulCalls.ConsulReply;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.routing.router.Relay;
import org.consulkv.routing.router.RoutedCall;
import org.consulkv.routing.router.Router;
import org.consulkv.routing.router.Router.Destination;
import org.consulkv.routing.router.RpcErrors;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;

/// Relays a call of a Consul agent to another server.
///
/// Threading: as [Relay].
final class CallForwarder extends Relay {
  /// To another datacenter and its leader, to the primary datacenter and its leader, and one more.
  private static final int MAX_HOPS = 5;

  private final Call call;

  CallForwarder(Call call, Router router) {
    super(router, call.methods.readYourWrites, call.loop, router.nanos());
    this.call = call;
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
    if (error.reason() == Reason.UNREACHABLE || error.reason() == Reason.NO_LEADER) {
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
  protected RoutedCall encode(Hop hop) {
    String datacenter =
        hop.to() instanceof Destination.Datacenter(String other) ? other : call.methods.datacenter;
    Duration timeout = call.agent().config().limits().rpcClientTimeout();
    boolean immediate = !call.method.writes && !call.blocks();
    return new RoutedCall(
        ConsulCalls.CALL.name(),
        ConsulCalls.CALL.encodeRequest(next(call.sent, datacenter, hop.isToLeader())),
        !call.method.writes,
        call.blocks() ? timeout.plus(call.methods.waits.longest(call.maxWait())) : timeout,
        hop.sinceNanos(),
        _ -> immediate,
        call::address);
  }

  @Override
  protected DecodedAnswer decode(Hop hop, Bytes answer) {
    ConsulReply reply = ConsulCalls.CALL.decodeResponse(answer);
    Bytes body = body(reply);
    return new DecodedAnswer(reply.applied(), () -> call.succeed(body));
  }

  @Override
  protected void fail(Hop hop, Throwable failure) {
    call.fail(
        RpcErrors.foundNoLeader(failure)
            ? new ApiException(ErrorKind.NO_LEADER, LogErrors.NO_LEADER, failure)
            : failure);
  }

  @Override
  protected void cancelOnDisconnect(CompletableFuture<?> answer) {
    call.cancelWithCall(() -> answer.cancel(false));
  }

  @Override
  protected boolean returnForRetry() {
    boolean returns =
        call.sent.onlyLeader()
            || call.agent().cluster().seenStates().isLeaderless()
            || call.agent().rpc().gate().isStopping();
    if (returns) {
      call.fail(new RpcException(Reason.NO_LEADER, "this server is not the leader"));
    }
    return returns;
  }

  @Override
  protected CallerId caller() {
    return call.address();
  }
}
