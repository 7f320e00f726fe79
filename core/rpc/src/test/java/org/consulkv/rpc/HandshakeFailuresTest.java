package org.consulkv.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.NotSslRecordException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HandshakeFailuresTest {
  @Test
  void warnsOnceAMinuteForEachHostAndReasonAndOnlySoOften() {
    AtomicLong nanos = new AtomicLong();
    var failures = new HandshakeFailures("https", nanos::get);
    assertThat(failures.mayWarn("a", "expired")).isTrue();
    assertThat(failures.mayWarn("a", "expired")).isFalse();
    assertThat(IntStream.range(0, 100).filter(i -> failures.mayWarn("b" + i, "expired")).count())
        .isEqualTo(HandshakeFailures.MAX_WARNINGS - 1);
    nanos.set(Duration.ofMinutes(1).toNanos());
    assertThat(failures.mayWarn("a", "expired")).isTrue();
  }

  @Test
  void doesNotRepeatWhatAPeerSentInPlainText() {
    assertThat(HandshakeFailures.reason(new RuntimeException(new NotSslRecordException("token"))))
        .isEqualTo("the peer does not use TLS");
  }
}
