package org.consulkv.state.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StatusHistoryTest {
  private static StatusHistory changedAt(long... minutes) {
    StatusHistory history = StatusHistory.EMPTY;
    for (long minute : minutes) {
      String status = history.status().equals(Check.PASSING) ? Check.CRITICAL : Check.PASSING;
      history = history.with(minute * 60_000, status, "at " + minute);
    }
    return history;
  }

  @Test
  void keepsTheLatestChangesAndCountsAll() {
    StatusHistory history = changedAt(LongStream.rangeClosed(1, 100).toArray());

    assertThat(history.count()).isEqualTo(100);
    assertThat(history.sinceMillis()).isEqualTo(100 * 60_000);
    assertThat(history.changes()).hasSize(StatusHistory.MAX_CHANGES);
    assertThat(history.changes().getLast().output()).isEqualTo("at 91");
  }

  @Test
  void flapsAfterFiveChangesWithinTenMinutes() {
    assertThat(changedAt(1, 2, 3, 4, 5).isFlapping()).isFalse();
    assertThat(changedAt(1, 2, 3, 4, 5, 12).isFlapping()).isTrue();
    assertThat(changedAt(1, 2, 3, 4, 5, 13).isFlapping()).isFalse();
  }

  @Test
  void doesNotFlapIfTheTimesAreUnknown() {
    assertThat(changedAt(0, 0, 0, 0, 0, 0).isFlapping()).isFalse();
  }

  @Test
  void keepsBothEndsOfALongOutputAndSplitsNoCharacter() {
    for (String padding : new String[] {"", "x"}) {
      String output = "GET" + padding + "😀".repeat(500) + padding + "refused";
      String kept = StatusHistory.EMPTY.with(1, Check.CRITICAL, output).changes().get(0).output();

      assertThat(kept).startsWith("GET").endsWith("refused");
      assertThat(kept).hasSizeLessThanOrEqualTo(StatusHistory.MAX_OUTPUT_LENGTH);
      assertThat(new String(kept.getBytes(UTF_8), UTF_8)).isEqualTo(kept);
    }
  }

  @Test
  void limitsTheLengthOfAStatus() {
    String status = "x".repeat(100_000);
    StatusHistory history = StatusHistory.EMPTY.with(1, status, "");

    assertThat(history.status()).hasSizeLessThanOrEqualTo(StatusHistory.MAX_OUTPUT_LENGTH);
    assertThat(history.differsFrom(status)).isFalse();
  }

  @Test
  void omitsTheWordsAtItsOwnCutOnly() {
    for (String padding : new String[] {"x", "😀"}) {
      String url = "GET http://h/?pad=" + padding.repeat(300) + "&key=secret: down";
      for (String end : new String[] {"", "!"}) {
        assertThat(StatusHistory.withoutSecrets("expired: " + StatusHistory.shortened(url + end)))
            .isEqualTo("expired: GET http://h/?... ... down" + end);
      }
    }
    assertThat(StatusHistory.withoutSecrets("disk ... ok")).isEqualTo("disk ... ok");
  }
}
