package org.consulkv.interop.rpc.method;

import java.time.Duration;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.interop.rpc.wire.ErrorTexts;
import org.consulkv.interop.takeover.ConsulCalls;
import org.consulkv.interop.takeover.ConsulCalls.ConsulCall;
import org.consulkv.interop.takeover.ConsulCalls.ConsulReply;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.routing.retry.RetryLoop;
import org.consulkv.routing.retry.Routable;
import org.consulkv.routing.router.RoutedCall;
import org.consulkv.runtime.Agent;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Destination;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.state.acl.Role;
import org.jspecify.annotations.Nullable;

/// Relays a call of a Consul agent to another server. Such an agent does not wait for a leader as
/// ours do, so the first server waits for it.
///
/// Threading: as [Routable].
final class CallForwarder implements Routable {
  /// To another datacenter and its leader, to the primary datacenter and its leader, and one more.
  private static final int MAX_HOPS = 5;

  final RetryLoop loop;
  private final Call call;

  CallForwarder(Call call) {
    this.call = call;
    loop = new RetryLoop(call.agent().router(), this, null);
  }

  /// A server that has lost its leader, or is stopping, lets the agent try another one.
  ///
  /// @param isUpload whether the sender cannot repeat the call
  static Role role(ConsulCall sent, boolean isUpload, Agent agent) {
    if (sent.onlyLeader()
        || agent.cluster().positions().isLeaderless()
        || agent.rpc().gate().isStopping()) {
      return Role.LAST;
    }
    return sent.hops() == 0 || isUpload ? Role.FIRST : Role.RELAY;
  }

  /// Returns the call for the next server.
  ///
  /// @throws ApiException if servers that disagree about the leader keep forwarding it
  static ConsulCall next(ConsulCall sent, Destination to, String local) {
    if (Integer.compareUnsigned(sent.hops(), MAX_HOPS) >= 0) {
      throw ApiException.refused("the request was forwarded too often");
    }
    return new ConsulCall(
        sent.method(),
        sent.request(),
        sent.agent(),
        sent.origin(),
        to instanceof Destination.Datacenter(String other) ? other : local,
        to instanceof Destination.Leader,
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
  public Role role() {
    return role(call.sent, false, call.agent());
  }

  @Override
  public long sinceNanos() {
    return call.blocks() ? call.agent().router().nanos() : call.startNanos;
  }

  @Override
  public CallerId caller() {
    return call.address();
  }

  @Override
  public void runHere(@Nullable WriteAttempt attempt, boolean readsHere) {
    call.admitAgain(readsHere);
  }

  @Override
  public RoutedCall callTo(Destination to) {
    Bytes request = ConsulCalls.CALL.encodeRequest(next(call.sent, to, call.methods.datacenter));
    Duration timeout = call.agent().config().limits().rpcClientTimeout();
    boolean writes = call.method.writes;
    if (!writes) {
      call.cancelWithCall(loop::cancel);
    }
    boolean isDueAtOnce = !writes && !call.blocks();
    Function<Bytes, RoutedCall.Answer> decoder =
        encoded -> {
          ConsulReply reply = ConsulCalls.CALL.decodeResponse(encoded);
          return new RoutedCall.Answer(
              false, isDueAtOnce, () -> deliver(reply, writes && to instanceof Destination.Leader));
        };
    return new RoutedCall(
        writes ? Set.of() : Set.of(RoutedCall.Trait.QUERY),
        call.blocks() ? timeout.plus(call.methods.waits.longest(call.maxWait())) : timeout,
        hop -> hop.call(ConsulCalls.CALL.name(), request, decoder));
  }

  private void deliver(ConsulReply reply, boolean isLeadersWrite) {
    Bytes body = body(reply);
    if (isLeadersWrite) {
      call.failWith(
          call.agent()
              .cluster()
              .positions()
              .reached(reply.applied())
              .thenRun(() -> call.succeed(body)));
    } else {
      call.succeed(body);
    }
  }

  @Override
  public void fail(Throwable failure) {
    call.reject(failure);
  }
}
