package org.consulkv.ports;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LoggedOutputTest {
  @Test
  void omitsTheCredentialsAndTheQueryOfEachUrl() {
    assertThat(
            LoggedOutput.of(
                "HTTP GET https://me:p@ss@db/health?token=x: Get \"http://db/?k=y\": refused"))
        .isEqualTo("HTTP GET https://db/health?...: Get \"http://db/?...\": refused");
  }

  @Test
  void omitsTheWordsAtAnEarlierCut() {
    assertThat(LoggedOutput.of("HTTP GET https://me:sec ... en=secret 503"))
        .isEqualTo("HTTP GET ... 503");
  }

  @Test
  void keepsBothEndsOfALongOutput() {
    assertThat(LoggedOutput.of("target " + "x".repeat(100_000) + " cause"))
        .startsWith("target")
        .endsWith("cause")
        .hasSizeLessThan(300);
  }
}
