package org.consulkv.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QuotingTest {
  private static final String TEXT = "é\"\\\n\u0001<";

  @Test
  void escapesControlCharactersLikeGo() {
    assertThat(Quoting.go(TEXT + "\u0085")).isEqualTo("\"é\\\"\\\\\\n\\x01<\\u0085\"");
  }

  @Test
  void alsoEscapesHtmlInJson() {
    assertThat(Quoting.json(TEXT)).isEqualTo("\"é\\\"\\\\\\n\\u0001\\u003c\"");
  }
}
