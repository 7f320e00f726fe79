package org.consulkv.server.format.json;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.hcl.JsonSyntaxParser;
import org.consulkv.hcl.SyntaxException;
import org.junit.jupiter.api.Test;

class JsonDocumentTest {
  private static final String MIXED =
      """
      {"b": [2.0, 1.5, {"z": null, "y": true}, []], "c0": {}, "an": "x", "B": 1, "an": "last"}\
      """;

  @Test
  void sortsNamesAtEveryDepthAndKeepsTheLastOfARepeatedName() throws SyntaxException {
    assertThat(JsonDocument.parse(MIXED))
        .isEqualTo(
            """
            {"B":1,"an":"last","b":[2,1.5,{"y":true,"z":null},[]],"c0":{}}\
            """);
  }

  @Test
  void givesTextAndTreeTheSameForm() throws SyntaxException {
    assertThat(JsonDocument.parse(MIXED))
        .isEqualTo(JsonDocument.of(JsonSyntaxParser.parse(MIXED).plain()));
  }

  @Test
  void storesAnEmptyObjectAsNoText() throws SyntaxException {
    assertThat(JsonDocument.parse("{ }")).isEmpty();
    assertThat(JsonDocument.parse("")).isEmpty();
  }
}
