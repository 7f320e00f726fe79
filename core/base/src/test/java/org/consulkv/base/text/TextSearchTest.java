package org.consulkv.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class TextSearchTest {
  @Test
  void findsTheSamePositionAsIndexOf() {
    var random = new Random(1);
    for (int i = 0; i < 2000; i++) {
      String text = repetitive(random, random.nextInt(300));
      String wanted = repetitive(random, random.nextInt(60));
      assertThat(new TextSearch(wanted).indexIn(text)).isEqualTo(text.indexOf(wanted));
    }
  }

  @Test
  @Timeout(30)
  void searchesRepetitiveTextsInLinearTime() {
    String wanted = "a".repeat(2_000_000) + "b";
    assertThat(new TextSearch(wanted).indexIn("a".repeat(2_000_000) + wanted)).isEqualTo(2_000_000);
  }

  private static String repetitive(Random random, int length) {
    var text = new StringBuilder();
    for (int i = 0; i < length; i++) {
      text.append(random.nextInt(20) == 0 ? 'b' : 'a');
    }
    return text.toString();
  }
}
