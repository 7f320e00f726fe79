package org.consulkv.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelProgressivePromise;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.handler.ssl.SslHandler;
import java.nio.channels.ClosedChannelException;

/// Passes output to TLS in pieces. A long flush yields to the other connections of the event loop,
/// which include those of Raft. [SslHandler] encrypts all that it has before it sends any of it.
/// That can take seconds, after which the caller considers the server dead.
///
/// Waiting output counts for the channel's writability.
///
/// Threading: confined to the event loop of the connection.
final class OutputPacer extends ChannelOutboundHandlerAdapter {
  static final int PIECE_BYTES = 64 << 10;

  /// Enough for a last message such as GOAWAY, but not for a backlog that a close should discard.
  static final int PIECES_AT_CLOSE = 16;

  private final PendingWriteQueue waiting;
  private final TimeSlice slice = new TimeSlice();

  /// Set while a turn is running or scheduled.
  private boolean passing;

  private boolean closing;

  OutputPacer(Channel channel) {
    waiting = new PendingWriteQueue(channel);
  }

  /// Paces the output of the handlers that are added next. Plaintext needs no pacing.
  static void addIfEncrypted(ChannelPipeline pipeline) {
    if (pipeline.get(SslHandler.class) != null) {
      pipeline.addLast(new OutputPacer(pipeline.channel()));
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    ByteBuf bytes = (ByteBuf) message;
    while (bytes.readableBytes() > PIECE_BYTES) {
      waiting.add(bytes.readRetainedSlice(PIECE_BYTES), progressOf(promise, context.newPromise()));
    }
    waiting.add(bytes, promise);
  }

  /// Reports each piece that was sent as progress of its message, which TLS does not.
  private static ChannelPromise progressOf(ChannelPromise message, ChannelPromise piece) {
    return message instanceof ChannelProgressivePromise whole
        ? piece.addListener(_ -> whole.tryProgress(0, -1))
        : piece;
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    if (!passing) {
      passing = true;
      pass(context);
    }
  }

  private void pass(ChannelHandlerContext context) {
    long startNanos = context.executor().ticker().nanoTime();
    while (!waiting.isEmpty()) {
      if (context.executor().ticker().nanoTime() - startNanos >= slice.nanos()) {
        slice.scheduleNext(context.executor(), () -> pass(context));
        return;
      }
      sendPiece(context);
    }
    passing = false;
  }

  /// Short messages share a flush.
  private void sendPiece(ChannelHandlerContext context) {
    int length = 0;
    while (length < PIECE_BYTES && waiting.current() instanceof ByteBuf next) {
      length += next.readableBytes();
      var _ = context.write(next.retain(), waiting.remove());
    }
    context.flush();
  }

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    if (!closing) {
      closing = true; // each failed write closes the connection again
      for (int i = 0; i < PIECES_AT_CLOSE && !waiting.isEmpty(); i++) {
        sendPiece(context);
      }
    }
    var _ = context.close(promise);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    waiting.removeAndFailAll(new ClosedChannelException());
  }
}
