package org.consulkv.consulrpc.subscribe;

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
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.ports.rpc.RpcPeer;
import org.jspecify.annotations.Nullable;

/// One gRPC call: reads the request, and sends a snapshot and then changes.
///
/// It has one write in progress, of bytes that all subscribers share. An agent that reads slowly
/// skips the views in between, and one that has stalled is closed when memory is short.
///
/// Threading: the connection's event loop, except the methods of [Feeds.Subscriber].
final class SubscriptionStream extends SimpleChannelInboundHandler<Http2StreamFrame>
    implements Feeds.Subscriber {
  private static final String PATH = "/subscribe.StateChangeSubscription/Subscribe";
  private static final int MAX_REQUEST_BYTES = 2048;
  private static final long REQUEST_SECONDS = 10;

  /// The default limit of gRPC clients for a message.
  private static final int MAX_EVENT_BYTES = 4 << 20;

  /// The memory of a subscription. One with long names counts as one more for each such part of
  /// them.
  private static final int PERMIT_BYTES = 2048;

  private final Http2StreamChannel channel;
  private final Feeds feeds;
  private final RpcPeer peer;
  private final Account streams;
  private final Subscriptions.ServerState server;

  /// The address, until the request has named a valid token.
  private CallerId caller;

  private int permits;
  private @Nullable Future<?> requestTimer;
  private @Nullable ByteBuf received;
  private @Nullable SubscribeRequest request;
  private @Nullable View sent;
  private @Nullable View latest;
  private boolean writing;
  private boolean ended;

  SubscriptionStream(
      Http2StreamChannel channel,
      Feeds feeds,
      RpcPeer peer,
      Account streams,
      Subscriptions.ServerState server) {
    this.server = server;
    this.channel = channel;
    this.feeds = feeds;
    this.peer = peer;
    caller = CallerId.ofAddress(peer.ip());
    this.streams = streams;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, Http2StreamFrame frame) {
    if (ended || request != null) {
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
    if (!AsciiString.contentEquals(head.path(), PATH)
        || !AsciiString.contentEquals(head.method(), "POST")) {
      finish(GrpcStatus.UNIMPLEMENTED, "this server offers only " + PATH);
    } else if (acquire(caller, 1)) {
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
    if (inputEnded && request == null) {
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
        subscribe(
            SubscribeRequest.decode(
                ByteBufUtil.getBytes(message, View.PREFIX_BYTES, (int) length)));
      } catch (IOException malformed) {
        finish(GrpcStatus.INVALID_ARGUMENT, "the request is malformed");
      }
    }
  }

  private void subscribe(SubscribeRequest decoded) {
    if (!decoded.unsupported().isEmpty()) {
      finish(GrpcStatus.UNIMPLEMENTED, "this server does not support " + decoded.unsupported());
    } else if (decoded.query().service().isEmpty()) {
      finish(GrpcStatus.INVALID_ARGUMENT, "the request names no service");
    } else if (acquire(
        server.identify(decoded.query().token(), caller),
        1 + (int) (decoded.query().memoryBytes() / PERMIT_BYTES))) {
      stopReceiving();
      request = decoded;
      feeds.join(decoded.query(), this);
    }
  }

  private void stopReceiving() {
    received = null;
    if (requestTimer != null) {
      requestTimer.cancel(false);
      requestTimer = null;
    }
  }

  @Override
  public CallerId caller() {
    return caller;
  }

  @Override
  public RpcPeer peer() {
    return peer;
  }

  @Override
  public void update(View view) {
    onLoop(() -> {
      latest = view;
      sendLatest();
    });
  }

  /// An agent keeps answering from the instances that it has while its subscription fails. If it
  /// cannot read them any more, it is reset first, and gets the error when it subscribes again.
  @Override
  public void end(GrpcStatus status) {

    onLoop(
        () -> finish(status.lasting() && (sent != null || resumes()) ? GrpcStatus.RESET : status));
  }

  private boolean resumes() {
    return request != null && request.resumes();
  }

  private void onLoop(Runnable task) {
    try {
      channel.eventLoop().execute(task);
    } catch (RejectedExecutionException stopped) {
      // An event loop that stops closes its connections, which ends this stream.
    }
  }

  private void sendLatest() {
    View view = latest;
    if (ended || writing || view == null || view.equals(sent)) {
      return;
    }
    Bytes events = sent == null ? view.snapshot() : view.changesSince(sent);
    if (sent == null) {
      var _ = channel.write(new DefaultHttp2HeadersFrame(responseHeaders()));
      if (resumes()) {
        var _ = channel.write(data(view.newSnapshotFollows()));
      }
    } else if (events.length() > MAX_EVENT_BYTES) {
      finish(GrpcStatus.RESET); // a snapshot has an event for each instance
      return;
    }
    sent = view;
    if (!events.isEmpty()) {
      write(events, view);
    }
  }

  private void write(Bytes events, View view) {
    writing = true;
    var written = channel.writeAndFlush(data(events));
    if (!written.isDone()) {
      OutputBudget.Charge charge =
          OutputBudget.PROCESS.charge(caller, 0, new OutputBudget.Shared(view, view.bytes()));
      var _ = charge.beginWait(() -> onLoop(this::close));
      written.addListener(_ -> charge.end());
    }
    written.addListener(_ -> {
      writing = false;
      if (written.isSuccess()) {
        sendLatest();
      } else {
        close();
      }
    });
  }

  private static Http2DataFrame data(Bytes events) {
    return new DefaultHttp2DataFrame(Unpooled.wrappedBuffer(events.shared()));
  }

  private static Http2Headers responseHeaders() {
    return new DefaultHttp2Headers().status("200").set("content-type", "application/grpc");
  }

  private void finish(int code, String message) {
    finish(new GrpcStatus(code, message));
  }

  /// Sends the status after the events that were written, and closes the stream.
  private void finish(GrpcStatus status) {
    if (!ended) {
      ended = true;
      latest = null;
      stopReceiving();
      Http2Headers trailers = sent == null ? responseHeaders() : new DefaultHttp2Headers();
      channel
          .writeAndFlush(new DefaultHttp2HeadersFrame(status.addTo(trailers), true))
          .addListener(ChannelFutureListener.CLOSE);
    }
  }

  private void close() {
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
    if (request == null) {
      streams.release(caller, (long) permits * PERMIT_BYTES);
    } else {
      int held = permits;
      feeds.leave(request.query(), this, () -> streams.release(caller, (long) held * PERMIT_BYTES));
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    GrpcConnection.log(channel, cause);
    close();
  }
}
