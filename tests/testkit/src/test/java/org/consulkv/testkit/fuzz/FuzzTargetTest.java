package org.consulkv.testkit.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class FuzzTargetTest {
  @Test
  void acceptsTheDeclaredErrorOnlyFromTheDecoder() throws Exception {
    FuzzTarget.attempt(NumberFormatException.class, () -> Integer.parseInt("a"));

    assertThatThrownBy(() -> FuzzTarget.attempt(IOException.class, () -> Integer.parseInt("a")))
        .isInstanceOf(NumberFormatException.class);
    assertThatThrownBy(() ->
            FuzzTarget.attempt(
                NumberFormatException.class,
                () -> "a",
                text -> assertThat(Integer.parseInt(text)).isZero()))
        .isInstanceOf(NumberFormatException.class);
  }

  @Test
  void reportsADecoderThatTrustsALength() throws Exception {
    FuzzTarget target =
        new FuzzTarget() {
          @Override
          protected void decode(byte[] input) {
            assertThat(new byte[input[0] << 20]).isNotEmpty();
          }
        };

    target.check(new byte[] {1});
    assertThatThrownBy(() -> target.check(new byte[] {20})).hasMessageContaining("allocated");
  }

  @Test
  void printsAnyInputAsALineOfTheCorpus() {
    byte[] input = "#$1\\x41\\\n\0\u00ff ".getBytes(ISO_8859_1);

    assertThat(Corpus.line(input)).matches("[^#][!-~]*");
    assertThat(Corpus.input(Corpus.line(input))).isEqualTo(input);
  }

  @Test
  void repeatsMarkedParts() {
    assertThat(Corpus.expand("a<*bc*>d".getBytes(UTF_8)))
        .asString(UTF_8)
        .isEqualTo("a" + "bc".repeat(8192) + "d");
  }
}
