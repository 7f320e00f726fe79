package org.consulkv.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.consulkv.protocol.json.JsonWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeliveryTest {
  private static JsonObject row(int id, String name, String reason) {
    return ActivityPage.row("key", 7, "2027-01-31T03:12:00Z")
        .put("ID", id)
        .put("Key", name)
        .put("To", "critical")
        .put("Failure", true)
        .put("Reason", reason);
  }

  /// 0 stands for no answer, and `429/60` has a `Retry-After`.
  private static Outcome outcome(String answer) {
    String[] parts = (answer + "/0").split("/", -1);
    var retryAfter = Duration.ofSeconds(Long.parseLong(parts[1]));
    return answer.equals("0")
        ? Outcome.failed(Outcome.Kind.NO_ANSWER, "refused")
        : Outcome.of(new Answer(Integer.parseInt(parts[0]), "", retryAfter), false);
  }

  private static String label(JsonObject row) {
    if (row.number("ID") > 0) {
      return row.text("ID");
    }
    return (row.text("Reason").isEmpty() ? "id" : "name") + row.text("To");
  }

  @Test
  void theIdOfANoticeIsNegativeAndExactInJavaScript() {
    assertThat(JsonWriter.compact(Messages.undelivered(row(1, "a", ""), true)))
        .contains("\"ID\":-4503599627370497,");
  }

  /// Each message is its rows, and the seconds of the pause after it.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          3 | 200 | 123+0 | 0
          3 | 429/60 503/90 200 | 123+60 123+90 123+0 | 0
          1 | 429 429 429/1 | 1+1 1+2 1+4 | 1
          2 | 410 410 410 410 410 410 410 200 | 12+1 12+2 12+4 12+8 12+16 12+30 12+30 12+0 | 0
          1 | 0 0 0 0 0 | 1+1 1+2 1+4 1+8 1+8 | 1
          4 | 413 200 200 | 1234+1 12+0 34+0 | 0
          1 | 403 403 403 403 200 403 | 1+1 1+2 1+4 1+1 name1+0 1+1 | 0
          1 | 403 403 403 403 200 200 | 1+1 1+2 1+4 1+1 name1+0 1+0 | 0
          1 | 403 403 403 403 403 403 200 | 1+1 1+2 1+4 1+1 name1+16 1+1 id1+0 | 1
          1 | 403 403 403 403 403 403 403 200 | 1+1 1+2 1+4 1+1 name1+16 1+1 id1+30 1+0 | 0
          1 | 403 403 403 403 200 502 403 | 1+1 1+2 1+4 1+1 name1+0 1+1 1+2 | 1
          1 | 403 403 403 403 200 429/9 403 | 1+1 1+2 1+4 1+1 name1+0 1+9 1+1 | 0
          2 | 400 400 400 400 400 200 400 400 200 | 12+1 1+2 1+4 1+8 1+1 name1+0 1+1 2+1 name2+0 | 1
          """)
  void decidesWhatToSendAndWhen(int rows, String answers, String messages, int left) {
    List<JsonObject> waiting =
        IntStream.rangeClosed(1, rows).mapToObj(id -> row(id, "k", "")).toList();
    Delivery delivery = Delivery.START;
    List<String> sent = new ArrayList<>();
    for (String answer : answers.split(" ", -1)) {
      String message =
          delivery.message(waiting).stream().map(DeliveryTest::label).collect(Collectors.joining());
      Delivery.Step step = delivery.step(waiting, outcome(answer));
      delivery = step.next();
      waiting = waiting.subList(step.passed(), waiting.size());
      sent.add(message + "+" + delivery.pause().toSeconds());
    }

    assertThat(String.join(" ", sent)).isEqualTo(messages);
    assertThat(waiting).hasSize(left);
  }

  @Test
  void namesARowWithoutWhatMayHaveCausedItsRefusal() {
    JsonObject row = row(42, "db/primary", "DROP TABLE");

    assertThat(ActivityText.handlerInput(List.of(Messages.undelivered(row, true)), true))
        .contains("row 42", "db/primary", "-since=2027-01-31T03:12:00Z")
        .doesNotContain("DROP");
    assertThat(ActivityText.handlerInput(List.of(Messages.undelivered(row, false)), true))
        .contains("row 42")
        .doesNotContain("DROP", "primary");
  }

  @Test
  void boundsAMessageByItsSize() {
    List<JsonObject> rows =
        IntStream.rangeClosed(1, 128).mapToObj(id -> row(id, "k".repeat(450), "")).toList();
    List<JsonObject> huge = List.of(row(1, "k".repeat(200_000), ""));

    String body = ActivityText.handlerInput(Delivery.START.message(rows), true);
    var message = (JsonObject) JsonReader.read(body.getBytes(UTF_8));

    assertThat(requireNonNull(message).text("text")).hasSizeBetween(15_000, 16_000);
    assertThat(ActivityText.handlerInput(Delivery.START.message(huge), true)).hasSizeLessThan(5000);
  }
}
