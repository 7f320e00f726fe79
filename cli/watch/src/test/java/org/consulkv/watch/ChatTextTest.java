package org.consulkv.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChatTextTest {
  private static final String START = "Key db failed: ";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "@channel",
        "x.@here",
        "[x](http://a.test)",
        "[a b](//a.test)",
        "![x](a)",
        "www.a.test",
        "https://a.test",
        "*a*",
        "_a_",
        "~~a~~",
        "~town",
        "#tag",
        ":fire:",
        "$x$",
        "a|b",
        "`` ` @all",
        "\\` @all `",
        "```@all```"
      })
  void markupIsOnlyInCodeSpans(String output) {
    String text = chat(output);
    assertThat(text).startsWith(START).doesNotContainPattern("(?<!\\w)@\\w");
    assertThat(text.substring(START.length()).replaceAll("(^| )`[^` ]+`", "")).isEmpty();
  }

  @Test
  void ordinaryTextStaysAsItIs() {
    String output = "dial tcp 10.0.0.1:5432: my_db (a/b) said \"no\", 100% - ü";
    assertThat(chat(output)).isEqualTo(START + output);
    assertThat(chat("<!channel> & co")).isEqualTo(START + "&lt;!channel&gt; &amp; co");
  }

  @ParameterizedTest
  @ValueSource(strings = {"@all ", "&", "@all&", "\uD83D\uDE00", "a"})
  void aCutLeavesCodeSpansAndEntitiesWhole(String part) {
    String text = chat(part.repeat(700));
    assertThat(text).hasSizeBetween(100, 600).contains("...").doesNotContainPattern("&(?!amp;)");
    assertThat(text.replaceAll("`[^` ]+`", "")).doesNotContain("`", "@");
    assertThat(text.codePoints()).noneMatch(it -> Character.getType(it) == Character.SURROGATE);
  }

  private static String chat(String output) {
    JsonObject row =
        new JsonObject()
            .put("Kind", "key")
            .put("Key", "db")
            .put("To", "critical")
            .put("Failure", true)
            .put("Reason", output);
    byte[] input = ActivityText.handlerInput(List.of(row), true).getBytes(UTF_8);
    return ((JsonObject) Objects.requireNonNull(JsonReader.read(input))).text("text");
  }
}
