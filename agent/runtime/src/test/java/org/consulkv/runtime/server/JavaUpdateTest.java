package org.consulkv.runtime.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JavaUpdateTest {
  @ParameterizedTest
  @CsvSource({"25+36, true", "25.0.2+10-LTS, true", "25.0.3+9-LTS, false", "25.0.10, false"})
  void updatesBeforeTheThirdAreOutdated(String version, boolean outdated) {
    assertThat(JavaUpdate.isOutdated(Runtime.Version.parse(version))).isEqualTo(outdated);
  }
}
