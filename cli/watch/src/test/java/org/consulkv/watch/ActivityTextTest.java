package org.consulkv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.protocol.json.JsonObject;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ActivityTextTest {
  @ParameterizedTest
  @CsvSource({
    "critical, passing, became passing",
    "passing, critical, became critical",
    "critical, warning, improved to a warning",
    "passing, starting, is starting",
    "critical, removed, was removed while its status was critical",
  })
  void aRestoredStatusIsNeitherRecoveryNorMaintenance(String from, String to, String expected) {
    JsonObject row =
        new JsonObject()
            .put("Kind", "check")
            .put("Node", "n")
            .put("CheckID", "disk")
            .put("From", from)
            .put("To", to)
            .put("Reason", "restored from a snapshot");

    assertThat(ActivityText.of(row))
        .isEqualTo("Check disk of node n " + expected + ": restored from a snapshot");
  }
}
