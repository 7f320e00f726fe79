package org.consulkv.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayDeque;
import java.util.Queue;

/// Passes input on in small pieces, and yields to the other connections of the event loop, which
/// include those of Raft. One read can contain thousands of frames that each cause work and a
/// reply. Nothing is read while input waits here.
///
/// Threading: confined to the event loop of the connection.
final class InputPacer extends ChannelDuplexHandler {
  static final int PIECE_BYTES = 512;

  private final Queue<ByteBuf> waiting = new ArrayDeque<>();
  private final TimeSlice slice = new TimeSlice();
  private long busyNanos;
  private boolean wanted = true;
  private boolean scheduled;

  /// Stops or continues the input. Later handlers use this instead of the channel's `autoRead`.
  static void setReading(ChannelHandlerContext later, boolean reads) {
    ChannelHandlerContext context = later.pipeline().context(InputPacer.class);
    if (context == null) {
      later.channel().config().setAutoRead(reads);
    } else if (context.handler() instanceof InputPacer pacer && pacer.wanted != reads) {
      pacer.wanted = reads;
      pacer.arrangeNext(context);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    waiting.add((ByteBuf) message);
    pass(context);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    busyNanos = 0;
    context.fireChannelReadComplete();
  }

  private void pass(ChannelHandlerContext context) {
    while (wanted && busyNanos < slice.nanos() && !waiting.isEmpty()) {
      ByteBuf next = waiting.element();
      long startNanos = context.executor().ticker().nanoTime();
      context.fireChannelRead(
          next.readableBytes() > PIECE_BYTES
              ? next.readRetainedSlice(PIECE_BYTES)
              : waiting.remove());
      busyNanos += context.executor().ticker().nanoTime() - startNanos;
    }
    arrangeNext(context);
  }

  private void arrangeNext(ChannelHandlerContext context) {
    context.channel().config().setAutoRead(wanted && waiting.isEmpty());
    if (wanted && !waiting.isEmpty() && !scheduled) {
      scheduled = true;
      slice.scheduleNext(context.executor(), () -> nextTurn(context));
    }
  }

  private void nextTurn(ChannelHandlerContext context) {
    scheduled = false;
    if (!waiting.isEmpty()) {
      busyNanos = 0;
      pass(context);
      channelReadComplete(context);
    }
  }

  /// Decoders ask for input by themselves while `autoRead` is off.
  @Override
  public void read(ChannelHandlerContext context) {
    if (wanted && waiting.isEmpty()) {
      context.read();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    handlerRemoved(context);
    context.fireChannelInactive();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    waiting.forEach(ByteBuf::release);
    waiting.clear();
  }
}
