package org.consulkv.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.limits.queuing.FairQueue.QueueLimits;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcMethods.RpcStreamHandler;
import org.consulkv.ports.rpc.RpcPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Executes the stream of a connection on a virtual thread. Until the response begins, empty frames
/// serve as heartbeats.
///
/// Threading: confined to the event loop of the connection, except for [#run].
final class ServerStreamHandler extends SimpleChannelInboundHandler<ByteBuf> {
  private static final Logger LOG = LoggerFactory.getLogger(ServerStreamHandler.class);
  private static final byte[] NO_BYTES = {};
  private static final int HEARTBEAT_INTERVAL_SECONDS = 3;

  /// Short, because the caller can try another server.
  private static final Duration MAX_WAIT = Duration.ofMillis(250);

  private final RpcMethods methods;
  private final FairQueue streams;
  private final CallerRole caller;
  private final RpcPeer peer;
  private @Nullable RequestStream request;
  private @Nullable ResponseStream response;
  private @Nullable Future<?> heartbeats;
  private boolean requestEnded;
  private boolean responseEnded;

  ServerStreamHandler(RpcMethods methods, FairQueue streams, CallerRole caller, RpcPeer peer) {
    this.peer = peer;
    this.caller = caller;
    this.methods = methods;
    this.streams = streams;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
    byte type = frame.readByte();
    RequestStream open = request;
    if (open == null) {
      start(context, Frame.content(frame).toUtf8());
    } else if (type == Frame.END) {
      open.end();
      requestEnded = true;
      closeIfDone(context);
    } else {
      open.add(Frame.content(frame).shared());
    }
  }

  private void start(ChannelHandlerContext context, String method) {
    context.pipeline().remove(ReadTimeoutHandler.class); // the response may take long
    context.channel().config().setAutoRead(false);
    var in = new RequestStream(context.channel());
    var out = new ResponseStream(context.channel(), true);
    request = in;
    response = out;
    heartbeats =
        context
            .executor()
            .scheduleAtFixedRate(
                () -> sendHeartbeat(context),
                HEARTBEAT_INTERVAL_SECONDS,
                HEARTBEAT_INTERVAL_SECONDS,
                TimeUnit.SECONDS);
    Thread.ofVirtual().name("rpc-" + method).start(() -> run(context, method, in, out));
  }

  private static void sendHeartbeat(ChannelHandlerContext context) {
    if (context.channel().isWritable()) {
      var _ = context.writeAndFlush(Frame.chunk(Frame.RESPONSE, NO_BYTES, 0, 0));
    }
  }

  private void run(
      ChannelHandlerContext context, String method, RequestStream in, ResponseStream out) {
    try (var _ = admit(method)) {
      RpcStreamHandler handler = methods.stream(method).orElseThrow(() -> RpcMethods.missing(""));
      var _ =
          peer.calls(() -> {
            handler.answer(in, out);
            return true;
          });
      out.end();
    } catch (RpcException expected) {
      out.fail(expected);
    } catch (IOException | RuntimeException e) {
      LOG.atWarn().addKeyValue("method", method).setCause(e).log("RPC stream failed");
      out.fail(
          new RpcException(
              Reason.LOST, "internal error, see the log of the agent that was called"));
    } finally {
      completeOnEventLoop(context, in);
    }
  }

  /// Returns the slots for the streams of one server, of which no address can take all.
  static FairQueue slots(int count) {
    FairQueue.Refusal refusal =
        _ -> new RpcException(Reason.UNREACHABLE, "too many streams are open");
    return FairQueue.forHolding(count, QueueLimits.of(count, MAX_WAIT, refusal));
  }

  private FairQueue.Slot admit(String method) {
    if (!methods.permits(caller, method)) {
      throw ServerCallHandler.refusal(caller);
    }
    return streams.await(CallerId.ofAddress(peer.ip()));
  }

  private void completeOnEventLoop(ChannelHandlerContext context, RequestStream in) {
    try {
      context.executor().execute(() -> completed(context, in));
    } catch (RejectedExecutionException closed) {
      LOG.debug("the server was closed during a stream", closed);
    }
  }

  /// Discards the rest of the request, so that the caller can finish sending it and read the
  /// response.
  private void completed(ChannelHandlerContext context, RequestStream in) {
    responseEnded = true;
    stopHeartbeats();
    in.discard();
    if (!requestEnded) {
      context
          .pipeline()
          .addFirst(new ReadTimeoutHandler(RequestStream.STALL_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }
    closeIfDone(context);
  }

  private void closeIfDone(ChannelHandlerContext context) {
    if (requestEnded && responseEnded) {
      var _ = context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
  }

  private void stopHeartbeats() {
    if (heartbeats != null) {
      heartbeats.cancel(false);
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
    stopHeartbeats();
    if (request != null) {
      request.connectionLost();
    }
    if (response != null) {
      response.writabilityChanged();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.atDebug()
        .addKeyValue("address", context.channel().remoteAddress())
        .setCause(cause)
        .log("RPC stream failed");
    var _ = context.close();
  }
}
