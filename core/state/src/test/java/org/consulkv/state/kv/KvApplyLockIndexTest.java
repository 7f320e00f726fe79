package org.consulkv.state.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.state.TestStore.ALICE;
import static org.consulkv.state.TestStore.BOB;

import org.consulkv.state.TestStore;
import org.consulkv.state.session.Session.Behavior;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KvApplyLockIndexTest {
  private final TestStore driver = new TestStore();

  @BeforeEach
  void twoSessionsAndALock() {
    driver.register("node1");
    driver.session(ALICE, "node1", Behavior.RELEASE);
    driver.session(BOB, "node1", Behavior.RELEASE);
    driver.lock("a", "1", ALICE);
  }

  @Test
  void increasesWithEachNewHolder() {
    driver.unlock("a", "2", ALICE);
    driver.lock("a", "3", BOB);
    assertThat(count()).isEqualTo(2);
  }

  @Test
  void staysWhenTheHolderAcquiresTheLockAgain() {
    driver.lock("a", "2", ALICE);
    assertThat(count()).isEqualTo(1);
  }

  @Test
  void isResetByAPlainWriteThatKeepsTheHolder() {
    driver.put("a", "2");
    assertThat(count()).isZero();
    assertThat(driver.entry("a").orElseThrow().session().orElseThrow().text()).isEqualTo(ALICE);
  }

  @Test
  void isResetByAPlainWriteToAnUnlockedKey() {
    driver.unlock("a", "2", ALICE);
    driver.put("a", "3");
    assertThat(count()).isZero();
    driver.lock("a", "4", BOB);
    assertThat(count()).isEqualTo(1);
  }

  @Test
  void staysWhenAnIdenticalValueIsWritten() {
    driver.unlock("a", "2", ALICE);
    long index = driver.entry("a").orElseThrow().modifyIndex();
    driver.put("a", "2");
    assertThat(count()).isEqualTo(1);
    assertThat(driver.entry("a").orElseThrow().modifyIndex()).isEqualTo(index);
  }

  private long count() {
    return driver.entry("a").orElseThrow().lockIndex();
  }
}
