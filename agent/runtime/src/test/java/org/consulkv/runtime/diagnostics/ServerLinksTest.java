package org.consulkv.runtime.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerLinksTest {
  @ParameterizedTest
  @CsvSource({"10000, 0", "14000, 0", "18000, 0", "20000, 2000", "3000, -7000"})
  void theDurationOfACallIsNoOffsetOfTheClock(long otherMillis, long offsetMillis) {
    Instant sent = Instant.ofEpochSecond(10);
    assertThat(ServerLinks.leastOffsetMillis(sent, otherMillis, sent.plusSeconds(8)))
        .isEqualTo(offsetMillis);
  }
}
