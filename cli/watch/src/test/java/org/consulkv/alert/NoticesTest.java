package org.consulkv.alert;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.consulkv.protocol.json.JsonWriter;
import org.junit.jupiter.api.Test;

class NoticesTest {
  @Test
  void theIdIsNegativeInJson() {
    assertThat(JsonWriter.compact(Notices.gap(-7, "", Instant.EPOCH))).contains("\"ID\":-7,");
  }
}
