package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import java.util.List;
import java.util.Map;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.junit.jupiter.api.Test;

class JsonTest {
  @Test
  void readsWhatItWrote() {
    byte[] value = {0, -1, -2};
    String text = JsonWriter.compact(Map.of("Flags", -1L, "Value", value, "Key", "<ż😀\"\n"));
    var entry = new KvEntry(Answer.parse(text.getBytes(UTF_8), JsonObject::expect));
    assertThat(entry.flags()).isEqualTo(-1);
    assertThat(entry.bytes()).isEqualTo(value);
    assertThat(entry.key()).isEqualTo("<ż😀\"\n");
    assertThat(entry.session()).isEmpty();
    assertThat(JsonWriter.compact(List.of(-1L, -1, true)))
        .isEqualTo("[18446744073709551615,-1,true]");
  }

  @Test
  void reportsAnythingButTheExpectedTypeAsMalformed() {
    for (String body :
        List.of(
            "", "<html>", "[1]", "{\"a\":\"1\"}", "{\"a\":1} x", "{\"a\":18446744073709551616}")) {
      assertThatThrownBy(
              () -> Answer.parse(body.getBytes(UTF_8), json -> JsonObject.expect(json).number("a")),
              body)
          .isInstanceOfSatisfying(
              ConsulException.class,
              e -> assertThat(e.kind()).isEqualTo(ConsulException.Kind.MALFORMED_RESPONSE));
    }
  }

  @Test
  void keepsTheExactTextOfMembers() {
    assertThat(
            ConfigNode.members(
                "{\"ż\": \"\\u0041\", \"b\": 1.50 , \"c\": null, \"d\": [ \"ó\",\n1e3 ] }"))
        .containsExactly(entry("ż", "A"), entry("b", "1.50"), entry("d", "[ \"ó\",\n1e3 ]"));
    assertThat(ConfigNode.members("[true, null, { }]"))
        .containsExactly(entry("0", "true"), entry("2", "{ }"));
  }

  @Test
  void refusesMembersWithRepeatedNamesOrTextAfterTheEnd() {
    for (String text : List.of("{\"a\":1,\"a\":2}", "[{\"a\":1,\"a\":2}]", "[1] 2", "[1")) {
      assertThatThrownBy(() -> ConfigNode.members(text), text).isInstanceOf(JsonError.class);
    }
  }
}
