package org.consulkv.interop.rpc.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.util.Optional;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.interop.rpc.transport.RequestReader.Received;

/// Carries calls directly on a connection. Replies are sent as their calls end.
///
/// Threading: confined to the event loop of the connection.
final class PlainCallCodec extends CallCodec {
  private final RequestReader requests = newReader();
  private long calls;

  PlainCallCodec(CallFormat format) {
    super(format);
  }

  @Override
  void decode(ChannelHandlerContext context, ByteBuf in) throws MalformedException {
    int count = in.readableBytes();
    requests.add(in, count);
    while (!hasFailed()) {
      Optional<Received> request = requests.next(calls);
      if (request.isEmpty()) {
        break;
      }
      execute(context, calls++, request.get());
    }
    hold(context, count, requests.memoryBytes());
  }

  @Override
  void send(
      ChannelHandlerContext context,
      long call,
      ByteBuf reply,
      boolean counted,
      ChannelPromise written) {
    var _ = context.write(reply, written);
  }

  /// There are no heartbeats, so a caller may be silent while it waits.
  @Override
  void idle(ChannelHandlerContext context, boolean first) {
    if (!first && !(hasOpenCalls() && context.channel().isWritable())) {
      close(context);
    }
  }

  /// This also ends the connection of an anonymous caller after its one call.
  @Override
  void stopped(ChannelHandlerContext context) {
    var _ = context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
  }
}
