package org.consulkv.http.forward;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.listener.ResponseStream;
import org.consulkv.http.route.RequestOrigin;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.node.router.ReadYourWrites;
import org.consulkv.ports.rpc.CallAllowance;
import org.consulkv.ports.rpc.RequestGate;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.ports.rpc.RunningCall;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.jspecify.annotations.Nullable;

/// A request that another agent forwarded, with its response in one message.
///
/// Threading: its event loop, except [#send].
final class ForwardedExchange implements Exchange {
  private static final int MAX_ADDRESS_LENGTH = 64;

  /// A long response in one message is copied several times, so one is encoded at a time.
  private static final Semaphore ENCODING = new Semaphore(1, true);

  private static final long MAX_WHOLE_BYTES = Math.min(HeapShare.OUTPUT.bytes() / 4, 32L << 20);

  private final ForwardedRequest request;
  private final RpcPeer peer = RpcPeer.current();
  private final CallAllowance allowance = CallAllowance.current();
  private final EventLoop loop;
  private final ReadYourWrites readYourWrites;
  private final RequestGate gate;
  private final RunningCall answer = new RunningCall();
  private @Nullable PendingResponse waiting;
  private MemoryBudget.@Nullable Transfer parsed;

  /// @param gate whether this server is stopping
  ForwardedExchange(
      ForwardedRequest request, EventLoop loop, ReadYourWrites readYourWrites, RequestGate gate) {
    this.request = request;
    this.loop = loop;
    this.readYourWrites = readYourWrites;
    this.gate = gate;
    var _ =
        answer.whenComplete((_, _) -> {
          if (answer.isCancelled()) {
            loop.execute(this::onClientDisconnected);
          }
        });
  }

  CompletableFuture<Bytes> answer() {
    return answer;
  }

  private void onClientDisconnected() {
    if (waiting != null) {
      waiting.onClientDisconnected();
      waiting = null;
    }
  }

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
  public boolean reserve(CallerId caller, long bytes) {
    if (bytes <= MemoryBudget.SMALL_BYTES) {
      return true;
    }
    if (parsed == null) {
      MemoryBudget.Transfer begun =
          MemoryBudget.INPUT.begin(request.origin().address(peer), () -> {});
      var _ = answer.whenComplete((_, _) -> begun.end());
      parsed = begun;
    }
    return parsed.reserve(caller, bytes);
  }

  @Override
  public InputStream bodyStream() {
    throw noStream();
  }

  /// An error response to a read may be caused by the shutdown or sickness of this server. The
  /// other agent then retries on another server.
  @Override
  public void send(Response reply) {
    if (reply.status() >= 500
        && (gate.isStopping() || gate.isDiverting())
        && request.method().equals("GET")) {
      reply.release();
      rejectRetryable();
      return;
    }
    if (isTooCostlyAsMessage(reply)) {
      reply.release();
      answer.complete(ForwardedResponse.LONG.encoded());
    } else if (!reply.isLong()) {
      answer.complete(ForwardedResponse.of(reply, readYourWrites.applied()).encoded());
    } else if (!reply.reportsWrite() && returnForStreaming()) {
      reply.release();
    } else {
      Thread.startVirtualThread(() -> sendWhole(reply));
    }
  }

  /// Each message is a copy, and any number can be queued. Streams are fewer and share their body.
  /// They also have their own connections, so they do not delay the agent's other clients.
  private boolean isTooCostlyAsMessage(Response reply) {
    return (reply.isLong() || reply.bodyLength() > HttpLimits.PIECE_BYTES)
        && !reply.reportsWrite()
        && (OutputBudget.PROCESS.isExceeded()
            || (request.acceptsStream() && allowance.isCongested()));
  }

  /// Sends a long response in one message: for caches, and after a write, which must not be
  /// repeated.
  private void sendWhole(Response reply) {
    ENCODING.acquireUninterruptibly();
    try {
      answer.complete(
          reply
              .takeBody(MAX_WHOLE_BYTES)
              .map(body -> ForwardedResponse.of(reply, body, readYourWrites.applied()))
              .orElseGet(() -> tooLong(reply))
              .encoded());
    } catch (RuntimeException e) {
      answer.completeExceptionally(e);
    } finally {
      ENCODING.release();
    }
  }

  private ForwardedResponse tooLong(Response reply) {
    if (!reply.reportsWrite()) {
      return ForwardedResponse.LONG;
    }
    String message =
        "the request was executed with status "
            + reply.status()
            + ", but its response is too long to be forwarded";
    return ForwardedResponse.of(Response.text(500, message), readYourWrites.applied());
  }

  @Override
  public ResponseStream stream(Response reply) {
    throw noStream();
  }

  @Override
  public void setPending(PendingResponse later) {
    waiting = later;
    answer.beginWait();
    if (answer.isCancelled()) {
      onClientDisconnected();
    }
  }

  @Override
  public boolean returnToSender() {
    answer.completeExceptionally(new RpcException(Reason.NO_LEADER, LogErrors.NO_LEADER));
    return true;
  }

  @Override
  public boolean returnForRetry() {
    if (request.origin().onlyLeader()) {
      answer.completeExceptionally(
          new RpcException(Reason.NO_LEADER, "this server is not the leader"));
      return true;
    }
    if (gate.isStopping()) {
      rejectRetryable();
      return true;
    }
    return false;
  }

  @Override
  public boolean returnForStreaming() {
    if (request.acceptsStream()) {
      answer.complete(ForwardedResponse.LONG.encoded());
    }
    return request.acceptsStream();
  }

  /// The route needs a stream, but the other agent sent a message.
  private static ApiException noStream() {
    return new ApiException(ErrorKind.BAD_REQUEST, "this request must be forwarded as a stream");
  }

  private void rejectRetryable() {
    answer.completeExceptionally(
        new RpcException(
            Reason.UNREACHABLE,
            gate.isStopping() ? "this server is stopping" : "this server is not healthy"));
  }
}
