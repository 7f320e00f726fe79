package org.consulkv.checks.result;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class BodySampleTest {
  private final Semaphore shared = new Semaphore(10_000);

  private static ByteBuf bytes(int count) {
    return Unpooled.wrappedBuffer(new byte[count]);
  }

  @Test
  void cutsOnlyLongBodiesWhenTheSharedMemoryIsUsedUp() {
    assertThat(new BodySample(shared).write(bytes(14_096))).isTrue();
    assertThat(new BodySample(shared).write(bytes(4096))).isTrue();
    BodySample sample = new BodySample(shared);
    assertThat(sample.write(bytes(4097))).isFalse();
    assertThat(sample.shortfall().orElseThrow()).contains("too many long bodies");
  }

  @Test
  void returnsItsMemoryOnceAndTakesNoMore() {
    BodySample sample = new BodySample(shared);
    sample.write(bytes(5000));
    sample.write(bytes(5000));
    sample.release();
    sample.release();
    assertThat(sample.write(bytes(5000))).isFalse();
    assertThat(shared.availablePermits()).isEqualTo(10_000);
  }
}
