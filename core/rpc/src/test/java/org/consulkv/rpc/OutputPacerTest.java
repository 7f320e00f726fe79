package org.consulkv.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.rpc.OutputPacer.PIECES_AT_CLOSE;
import static org.consulkv.rpc.OutputPacer.PIECE_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OutputPacerTest {
  private final MockTicker time = Ticker.newMockTicker();
  private final List<Integer> flushes = new ArrayList<>();
  private final EmbeddedChannel channel = EmbeddedChannel.builder().ticker(time).build();

  /// Uses up a turn with each flush.
  private final class SlowEncryption extends ChannelOutboundHandlerAdapter {
    private int length;

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      ByteBuf bytes = (ByteBuf) message;
      length += bytes.readableBytes();
      bytes.release();
      var _ =
          channel.isOpen()
              ? promise.setSuccess()
              : promise.setFailure(new ClosedChannelException());
    }

    @Override
    public void flush(ChannelHandlerContext context) {
      flushes.add(length);
      length = 0;
      time.advance(1, TimeUnit.MILLISECONDS);
    }
  }

  @BeforeEach
  void addHandlers() {
    channel.pipeline().addLast(new SlowEncryption(), new OutputPacer(channel));
  }

  @Test
  void sendsALongMessageInTurnsAndBeforeLaterOnes() {
    ByteBuf message = bytes(2 * PIECE_BYTES + 1);
    ChannelFuture written = channel.pipeline().writeAndFlush(message);
    var _ = channel.pipeline().writeAndFlush(bytes(10));

    assertThat(flushes).containsExactly(PIECE_BYTES);
    assertThat(written.isDone()).isFalse();
    assertThat(channel.isWritable()).isFalse();

    channel.runPendingTasks();
    channel.runPendingTasks();

    assertThat(flushes).containsExactly(PIECE_BYTES, PIECE_BYTES, 1 + 10);
    assertThat(written.isSuccess()).isTrue();
    assertThat(channel.isWritable()).isTrue();
    assertThat(message.refCnt()).isZero();
  }

  @Test
  void sendsShortMessagesAtOnceAndTogether() {
    var _ = channel.pipeline().write(bytes(1));
    var _ = channel.pipeline().writeAndFlush(bytes(2));

    assertThat(flushes).containsExactly(1 + 2);
  }

  @Test
  void sendsALastMessageBeforeTheConnectionCloses() {
    var _ = channel.pipeline().writeAndFlush(bytes(2 * PIECE_BYTES));
    ChannelFuture last = channel.pipeline().writeAndFlush(bytes(10));

    channel.pipeline().close().syncUninterruptibly();

    assertThat(last.isSuccess()).isTrue();
  }

  @Test
  void discardsABacklogWhenTheConnectionCloses() {
    ByteBuf message = bytes(4 * PIECES_AT_CLOSE * PIECE_BYTES);
    ChannelFuture written = channel.pipeline().writeAndFlush(message);

    channel.pipeline().close().syncUninterruptibly();
    channel.runPendingTasks();

    assertThat(written.cause()).isInstanceOf(ClosedChannelException.class);
    assertThat(message.refCnt()).isZero();
  }

  private static ByteBuf bytes(int length) {
    return Unpooled.wrappedBuffer(new byte[length]);
  }
}
