package org.consulkv.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class FrameDecoderTest {
  private static final int FRAME_BYTES = 100_000;

  private final VirtualTime time = new VirtualTime();
  private final MemoryBudget input = new MemoryBudget(150_000, time);

  private EmbeddedChannel connection() {
    return new EmbeddedChannel(new FrameDecoder(FRAME_BYTES, 4, input));
  }

  private static ByteBuf beginning(int bytes) {
    return Unpooled.buffer().writeInt(FRAME_BYTES).writeZero(bytes);
  }

  @Test
  void closesAConnectionWhoseFrameMakesNoProgress() {
    EmbeddedChannel stalled = connection();
    stalled.writeInbound(beginning(90_000));
    time.advance(java.time.Duration.ofSeconds(5));
    EmbeddedChannel moving = connection();
    moving.writeInbound(beginning(90_000));

    assertThat(stalled.isOpen()).isFalse();
    assertThat(moving.isOpen()).isTrue();
    moving.finishAndReleaseAll();
  }

  @Test
  void releasesItsMemoryBudgetWhenAFrameIsComplete() {
    EmbeddedChannel connection = connection();
    connection.writeInbound(beginning(90_000));
    assertThat(input.heldBytes()).isPositive();

    connection.writeInbound(Unpooled.buffer().writeZero(10_000));
    ByteBuf frame = connection.readInbound();

    assertThat(frame.readableBytes()).isEqualTo(FRAME_BYTES);
    assertThat(input.heldBytes()).isZero();
    frame.release();
    connection.finishAndReleaseAll();
  }
}
