package org.consulkv.base.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFilesTest {
  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void aByteOrderMarkNamesTheEncoding(Charset encoding) throws IOException {
    for (String text : List.of("", "a", "büro\r\n", "a" + "😀".repeat(10_000))) {
      byte[] content = ("\uFEFF" + text).getBytes(encoding);

      assertThat(TextFiles.decode(content, "f")).isEqualTo(text);
      assertThat(TextFiles.hasByteOrderMark(content)).isTrue();
      assertThat(TextFiles.hasByteOrderMark(text.getBytes(UTF_8))).isFalse();
      assertThat(TextFiles.asUtf8(new ByteArrayInputStream(content), "f").readAllBytes())
          .isEqualTo(text.getBytes(UTF_8));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 4095, 4096, 4097, 8192, 20_000})
  void namesTheLineOfAnInvalidByte(int linesBefore) {
    for (String rest : List.of("ü\n\n", "é")) {
      byte[] content = ("\n".repeat(linesBefore) + rest).getBytes(ISO_8859_1);

      assertThatThrownBy(() -> TextFiles.decode(content, "f"))
          .hasMessage("f:" + (linesBefore + 1) + ": invalid UTF-8; save the text as UTF-8");
    }
  }

  @Test
  void namesTheEncodingOfTheMark() {
    byte[] cut = Arrays.copyOf("\uFEFFa\nb".getBytes(UTF_16LE), 7);

    assertThatThrownBy(() -> TextFiles.decode(cut, "f"))
        .hasMessageStartingWith("f:2: invalid UTF-16LE");
  }
}
