package org.consulkv.base.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import org.consulkv.base.binary.Bytes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GoBase64Test {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=",
        "AAECAwQFBgcICQoLDA0ODw==",
        "AAECAwQF\r\nBgcICQoLDA0ODw==\n",
        "AAEC\r\n+/8=\r\n"
      })
  void decodesValidTextAndIgnoresLineBreaks(String text) {
    assertThat(GoBase64.decode(text.getBytes(UTF_8)))
        .isEqualTo(new GoBase64(Bytes.owning(Base64.getMimeDecoder().decode(text)), ""));
  }

  @ParameterizedTest
  @CsvSource({"x,0", "abcd!,4", "abcdab,4", "ab=,3", "a===,1", "ab==x,4", "abé,2"})
  void findsErrorsAtGosPositions(String text, int position) {
    assertThat(GoBase64.decode(text.getBytes(UTF_8)).error())
        .isEqualTo("illegal base64 data at input byte " + position);
  }
}
