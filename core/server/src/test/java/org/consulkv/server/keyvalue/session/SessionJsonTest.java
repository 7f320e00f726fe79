package org.consulkv.server.keyvalue.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.consulkv.server.format.json.JsonDecodeException;
import org.junit.jupiter.api.Test;

class SessionJsonTest {
  @Test
  void readsSmallNumbersAsSecondsAndOthersAsNanoseconds() throws JsonDecodeException {
    Map<String, Duration> delays =
        Map.ofEntries(
            Map.entry("0", Duration.ZERO),
            Map.entry("90", Duration.ofSeconds(90)),
            Map.entry("999", Duration.ofSeconds(999)),
            Map.entry("1000", Duration.ofNanos(1_000)),
            Map.entry("20000000000", Duration.ofSeconds(20)),
            Map.entry("\"0s\"", Duration.ZERO),
            Map.entry("\"1m1s\"", Duration.ofSeconds(61)));
    for (Map.Entry<String, Duration> one : delays.entrySet()) {
      assertThat(read("{\"LockDelay\": " + one.getKey() + "}").lockDelay())
          .as(one.getKey())
          .isEqualTo(one.getValue());
    }
    assertThat(read("{}").lockDelay()).isNull();
    assertThat(read("{\"LockDelay\": null}").lockDelay()).isNull();
    for (String malformed : List.of("\"\"", "\"15\"", "\"s\"", "\"1 s\"")) {
      assertThatThrownBy(() -> read("{\"LockDelay\": " + malformed + "}"))
          .as(malformed)
          .isInstanceOf(JsonDecodeException.class);
    }
  }

  @Test
  void distinguishesMissingFromEmptyChecks() throws JsonDecodeException {
    List<String> health = NewSession.DEFAULT_NODE_CHECKS;
    assertThat(read("{}").nodeChecks()).isEqualTo(health);
    assertThat(read("{\"checks\": []}").nodeChecks()).isEmpty();
    assertThat(read("{\"Checks\": null}").nodeChecks()).isEmpty();
    assertThat(read("{\"NodeChecks\": []}").nodeChecks()).isEmpty();
    assertThat(read("{\"NodeChecks\": null}").nodeChecks()).isNull();
    assertThat(read("{\"NodeChecks\": [\"ü\"], \"Checks\": []}").nodeChecks()).containsExactly("ü");

    NewSession older = read("{\"Checks\": [\"disk\"]}");
    assertThat(older.nodeChecks()).isEqualTo(health);
    assertThat(older.checks()).containsExactly("disk");
  }

  private static NewSession read(String body) throws JsonDecodeException {
    return SessionJson.request(body.getBytes(UTF_8), "n1", NodeChoice.AGENT).session();
  }
}
