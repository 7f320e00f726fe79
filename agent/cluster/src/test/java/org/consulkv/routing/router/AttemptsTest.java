package org.consulkv.routing.router;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.server.engine.log.TermPosition;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AttemptsTest {
  private final VirtualTime time = new VirtualTime();
  private final Attempts attempts = new Attempts(time, new SeededRandomSource(1));

  private void reply(long term, long index) {
    attempts.learn(new ReplyHeader("", 1, index, false, term, 0));
  }

  @ParameterizedTest
  @CsvSource({
    "1, 59, true",
    "1, 61, false",
    "5000, 9, true",
    "5000, 11, false",
    "900000, 1, true",
    "900000, 3, false"
  })
  void aPositionLastsLongerTheFewerWritesThereAre(long inFiveSeconds, int age, boolean isRecent) {
    reply(1, 100);
    time.advance(Duration.ofSeconds(5));
    reply(1, 100 + inFiveSeconds);

    time.advance(Duration.ofSeconds(age));

    assertThat(attempts.recent() != null).isEqualTo(isRecent);
  }

  @Test
  void takesNoPositionFromAServerThatIsBehind() {
    reply(2, 100);
    time.advance(Duration.ofSeconds(1));

    reply(1, 200);
    reply(2, 99);
    attempts.learn(new ReplyHeader("", 1, 300, true, 3, 0));

    assertThat(attempts.recent()).isEqualTo(new TermPosition(1, 2, 100));
  }
}
