package org.consulkv.base.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RawTextTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"636166e9", "ff", "e282", "e28241", "c080", "edb280", "f09f9280ff", "f4908080"})
  void keepsBytesThatAreNotUtf8(String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex);
    assertThat(RawText.encode(RawText.decode(bytes))).isEqualTo(bytes);
    assertThat(RawText.isUtf8(RawText.decode(bytes))).isFalse();
  }

  /// The second half of U+1F480 is the same character as an escaped byte.
  @ParameterizedTest
  @ValueSource(ints = {'a', 0xe9, 0xfffd, 0x1f480})
  void leavesTextAsItIs(int codePoint) {
    String text = Character.toString(codePoint);
    assertThat(RawText.decode(text.getBytes(UTF_8))).isEqualTo(text);
    assertThat(RawText.encode(text)).isEqualTo(text.getBytes(UTF_8));
    assertThat(RawText.isUtf8(text)).isTrue();
  }

  @Test
  void keepsEmptyArguments() {
    assertThat(RawText.decodeAll("a\0\0\0".getBytes(UTF_8))).containsExactly("a", "", "");
  }
}
