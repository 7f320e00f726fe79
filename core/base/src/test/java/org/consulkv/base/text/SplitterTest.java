package org.consulkv.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SplitterTest {
  @ParameterizedTest
  @ValueSource(strings = {"", ",", "a", "a,bc", ",a", "a,", "a,,b", ",,"})
  void returnsThePiecesOfTheJdk(String text) {
    assertThat(Splitter.split(text, ',')).containsExactly(text.split(",", -1));
  }
}
