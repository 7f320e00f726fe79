package org.consulkv.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PortStateTest {
  @ParameterizedTest
  @CsvSource({
    "LISTENING, REFUSED, false, DOUBTED",
    "LISTENING, TIMED_OUT, false, LISTENING",
    "LISTENING, ACCEPTED, true, RESTARTING",
    "DOUBTED, REFUSED, false, CLOSED",
    "DOUBTED, ACCEPTED, false, LISTENING",
    "DOUBTED, REFUSED, true, RESTARTING",
    "CLOSED, REFUSED, true, CLOSED",
    "CLOSED, TIMED_OUT, false, CLOSED",
    "CLOSED, ACCEPTED, false, LISTENING",
    "RESTARTING, REFUSED, false, RESTARTING",
    "RESTARTING, ACCEPTED, false, LISTENING"
  })
  void onlyARunningProgramThatKeepsRefusingHasClosedItsPort(
      PortState before, ServicePort.Answer answer, boolean isReplaced, PortState after) {
    assertThat(before.next(answer, isReplaced)).isEqualTo(after);
  }
}
