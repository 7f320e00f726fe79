package org.consulkv.cli.lock;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LockRunTest {
  @Test
  void succeedsWithTheProgram() {
    assertThat(LockRun.exitStatus(false, false)).isZero();
  }

  @Test
  void failsIfTheLockWasLost() {
    assertThat(LockRun.exitStatus(true, false)).isEqualTo(1);
    assertThat(LockRun.exitStatus(true, true)).isEqualTo(1);
  }

  @Test
  void returnsTwoIfTheProgramFailedAndItsStatusWasRequested() {
    assertThat(LockRun.exitStatus(false, true)).isEqualTo(2);
  }
}
