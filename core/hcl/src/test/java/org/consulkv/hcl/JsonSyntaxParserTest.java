package org.consulkv.hcl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class JsonSyntaxParserTest {
  @Test
  void jsonBecomesTheSameTreeAsHcl() throws SyntaxException {
    assertThat(
            SyntaxNodeText.of(
                JsonSyntaxParser.parse("{\"a\": [1, 1.5, true, null], \"b\": {\"c\": \"d\"}}")))
        .isEqualTo("{a: [1, 1.5, true, null], b: {c: \"d\"}}");
  }

  @Test
  void jsonKeepsTheLastOfEqualNames() throws SyntaxException {
    assertThat(SyntaxNodeText.of(JsonSyntaxParser.parse("{\"a\": 1, \"a\": 2}")))
        .isEqualTo("{a: 2}");
  }

  @Test
  void jsonThatEndsEarlyIsRefusedInTheWordsOfConsul() {
    assertRefused("{\"datacenter\":", "unexpected end of JSON input");
    assertRefused("", "unexpected end of JSON input");
    assertRefused("{\"a\": [1", "unexpected end of JSON input");
  }

  @Test
  void jsonIsRefusedWithThePlaceWhereItGoesWrong() {
    assertRefused("{\n \"a\": x}", "At 2:");
    assertRefused("{} {}", "more text after the end of the object");
    assertRefused("[]", "expected a JSON object, got a list");
    assertRefused("{'a': 1}", "At 1:");
    assertRefused("{\"a\": 1,}", "At 1:");
    assertRefused("{\"a\": 01}", "At 1:");
  }

  @Test
  void errorsDoNotNameSettingsOfTheParser() {
    for (String value : List.of("NaN", "+1", "/* a */ 1", "[1", "1".repeat(2000), "\036")) {
      assertThatThrownBy(() -> JsonSyntaxParser.parse("{\"a\": " + value + "}"))
          .isInstanceOf(SyntaxException.class)
          .hasMessageNotContainingAny("Feature", "`");
    }
  }

  private static void assertRefused(String text, String message) {
    assertThatThrownBy(() -> JsonSyntaxParser.parse(text))
        .isInstanceOf(SyntaxException.class)
        .hasMessageContaining(message);
  }
}
