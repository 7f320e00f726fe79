package org.consulkv.protocol.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Reading and printing an array element by element gives the same text as doing so at once.
class JsonElementsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"", "[", "[]", " [ ] ", "[]x", "[1,]", "[,1]", "[1 2]", "[1]]", "[null,[{}]]"})
  void acceptsAndRefusesTheSameTexts(String text) {
    assertSameResult(text);
  }

  @Test
  void handlesElementsOfAnyLength() {
    var text = new StringBuilder("[0");
    for (int length = 1; length < 100_000; length += length / 8 + 1) {
      text.append(",{\"a\":\"").append("é\\n".repeat(length)).append("\"},").append(length);
    }
    assertSameResult(text + "]");
  }

  private static void assertSameResult(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    String streamed =
        resultOf(() -> {
          List<String> pieces = new ArrayList<>();
          JsonWriter.print(JsonReader.elements(new ByteArrayInputStream(bytes)), " ", pieces::add);
          return String.join("\n", pieces);
        });
    assertThat(streamed)
        .isEqualTo(resultOf(() -> JsonWriter.indented(JsonReader.read(bytes), " ")));
  }

  private static String resultOf(Supplier<String> formatted) {
    try {
      return formatted.get();
    } catch (JsonError e) {
      return e.text();
    }
  }
}
