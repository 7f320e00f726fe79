package org.consulkv.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PercentEscapesTest {
  @ParameterizedTest
  @CsvSource({"100%, 100%", "%zz%20%2, %zz %2", "%-1+%2525, %-1+%25", "a%FFb%c3%bc, a\uFFFDbü"})
  void keepsTheTextAroundAnInvalidEscape(String text, String decoded) {
    assertThat(PercentEscapes.decode(text)).isEqualTo(decoded);
  }
}
