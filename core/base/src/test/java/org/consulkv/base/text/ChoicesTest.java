package org.consulkv.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChoicesTest {
  private static final List<String> WORDS = List.of("key", "key_prefix", "Node");

  @Test
  void listsWordsAsInASentence() {
    assertThat(Choices.list(List.of("a"))).isEqualTo("a");
    assertThat(Choices.list(List.of("a", "b"))).isEqualTo("a or b");
    assertThat(Choices.list(List.of("a", "b", "c"))).isEqualTo("a, b or c");
  }

  @ParameterizedTest
  @CsvSource({"keys, key", "kye, key", "ky, key", "KEYPREFIX, key_prefix", "mode, Node"})
  void suggestsTheNearestWordForAMisspelling(String word, String nearest) {
    assertThat(Choices.hint(word, WORDS)).isEqualTo("did you mean \"" + nearest + "\"?");
  }

  @Test
  void listsAllWordsIfNoneIsSimilar() {
    for (String word : List.of("", "nosuch", "k".repeat(1_000_000))) {
      assertThat(Choices.hint(word, WORDS)).isEqualTo("expected key, key_prefix or Node");
    }
  }
}
