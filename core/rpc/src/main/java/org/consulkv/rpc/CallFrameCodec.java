package org.consulkv.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.CorruptedFrameException;
import java.time.Duration;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Converts between [Frame]s and [CallMessage]s, and answers heartbeats. While a long request is
/// being received, heartbeats show the caller that its bytes arrive.
///
/// Threading: confined to the event loop of the connection.
final class CallFrameCodec extends ChannelDuplexHandler {
  private static final Logger LOG = LoggerFactory.getLogger(CallFrameCodec.class);

  /// Shorter than the heartbeat interval of any caller.
  static final long HEARTBEAT_INTERVAL_NANOS = Duration.ofMillis(50).toNanos();

  private boolean frameReceived;
  private long lastHeartbeatNanos = System.nanoTime();

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (!(message instanceof ByteBuf frame)) {
      context.fireChannelRead(message);
      return;
    }
    frameReceived = true;
    try {
      if (!frame.isReadable(Frame.HEADER_BYTES)) {
        throw new CorruptedFrameException("the frame ends within its header");
      }
      byte type = frame.readByte();
      long call = frame.readLong();
      switch (type) {
        case Frame.REQUEST ->
            context.fireChannelRead(
                new CallMessage.Request(call, Frame.method(frame), Frame.content(frame)));
        case Frame.CANCEL -> context.fireChannelRead(new CallMessage.Cancel(call));
        case Frame.ABANDON -> context.fireChannelRead(new CallMessage.Abandon(call));
        case Frame.PING -> pong(context, call);
        default -> LOG.atDebug().addKeyValue("type", type).log("ignored a frame of unknown type");
      }
    } finally {
      frame.release();
    }
  }

  /// Sends a heartbeat if the bytes belong to an unfinished request: heartbeats that the caller
  /// requests come after it.
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    long nowNanos = System.nanoTime();
    if (!frameReceived && nowNanos - lastHeartbeatNanos > HEARTBEAT_INTERVAL_NANOS) {
      lastHeartbeatNanos = nowNanos;
      pong(context, 0);
    }
    frameReceived = false;
    context.fireChannelReadComplete();
  }

  private static void pong(ChannelHandlerContext context, long call) {
    var _ =
        context
            .writeAndFlush(Frame.empty(context.alloc(), Frame.PONG, call))
            .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    var _ = context.write(frame(context.alloc(), (CallMessage.Outbound) message), promise);
  }

  private static ByteBuf frame(ByteBufAllocator allocator, CallMessage.Outbound message) {
    return switch (message) {
      case CallMessage.Response(long call, Bytes content) ->
          Frame.response(allocator, call, content);
      case CallMessage.Failure(long call, RpcException error) ->
          Frame.failure(allocator, call, error);
      case CallMessage.Heartbeat _ -> Frame.empty(allocator, Frame.PONG, 0);
      case CallMessage.Stopping _ -> Frame.empty(allocator, Frame.STOPPING, 0);
    };
  }
}
