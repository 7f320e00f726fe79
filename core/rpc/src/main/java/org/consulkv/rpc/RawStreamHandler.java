package org.consulkv.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods.RpcStreamHandler;
import org.consulkv.ports.rpc.RpcPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Executes a stream without frames on a virtual thread. The request and the response each end with
/// their direction of the connection.
///
/// Threading: confined to the event loop of the connection, except for [#run].
final class RawStreamHandler extends SimpleChannelInboundHandler<ByteBuf> {
  private static final Logger LOG = LoggerFactory.getLogger(RawStreamHandler.class);

  private final RpcStreamHandler handler;
  private final RpcStreamHandler refusal;
  private final FairQueue streams;
  private final RpcPeer peer;
  private final CompletableFuture<Void> requestEnded = new CompletableFuture<>();
  private @Nullable RequestStream request;
  private @Nullable ResponseStream response;

  RawStreamHandler(
      RpcStreamHandler handler, RpcStreamHandler refusal, FairQueue streams, RpcPeer peer) {
    this.handler = handler;
    this.refusal = refusal;
    this.streams = streams;
    this.peer = peer;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    Channel channel = context.channel();
    channel.config().setAutoRead(false);
    var in = new RequestStream(channel);
    var out = new ResponseStream(channel, false);
    request = in;
    response = out;
    var _ = requestEnded.thenRun(in::end);
    Thread.ofVirtual().name("rpc-stream").start(() -> run(channel, in, out));
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
    if (request != null) {
      request.add(ByteBufUtil.getBytes(bytes));
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent
        || (event instanceof SslCloseCompletionEvent closed && closed.isSuccess())) {
      requestEnded.complete(null);
    }
  }

  private void run(Channel channel, RequestStream in, ResponseStream out) {
    Optional<FairQueue.Slot> slot = admit();
    try {
      var _ =
          peer.calls(() -> {
            (slot.isPresent() ? handler : refusal).answer(in, out);
            return true;
          });
      onEventLoop(channel, () -> finish(channel, in));
    } catch (IOException | RuntimeException e) {
      LOG.atWarn()
          .addKeyValue("address", peer.address())
          .addKeyValue("error", e.getMessage())
          .log("RPC stream failed");
      onEventLoop(channel, () -> reset(channel));
    } finally {
      slot.ifPresent(FairQueue.Slot::close);
    }
  }

  private Optional<FairQueue.Slot> admit() {
    try {
      return Optional.of(streams.await(CallerId.ofAddress(peer.ip())));
    } catch (RpcException _) {
      return Optional.empty(); // the handler for refusals reports it in the caller's protocol
    }
  }

  private static void onEventLoop(Channel channel, Runnable task) {
    try {
      channel.eventLoop().execute(task);
    } catch (RejectedExecutionException closed) {
      LOG.debug("the server was closed during a stream", closed);
    }
  }

  /// Discards the rest of the request, so that the caller can finish sending it and read the
  /// response.
  private void finish(Channel channel, RequestStream in) {
    in.discard();
    Future<?> timeout =
        channel
            .eventLoop()
            .schedule(() -> reset(channel), RequestStream.STALL_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    var _ = channel.closeFuture().addListener(_ -> timeout.cancel(false));
    var _ =
        requestEnded.thenRun(() ->
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE));
  }

  /// Closes the socket below TLS, which would announce a regular end.
  private static void reset(Channel channel) {
    if (channel.isOpen()) {
      boolean _ = channel.config().setOption(ChannelOption.SO_LINGER, 0);
      var _ = channel.pipeline().firstContext().close();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (response != null) {
      response.writabilityChanged();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (request != null) {
      request.connectionLost();
    }
    channelWritabilityChanged(context);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.atDebug().addKeyValue("address", peer.address()).setCause(cause).log("RPC stream failed");
    reset(context.channel());
  }
}
