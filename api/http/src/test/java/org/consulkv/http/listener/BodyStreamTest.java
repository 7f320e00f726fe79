package org.consulkv.http.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BodyStreamTest {
  @Test
  void failsWhenTheClientStopsSending() throws IOException {
    var body = new BodyStream(new EmbeddedChannel(), () -> {}, Duration.ofMillis(1));
    assertThat(body.offer(Unpooled.wrappedBuffer(new byte[] {7}))).isTrue();
    assertThat(body.read()).isEqualTo(7);
    assertThatIOException().isThrownBy(body::read).withMessageContaining("less than 64 KiB");
  }
}
