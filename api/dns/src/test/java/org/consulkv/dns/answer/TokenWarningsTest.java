package org.consulkv.dns.answer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.dns.message.TokenProblem.RESTRICTED;
import static org.consulkv.dns.message.TokenProblem.UNKNOWN;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TokenWarningsTest {
  @Test
  void reportsEachProblemAtOnceAndThenOnceInAnInterval() {
    AtomicLong nanos = new AtomicLong(-5);
    TokenWarnings warnings = new TokenWarnings(nanos::get);

    assertThat(warnings.isDue(RESTRICTED)).isTrue();
    nanos.addAndGet(TokenWarnings.INTERVAL.toNanos() - 1);
    assertThat(warnings.isDue(RESTRICTED)).isFalse();
    assertThat(warnings.isDue(UNKNOWN)).isTrue();
    nanos.incrementAndGet();
    assertThat(warnings.isDue(RESTRICTED)).isTrue();
  }
}
