package org.consulkv.checks.result;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;

class OutputBufferTest {
  private static OutputBuffer written(int limit, String... parts) {
    OutputBuffer output = new OutputBuffer(limit);
    for (String part : parts) {
      byte[] bytes = part.getBytes(StandardCharsets.UTF_8);
      output.write(bytes, 0, bytes.length);
    }
    return output;
  }

  @Test
  void keepsShortOutputCompletely() {
    assertThat(written(5, "ab", "cde").textWithCount()).isEqualTo("abcde");
  }

  @Test
  void keepsTheLastBytesAndReportsTheTotal() {
    assertThat(written(4, "abc", "def", "g").textWithCount())
        .isEqualTo("Captured 4 of 7 bytes\n...\ndefg");
  }

  @SeededTest
  void keepsTheEndOfAnyOutput(Gen gen) {
    int limit = 1 + gen.below(gen.onceIn(2) ? 20 : 2000);
    StringBuilder all = new StringBuilder();
    OutputBuffer output = new OutputBuffer(limit);
    for (int i = 0; i < 100; i++) {
      String part = "abcdefghijklmnopqrstuvwxyz".substring(gen.below(26));
      all.append(part);
      byte[] bytes = part.getBytes(StandardCharsets.UTF_8);
      output.write(bytes, 0, bytes.length);
    }
    assertThat(output.text()).isEqualTo(all.substring(Math.max(0, all.length() - limit)));
  }
}
