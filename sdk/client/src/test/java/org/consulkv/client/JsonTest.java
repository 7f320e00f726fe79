package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import java.util.List;
import java.util.Map;
import org.consulkv.protocol.json.JsonError;
import org.junit.jupiter.api.Test;

class JsonTest {
  @Test
  void readsWhatItWrote() {
    byte[] value = {0, -1, -2};
    Json json =
        Json.parse(Json.write(Map.of("Flags", -1L, "Value", value, "Tags", List.of("<ż😀\"\n"))));
    assertThat(json.get("Flags").number()).isEqualTo(-1);
    assertThat(json.get("Value").bytes()).isEqualTo(value);
    assertThat(json.get("Tags").names()).containsExactly("<ż😀\"\n");
    assertThat(json.get("Missing").get("Meta").strings()).isEmpty();
    assertThat(Json.write(List.of(-1L, -1, true)))
        .asString(UTF_8)
        .isEqualTo("[18446744073709551615,-1,true]");
  }

  @Test
  void reportsAnythingButTheExpectedTypeAsMalformed() {
    for (String body :
        List.of(
            "", "<html>", "[1]", "{\"a\":\"1\"}", "{\"a\":1} x", "{\"a\":18446744073709551616}")) {
      assertThatThrownBy(() -> Json.parse(body.getBytes(UTF_8)).get("a").number(), body)
          .isInstanceOfSatisfying(
              ConsulException.class,
              e -> assertThat(e.kind()).isEqualTo(ConsulException.Kind.MALFORMED_RESPONSE));
    }
  }

  @Test
  void keepsTheExactTextOfMembers() {
    assertThat(
            Json.members(
                "{\"ż\": \"\\u0041\", \"b\": 1.50 , \"c\": null, \"d\": [ \"ó\",\n1e3 ] }"))
        .containsExactly(entry("ż", "A"), entry("b", "1.50"), entry("d", "[ \"ó\",\n1e3 ]"));
    assertThat(Json.members("[true, null, { }]"))
        .containsExactly(entry("0", "true"), entry("2", "{ }"));
  }

  @Test
  void refusesMembersWithRepeatedNamesOrTextAfterTheEnd() {
    for (String text : List.of("{\"a\":1,\"a\":2}", "[{\"a\":1,\"a\":2}]", "[1] 2", "[1")) {
      assertThatThrownBy(() -> Json.members(text), text).isInstanceOf(JsonError.class);
    }
  }
}
