package org.consulkv.http.forward;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.listener.ResponseStream;
import org.consulkv.http.route.RequestOrigin;
import org.consulkv.http.security.audit.AccessLog;
import org.consulkv.ports.RequestTrace;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.routing.router.Positions;
import org.consulkv.routing.router.ReplyHeader;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;

/// A request that another agent has forwarded, as a message or as a stream.
///
/// Threading: created on the thread that handles the call; its fields are thread-safe.
abstract class ReceivedExchange implements Exchange {
  private static final int MAX_ADDRESS_LENGTH = 64;

  final ForwardedRequest request;
  private final RpcPeer peer = RpcPeer.current();
  private final EventLoop loop;
  private final Positions positions;
  private final RequestTrace trace;
  private volatile int status = CANCELLED;

  ReceivedExchange(ForwardedRequest request, EventLoop loop, Positions positions) {
    this.positions = positions;
    this.request = request;
    this.loop = loop;
    trace = ForwardedHeaders.trace(request.headers());
  }

  @Override
  public RequestTrace trace() {
    return trace;
  }

  /// Returns a state that includes the response. Call it after the response was computed.
  final ReplyHeader header() {
    return positions.of(request.origin().seen().map(ReplyHeader::datacenter).orElse(""));
  }

  /// Notes the status of the response, or [#RETRIED], before it is sent.
  final void responding(int outcome) {
    status = outcome;
    trace.enter(RequestTrace.Phase.SENDING);
  }

  final void logTo(AccessLog log) {
    log.finish(this, request.method(), request.target(), status);
  }

  @Override
  public void setPending(PendingResponse later) {
    if (later.waitsByDesign()) {
      trace.enter(RequestTrace.Phase.WAIT);
    }
  }

  /// Fails with an [RpcException] if the sender must try another agent.
  abstract CompletableFuture<?> answer();

  @Override
  public SocketAddress client() {
    return address(request.origin());
  }

  static SocketAddress address(RequestOrigin origin) {
    // The JDK accepts any number of leading zeros, and a pending login keeps the text.
    if (origin.client().length() > MAX_ADDRESS_LENGTH) {
      throw new RpcException(Reason.REFUSED, "malformed address of the client");
    }
    try {
      return new InetSocketAddress(
          origin.client().isEmpty()
              ? InetAddress.getLoopbackAddress()
              : InetAddress.ofLiteral(origin.client()),
          0);
    } catch (IllegalArgumentException e) {
      throw new RpcException(Reason.REFUSED, "malformed address of the client", e);
    }
  }

  @Override
  public RpcPeer peer() {
    return peer;
  }

  @Override
  public EventLoop loop() {
    return loop;
  }

  @Override
  public ByteBufAllocator allocator() {
    return ByteBufAllocator.DEFAULT;
  }

  @Override
  public byte[] body() {
    return request.body().shared();
  }

  @Override
  public long bodyLength() {
    return request.bodyLength();
  }

  @Override
  public ResponseStream stream(Response reply) {
    throw new ApiException(ErrorKind.BAD_REQUEST, "a response without an end cannot be forwarded");
  }

  @Override
  public Duration age() {
    return Duration.ofNanos(
        Math.clamp(TimeUnit.NANOSECONDS.convert(request.age()), 0, RpcClient.HELD.toNanos()));
  }

  @Override
  public Duration timeLeft() {
    return request.timeLeft();
  }

  @Override
  public boolean isForwarded() {
    return true;
  }

  @Override
  public void returnToSender(Throwable failure) {
    ApiException error = LogErrors.translate(failure);
    Reason reason = error.kind() == ErrorKind.NO_LEADER ? Reason.NO_LEADER : Reason.LOST;
    reject(new RpcException(reason, String.valueOf(error.getMessage())));
  }

  /// Ends the call without a response.
  final void reject(RpcException reason) {
    responding(RETRIED);
    answer().completeExceptionally(reason);
  }
}
