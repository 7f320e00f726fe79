package org.consulkv.state.cascade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.state.TestStore.ALICE;
import static org.consulkv.state.TestStore.BOB;

import java.util.List;
import org.consulkv.state.Outcome;
import org.consulkv.state.TestStore;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session.Behavior;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.session.SessionQueries;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SessionApplyTest {
  private final TestStore driver = new TestStore();

  @BeforeEach
  void belongsToANodeWithACheck() {
    driver.register("node1", Check.of("node1", "alive", "alive", Check.PASSING));
  }

  @Test
  void refusesASessionWithoutItsNode() {
    assertThat(driver.session(ALICE, "none", Behavior.RELEASE))
        .isEqualTo(new Outcome.Failed("Missing node registration"));
  }

  @Test
  void refusesASessionWithoutItsChecks() {
    assertThat(driver.session(ALICE, "node1", Behavior.RELEASE, "serfHealth"))
        .isEqualTo(new Outcome.Failed("Missing check 'serfHealth' registration"));
  }

  @Test
  void refusesASessionWithACriticalCheck() {
    driver.register("node1", Check.of("node1", "sick", "sick", Check.CRITICAL));
    assertThat(driver.session(ALICE, "node1", Behavior.RELEASE, "alive", "sick"))
        .isEqualTo(new Outcome.Failed("Check 'sick' is in critical state"));
  }

  @Test
  void releasesTheLocksOfADestroyedSession() {
    driver.session(ALICE, "node1", Behavior.RELEASE);
    driver.lock("a", "v", ALICE);
    driver.apply(new SessionCommand.Destroy(TestStore.id(ALICE)));
    assertThat(driver.entry("a").orElseThrow())
        .satisfies(entry -> {
          assertThat(entry.session()).isEmpty();
          assertThat(entry.lockIndex()).isEqualTo(1);
          assertThat(entry.modifyIndex()).isEqualTo(driver.index());
        });
  }

  @Test
  void deletesOnlyKeysThatAreStillLockedWithBehaviorDelete() {
    driver.session(ALICE, "node1", Behavior.DELETE);
    driver.lock("a", "v", ALICE);
    driver.lock("b", "v", ALICE);
    driver.unlock("b", "v", ALICE);
    driver.apply(new SessionCommand.Destroy(TestStore.id(ALICE)));
    assertThat(driver.values()).containsOnlyKeys("b");
  }

  @Test
  void invalidatesTheSessionWhenACheckBecomesCritical() {
    driver.session(ALICE, "node1", Behavior.RELEASE, "alive");
    driver.session(BOB, "node1", Behavior.RELEASE);
    driver.register("node1", Check.of("node1", "alive", "alive", Check.WARNING));
    assertThat(driver.lives(ALICE)).isTrue();
    driver.register("node1", Check.of("node1", "alive", "alive", Check.CRITICAL));
    assertThat(driver.lives(ALICE)).isFalse();
    assertThat(driver.lives(BOB)).isTrue();
  }

  @Test
  void invalidatesTheSessionWhenItsCheckIsRemoved() {
    driver.session(ALICE, "node1", Behavior.RELEASE, "alive");
    driver.apply(new Deregister("node1", "", "alive"));
    assertThat(driver.lives(ALICE)).isFalse();
  }

  @Test
  void invalidatesTheSessionWhenItsNodeIsRemovedIgnoringCase() {
    driver.session(ALICE, "node1", Behavior.RELEASE);
    driver.apply(new Deregister("NODE1", "", ""));
    assertThat(driver.lives(ALICE)).isFalse();
  }

  @Test
  void firesWatchesOfTheSessionAndOfTheLists() {
    int[] woken = {0};
    WatchSet info = new WatchSet();
    WatchSet list = new WatchSet();
    WatchSet node = new WatchSet();
    SessionQueries.info(driver.store.snapshot(), info, TestStore.id(ALICE));
    SessionQueries.list(driver.store.snapshot(), list);
    SessionQueries.node(driver.store.snapshot(), node, "node1");
    for (WatchSet watches : List.of(info, list, node)) {
      watches.onChange(() -> woken[0]++);
    }
    driver.session(BOB, "node1", Behavior.RELEASE);
    assertThat(woken[0]).isEqualTo(2);
    driver.session(ALICE, "node1", Behavior.RELEASE);
    assertThat(woken[0]).isEqualTo(3);
  }
}
