package org.consulkv.interop.rpc.subscribe;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.rpc.RpcPeer;
import org.jspecify.annotations.Nullable;

/// One gRPC call with a single request: reads that within limits of time and memory, and ends the
/// call with a status.
///
/// Threading: the connection's event loop, except [#onLoop] and [#caller].
abstract class GrpcStream extends SimpleChannelInboundHandler<Http2StreamFrame> {
  private static final String TRANSFER_LEADER =
      "/hashicorp.consul.internal.operator.OperatorService/TransferLeader";

  private static final int MAX_REQUEST_BYTES = 2048;
  private static final long REQUEST_SECONDS = 10;

  /// The memory of a call. One with long names counts as one more for each such part of them.
  private static final int PERMIT_BYTES = 2048;

  final Http2StreamChannel channel;
  final RpcPeer peer;
  private final Account streams;
  private final Subscriptions.ServerState server;

  /// The address, until the request has named a valid token.
  private CallerId caller;

  private int permits;
  private @Nullable Future<?> requestTimer;
  private @Nullable ByteBuf received;
  private boolean admitted;
  private boolean responding;
  private boolean ended;

  GrpcStream(
      Http2StreamChannel channel, RpcPeer peer, Account streams, Subscriptions.ServerState server) {
    this.channel = channel;
    this.peer = peer;
    this.streams = streams;
    this.server = server;
    caller = CallerId.ofAddress(peer.ip());
  }

  /// Whether this class has the method.
  abstract boolean serves(@Nullable CharSequence path);

  /// The length of the header values that this object keeps.
  int keptHeaderBytes() {
    return 0;
  }

  /// Handles the request. It must call [#admit] or [#finish].
  ///
  /// @throws IOException if the message is malformed
  abstract void onRequest(byte[] message) throws IOException;

  /// Stops the work of an admitted call whose stream has closed.
  ///
  /// @param free returns the call's memory; run it on any thread when the work has stopped
  abstract void onClosed(Runnable free);

  @Override
  protected void channelRead0(ChannelHandlerContext context, Http2StreamFrame frame) {
    if (ended || admitted) {
      return;
    }
    if (frame instanceof Http2HeadersFrame head) {
      if (received == null) {
        begin(head.headers());
      }
      requireRequestIf(head.isEndStream());
    } else if (frame instanceof Http2DataFrame data && received != null) {
      receive(received, data.content());
      requireRequestIf(data.isEndStream());
    }
  }

  private void begin(Http2Headers head) {
    if (AsciiString.contentEquals(head.path(), TRANSFER_LEADER)) {
      finish(
          GrpcStatus.UNIMPLEMENTED,
          "cannot transfer leadership through a Consul agent; send the request to a server");
    } else if (!serves(head.path()) || !AsciiString.contentEquals(head.method(), "POST")) {
      finish(GrpcStatus.UNIMPLEMENTED, "this server does not offer this method");
    } else if (acquire(caller, 1 + Math.ceilDiv(keptHeaderBytes(), PERMIT_BYTES))) {
      received = Unpooled.buffer(0, MAX_REQUEST_BYTES);
      Runnable expire = () -> finish(GrpcStatus.DEADLINE_EXCEEDED, "the request did not arrive");
      requestTimer = channel.eventLoop().schedule(expire, REQUEST_SECONDS, TimeUnit.SECONDS);
    }
  }

  /// Replaces the permits of this stream. Ends the call if the server has no room.
  private boolean acquire(CallerId owner, int count) {
    streams.release(caller, (long) permits * PERMIT_BYTES);
    permits = 0;
    caller = owner;
    if (!streams.tryReserve(caller, (long) count * PERMIT_BYTES)) {
      finish(GrpcStatus.RESOURCE_EXHAUSTED, "this server has too many subscriptions");
      return false;
    }
    permits = count;
    return true;
  }

  private void requireRequestIf(boolean inputEnded) {
    if (inputEnded && !admitted) {
      finish(GrpcStatus.INVALID_ARGUMENT, "the request is incomplete");
    }
  }

  private void receive(ByteBuf message, ByteBuf part) {
    message.writeBytes(part, Math.min(part.readableBytes(), message.maxWritableBytes()));
    if (message.readableBytes() < View.PREFIX_BYTES) {
      return;
    }
    long length = message.getUnsignedInt(1);
    if (message.getByte(0) != 0) {
      finish(GrpcStatus.UNIMPLEMENTED, "this server does not support compression");
    } else if (View.PREFIX_BYTES + length > MAX_REQUEST_BYTES) {
      finish(GrpcStatus.RESOURCE_EXHAUSTED, "the request is too long");
    } else if (View.PREFIX_BYTES + length <= message.readableBytes()) {
      try {
        onRequest(ByteBufUtil.getBytes(message, View.PREFIX_BYTES, (int) length));
      } catch (IOException malformed) {
        finish(GrpcStatus.INVALID_ARGUMENT, "the request is malformed");
      }
    }
  }

  /// Counts the call for the owner of its token. Ends it and returns false if there is no room.
  final boolean admit(String token, long memoryBytes) {
    admitted = acquire(server.identify(token, caller), 1 + (int) (memoryBytes / PERMIT_BYTES));
    stopReceiving();
    return admitted;
  }

  private void stopReceiving() {
    received = null;
    if (requestTimer != null) {
      requestTimer.cancel(false);
      requestTimer = null;
    }
  }

  public final CallerId caller() {
    return caller;
  }

  final boolean isEnded() {
    return ended;
  }

  /// Writes the headers that precede the first message.
  final void beginResponse() {
    responding = true;
    var _ = channel.write(new DefaultHttp2HeadersFrame(responseHeaders()));
  }

  final void onLoop(Runnable task) {
    try {
      channel.eventLoop().execute(task);
    } catch (RejectedExecutionException stopped) {
      // An event loop that stops closes its connections, which ends this stream.
    }
  }

  static Http2DataFrame data(Bytes events) {
    return new DefaultHttp2DataFrame(Unpooled.wrappedBuffer(events.shared()));
  }

  private static Http2Headers responseHeaders() {
    return new DefaultHttp2Headers().status("200").set("content-type", "application/grpc");
  }

  final void finish(int code, String message) {
    finish(new GrpcStatus(code, message));
  }

  /// Sends the status after the events that were written, and closes the stream.
  void finish(GrpcStatus status) {
    if (!ended) {
      ended = true;

      stopReceiving();
      Http2Headers trailers = responding ? new DefaultHttp2Headers() : responseHeaders();
      channel
          .writeAndFlush(new DefaultHttp2HeadersFrame(status.addTo(trailers), true))
          .addListener(ChannelFutureListener.CLOSE);
    }
  }

  final void close() {
    var _ = channel.close();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof GrpcStatus status) {
      finish(status);
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    ended = true;
    stopReceiving();
    long heldBytes = (long) permits * PERMIT_BYTES;
    Runnable free = () -> streams.release(caller, heldBytes);
    if (admitted) {
      onClosed(free);
    } else {
      free.run();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    GrpcConnection.log(channel, cause);
    close();
  }
}
