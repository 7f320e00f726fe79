package org.consulkv.server.format.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class JsonReaderTest {
  private static final String ALL_KINDS =
      "{\"a\":[1,-0,2147483648,9223372036854775808,1.50,1e400,true,false,null,\"\\u00fc\"],\"\":{},\"b\":[[],{\"c\":null}]}";

  private static JsonNode read(String text) throws JsonDecodeException {
    return JsonReader.read(text.getBytes(UTF_8));
  }

  @ParameterizedTest
  @ValueSource(strings = {ALL_KINDS, "null", "7", "\"text\""})
  void buildsTheSameTreeAsJackson(String text) throws Exception {
    assertThat((Object) read(text)).isEqualTo(new ObjectMapper().readTree(text));
  }

  @Test
  void ignoresTextAfterTheFirstValue() throws Exception {
    assertThat(read("{} and more").toString()).isEqualTo("{}");
  }

  @Test
  void refusesAWholeNumberThatNoDoubleCanHold() throws Exception {
    JsonObject object = JsonObject.of(read("{\"a\":" + "9".repeat(400) + "}"));

    assertThatThrownBy(() -> object.number("a")).isInstanceOf(JsonDecodeException.class);
  }

  @Test
  void movesARepeatedFieldToTheEnd() throws Exception {
    assertThat(read("{\"a\":null,\"A\":2,\"a\":[3]}").toString()).isEqualTo("{\"A\":2,\"a\":[3]}");
  }

  @Test
  void countsOnlyTheDigitsOfNumbers() {
    byte[] body = "{\"1\":[\"2\\\"3\",-90.5e+7,8],\"4".getBytes(UTF_8);

    assertThat(JsonReader.countDigits(body)).isEqualTo(5);
  }

  @Test
  void refusesEveryTruncatedDocument() {
    for (int length = 0; length < ALL_KINDS.length(); length++) {
      String start = ALL_KINDS.substring(0, length);
      assertThatThrownBy(() -> read(start), "%s", start).isInstanceOf(JsonDecodeException.class);
    }
  }

  @Test
  void refusesDeepNesting() {
    assertThatThrownBy(() -> read("[".repeat(30_000) + "]".repeat(30_000)))
        .isInstanceOf(JsonDecodeException.class)
        .hasMessageContaining("nesting");
  }
}
