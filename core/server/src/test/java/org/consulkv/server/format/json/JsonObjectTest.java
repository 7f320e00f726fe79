package org.consulkv.server.format.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonObjectTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 28, 29, 3000})
  void theLastOfRepeatedFieldsCountsInAnyCase(int otherFields) throws JsonDecodeException {
    String others =
        IntStream.range(0, otherFields).mapToObj(i -> "'f" + i + "':0,").collect(joining());
    String body = "{" + others + "'port':1,'Port':2,'port':3,'m':{},'M':{},'m':{'a':'b'}}";

    JsonObject object = JsonObject.of(JsonReader.read(body.replace('\'', '"').getBytes(UTF_8)));

    assertThat(object.int32("PORT")).isEqualTo(3);
    assertThat(object.textMap("M")).containsEntry("a", "b");
    assertThat(object.mentions("absent")).isFalse();
  }
}
