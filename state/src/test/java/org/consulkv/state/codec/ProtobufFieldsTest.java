package org.consulkv.state.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ProtobufFieldsTest {
  @Test
  void encodesTextsAsProtobufDoes() {
    for (String part : List.of("a", "\0", "é", "€", "😀", "a\ud83d", "\ude00a")) {
      for (int count : List.of(1, 42, 43, 127, 128, 20_000)) {
        String text = part.repeat(count);

        assertThat(ProtobufFields.message(0, out -> ProtobufFields.text(out, 1, text)))
            .isEqualTo(ProtobufFields.message(0, out -> out.writeString(1, text)));
      }
    }
  }
}
