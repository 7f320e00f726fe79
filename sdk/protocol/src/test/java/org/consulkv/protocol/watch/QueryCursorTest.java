package org.consulkv.protocol.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.protocol.http.BlockingQuery;
import org.consulkv.protocol.watch.QueryCursor.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueryCursorTest {
  private static final Duration WAIT = Duration.ofMinutes(1);

  @ParameterizedTest
  @CsvSource({
    "INDEX, 60, 5, index=5 5s",
    "INDEX, 60, 5 5, index=5 60s",
    "INDEX, 60, 5 5 5, index=5 5s",
    "INDEX, 60, 5 6, index=6 5s",
    "INDEX, 10, 5, index=5 10s",
    "INDEX, 60, 0, index=1 5s",
    "INDEX, 60, 9 3, none",
    "INDEX, 60, 9 3 3, index=3 5s",
    "UNORDERED_INDEX, 60, 9 3, index=3 60s",
    "HASH, 60, b a, hash=a 60s"
  })
  void choosesTheNextQuery(Kind kind, int seconds, String answers, String expected) {
    var cursor = new QueryCursor(kind);
    Duration wait = Duration.ofSeconds(seconds);
    BlockingQuery query = cursor.next("", wait, 0);
    assertThat(query).isNull();
    for (String answer : answers.split(" ", -1)) {
      cursor.answered(answer);
      query = cursor.next("", wait, 0);
    }
    assertThat(
            query == null
                ? "none"
                : query.name() + "=" + query.cursor() + " " + query.maxWait().toSeconds() + "s")
        .isEqualTo(expected);
  }

  @Test
  void startsOverWithANewToken() {
    var cursor = new QueryCursor();
    cursor.answered(5);
    assertThat(cursor.next("a", WAIT, 0)).isNotNull();
    cursor.answered(5);
    assertThat(cursor.next("b", WAIT, 0)).isNull();
  }

  @Test
  void pacesOnlyAnswersWithoutNews() {
    var cursor = new QueryCursor();
    assertThat(cursor.next("", WAIT, 0)).isNull();
    cursor.answered(5);
    assertThat(cursor.pause(0)).isZero();
    cursor.answered(5);
    assertThat(cursor.pause(30_000_000)).isEqualTo(Duration.ofMillis(70));
    assertThat(cursor.pause(200_000_000)).isZero();
  }
}
