package org.consulkv.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.state.TestStore.ALICE;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.Session.Behavior;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.txn.CatalogVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.consulkv.state.txn.TxnOutcome;
import org.junit.jupiter.api.Test;

/// Rules of applying commands that are surprising, and the same as in Consul.
class ConsulRulesTest {
  private static final String NODE_ID = "6e1c2a0f-7d9b-4c56-9b7e-2f1f6f0c8a11";

  private final TestStore store = new TestStore();

  @Test
  void aPlainWriteToALockedKeyResetsItsLockIndex() {
    assertThat(lockIndexAfterPlainWrite(store)).isZero();
  }

  private static long lockIndexAfterPlainWrite(TestStore driver) {
    driver.register("node1");
    driver.session(ALICE, "node1", Behavior.RELEASE);
    driver.lock("a", "1", ALICE);
    driver.put("a", "2");
    return driver.entry("a").map(KvEntry::lockIndex).orElseThrow();
  }

  @Test
  void aRegistrationWithoutIdClearsIt() {
    assertThat(idAfterRegistrationWithout(store)).isEmpty();
  }

  private static String idAfterRegistrationWithout(TestStore driver) {
    registerWithId(driver);
    driver.register("node1");
    return driver
        .store
        .snapshot()
        .first(CatalogTables.NODE_NAME, "node1", WatchSet.NONE)
        .map(Node::id)
        .orElseThrow();
  }

  private static void registerWithId(TestStore driver) {
    driver.apply(new Register(nodeWithId("node1"), false, Optional.empty(), List.of()));
  }

  private static Node nodeWithId(String name) {
    return new Node(NODE_ID, name, "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0);
  }

  @Test
  void removingAServiceAdvancesTheIndexOfChecks() {
    assertThat(checksIndexAfterRemovingAService(store)).isEqualTo(store.index());
  }

  private static long checksIndexAfterRemovingAService(TestStore driver) {
    driver.register("node1", Service.of("node1", "web", "web", 80));
    driver.apply(new Deregister("node1", "web", ""));
    return driver.store.snapshot().lastIndex(CatalogTables.CHECKS);
  }

  @Test
  void theDeprecatedChecksOfASessionMustExist() {
    assertThat(createWithOldChecks(store)).isInstanceOf(Outcome.Failed.class);
  }

  private static Outcome createWithOldChecks(TestStore driver) {
    driver.register("node1");
    return driver.apply(
        new SessionCommand.Create(
            new Session(
                TestStore.id(ALICE),
                "",
                "node1",
                Duration.ZERO,
                Behavior.RELEASE,
                "",
                List.of("missing"),
                null,
                List.of(),
                null,
                0,
                0),
            ""));
  }

  @Test
  void theHyphensOfASessionMayBeAnywhere() {
    assertThat(lockWithMovedHyphen(store)).isNotInstanceOf(Outcome.Failed.class);
  }

  private static Outcome lockWithMovedHyphen(TestStore driver) {
    driver.register("node1");
    driver.session(ALICE, "node1", Behavior.RELEASE);
    String moved = "-" + ALICE.replaceFirst("-", "");
    return driver.apply(new KvCommand.Lock(Key.of("a"), Bytes.EMPTY, 0, moved));
  }

  @Test
  void aTransactionReadsANodeByItsId() {
    assertThat(readNodeById(store)).isInstanceOf(TxnOutcome.Committed.class);
  }

  private static Outcome readNodeById(TestStore driver) {
    registerWithId(driver);
    return driver.apply(new TxnCommand(List.of(new TxnOp.NodeOp(CatalogVerb.GET, nodeWithId("")))));
  }
}
