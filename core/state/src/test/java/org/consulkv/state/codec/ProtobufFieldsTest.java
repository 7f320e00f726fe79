package org.consulkv.state.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ProtobufFieldsTest {
  private final AtomicInteger encodings = new AtomicInteger();

  @Test
  void encodesNestedMessagesOnceWhateverTheirSize() {
    byte[] encoded = nested(3, 0);
    assertThat(encodings).hasValue(1);
    assertThat(encoded).isEqualTo(nested(3, 20_000)).hasSize(10_012);
  }

  private byte[] nested(int depth, int sizeHint) {
    return ProtobufFields.message(
        sizeHint,
        out -> {
          if (depth == 0) {
            encodings.incrementAndGet();
            ProtobufFields.text(out, 1, "a".repeat(10_000));
          } else {
            out.writeByteArray(1, nested(depth - 1, sizeHint));
          }
        });
  }
}
