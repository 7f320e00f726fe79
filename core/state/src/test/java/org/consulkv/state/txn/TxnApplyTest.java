package org.consulkv.state.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.consulkv.state.TestStore.ALICE;
import static org.consulkv.state.TestStore.BOB;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Outcome;
import org.consulkv.state.TestStore;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvDetails;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvGen;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session.Behavior;
import org.consulkv.state.txn.TxnOutcome.Committed;
import org.consulkv.state.txn.TxnOutcome.Failure;
import org.consulkv.state.txn.TxnOutcome.NodeResult;
import org.consulkv.state.txn.TxnOutcome.RolledBack;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class TxnApplyTest {
  private final TestStore driver = new TestStore();

  @SeededTest(runs = 300)
  void appliesAllOperationsOrNone(Gen gen) {
    KvGen keys = new KvGen(gen);
    driver.register("node1");
    driver.session(ALICE, "node1", Behavior.RELEASE);
    for (int round = 0; round < gen.size(); round++) {
      AtomicInteger fired = new AtomicInteger();
      WatchSet watches = new WatchSet();
      List<KvEntry> before = KvQueries.list(driver.store.snapshot(), watches, Key.of("")).value();
      watches.onChange(fired::incrementAndGet);
      List<TxnOp> operations = gen.list(5, () -> operation(gen, keys));

      Outcome outcome = driver.apply(new TxnCommand(operations));

      List<KvEntry> after =
          KvQueries.list(driver.store.snapshot(), WatchSet.NONE, Key.of("")).value();
      if (outcome instanceof RolledBack) {
        assertThat(after).isEqualTo(before);
        assertThat(fired).hasValue(0);
      } else {
        assertThat(outcome).isInstanceOf(Committed.class);
        assertThat(fired.get() == 1 || after.equals(before)).isTrue();
        after.stream()
            .filter(entry -> !before.contains(entry))
            .forEach(entry -> assertThat(entry.modifyIndex()).isEqualTo(driver.index()));
      }
    }
  }

  private TxnOp operation(Gen gen, KvGen keys) {
    KvVerb verb = gen.oneOf(KvVerb.values());
    long index = gen.onceIn(2) ? 0 : Math.max(0, driver.index() - gen.below(5));
    return new TxnOp.KvOp(verb, keys.key(), Bytes.utf8(gen.text("xy", 1)), 0, index, ALICE);
  }

  @Test
  void appliesEachOperationAfterThePreviousOnes() {
    assertThat(run(kv(KvVerb.SET, "a", "1"), kv(KvVerb.GET, "a", "")))
        .isInstanceOfSatisfying(
            Committed.class,
            done ->
                assertThat(done.results())
                    .map(result -> ((TxnOutcome.KvResult) result).entry().value().toUtf8())
                    .containsExactly("", "1"));
  }

  @Test
  void reportsEveryFailedOperation() {
    driver.put("a", "1");
    assertThat(
            failures(
                kv(KvVerb.SET, "b", "1"),
                kv(KvVerb.CAS, "a", "2"),
                kv(KvVerb.GET, "none", ""),
                kv(KvVerb.CHECK_INDEX, "none", ""),
                kv(KvVerb.CHECK_SESSION, "none", ""),
                kv(KvVerb.CHECK_NOT_EXISTS, "a", ""),
                kv(KvVerb.DELETE_CAS, "a", ""),
                new TxnOp.UnknownVerb("KV", "frob")))
        .containsExactly(
            new Failure(1, "failed to set key \"a\", index is stale"),
            new Failure(2, "key \"none\" doesn't exist"),
            new Failure(3, "failed to check index, key \"none\" doesn't exist"),
            new Failure(4, "failed to check session, key \"none\" doesn't exist"),
            new Failure(5, "key \"a\" exists"),
            new Failure(6, "failed to delete key \"a\", index is stale"),
            new Failure(7, "unknown KV verb \"frob\""));
    assertThat(driver.entry("b")).isEmpty();
  }

  @Test
  void reportsFailedLocksAndUnlocks() {
    driver.register("node1");
    driver.session(ALICE, "node1", Behavior.RELEASE);
    driver.session(BOB, "node1", Behavior.RELEASE);
    driver.lock("a", "1", ALICE);
    assertThat(
            failures(
                kv(KvVerb.LOCK, "a", BOB, 0),
                kv(KvVerb.UNLOCK, "a", BOB, 0),
                kv(KvVerb.LOCK, "a", "", 0),
                kv(KvVerb.LOCK, "a", "nosuch", 0),
                kv(KvVerb.CHECK_SESSION, "a", BOB, 0),
                kv(KvVerb.CHECK_INDEX, "a", ALICE, 3)))
        .map(Failure::reason)
        .containsExactly(
            "failed to lock key \"a\", lock is already held",
            "failed to unlock key \"a\", lock isn't held, or is held by another session",
            "missing session",
            "failed session lookup: index error: UUID must be 36 characters",
            "failed session check for key \"a\", current session \""
                + ALICE
                + "\" != \""
                + BOB
                + "\"",
            "failed index check for key \"a\", current modify index " + entryIndex("a") + " != 3");
  }

  @Test
  void reportsFailedCatalogOperations() {
    driver.register("n1", Service.of("n1", "web1", "web", 80), TestStore.check("n1", "c1", "", ""));
    assertThat(
            failures(
                new TxnOp.NodeOp(CatalogVerb.GET, TestStore.node("none")),
                new TxnOp.NodeOp(CatalogVerb.CAS, TestStore.node("n1")),
                new TxnOp.NodeOp(CatalogVerb.SET, TestStore.node("")),
                new TxnOp.ServiceOp(CatalogVerb.GET, Service.of("n1", "none", "", 0)),
                new TxnOp.ServiceOp(CatalogVerb.SET, Service.of("none", "w", "w", 0)),
                new TxnOp.ServiceOp(CatalogVerb.CAS, Service.of("n1", "web1", "web", 81)),
                new TxnOp.ServiceOp(CatalogVerb.DELETE, Service.of("n1", "web1", "", 0)),
                new TxnOp.CheckOp(CatalogVerb.GET, TestStore.check("n1", "none", "", "")),
                new TxnOp.CheckOp(CatalogVerb.SET, TestStore.check("none", "x", "", "")),
                new TxnOp.CheckOp(CatalogVerb.SET, TestStore.check("n1", "x", "none", "")),
                new TxnOp.CheckOp(CatalogVerb.CAS, TestStore.check("n1", "c1", "", ""))))
        .map(Failure::reason)
        .containsExactly(
            "node \"none\" doesn't exist",
            "failed to set node \"n1\", index is stale",
            "Must provide node",
            "service \"none\" on node \"n1\" doesn't exist",
            "Missing node registration",
            "failed to set service \"web1\" on node \"n1\", index is stale",
            "Must provide service name with ID",
            "check \"none\" on node \"n1\" doesn't exist",
            "Missing node registration",
            "Missing service registration",
            "failed to set check \"c1\" on node \"n1\", index is stale");
  }

  @Test
  void readsNodesByTheirIdAlone() {
    String id = "40e4a748-2192-161a-0510-9bf59fe950b5";
    run(
        new TxnOp.NodeOp(CatalogVerb.SET, withId("other", "50" + id.substring(2))),
        new TxnOp.NodeOp(CatalogVerb.SET, withId("db1", id)));

    Committed read = (Committed) run(new TxnOp.NodeOp(CatalogVerb.GET, withId("", id)));
    assertThat(((NodeResult) read.results().getFirst()).node().name()).isEqualTo("db1");
    assertThat(failures(new TxnOp.NodeOp(CatalogVerb.GET, withId("", id.substring(0, 8)))))
        .hasSize(1);
  }

  private static Node withId(String name, String id) {
    return new Node(id, name, "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0);
  }

  @Test
  void undoesChangesToTheCatalogAfterAFailure() {
    assertThat(
            run(
                new TxnOp.NodeOp(CatalogVerb.SET, TestStore.node("n1")),
                new TxnOp.CheckOp(CatalogVerb.SET, TestStore.check("n1", "c", "", Check.PASSING)),
                kv(KvVerb.GET, "none", "")))
        .isInstanceOf(RolledBack.class);
    assertThat(failures(new TxnOp.NodeOp(CatalogVerb.GET, TestStore.node("n1")))).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"missing,true,then", "present,false,else"})
  void executesOnlyTheBranchThatItsConditionsSelect(String checked, boolean holds, String written) {
    driver.put("present", "");
    List<TxnOp> operations =
        List.of(
            kv(KvVerb.CHECK_NOT_EXISTS, "other", ""),
            kv(KvVerb.CHECK_NOT_EXISTS, checked, ""),
            kv(KvVerb.SET, "then", ""),
            kv(KvVerb.SET, "else", ""));

    Outcome outcome =
        driver.apply(new TxnCommand(operations, new TxnCommand.Branches(2, 3), false));

    assertThat(((Committed) outcome).succeeded()).isEqualTo(holds);
    assertThat(driver.values()).containsOnlyKeys("present", written);
  }

  @ParameterizedTest
  @CsvSource({"-1,1", "1,0", "1,3", "2,2"})
  void refusesBranchesOutsideTheOperationsAndConditionsThatWrite(int thenStart, int elseStart) {
    List<TxnOp> operations = List.of(kv(KvVerb.CHECK_NOT_EXISTS, "a", ""), kv(KvVerb.SET, "a", ""));

    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> new TxnCommand(operations, new TxnCommand.Branches(thenStart, elseStart), false));
  }

  @Test
  void acceptsOnlyTheFencingNumberOfThePresentHolder() {
    driver.register("node1");
    driver.session(ALICE, "node1", Behavior.RELEASE);
    driver.session(BOB, "node1", Behavior.RELEASE);
    driver.lock("a", "", ALICE);
    long former = driver.index();
    driver.unlock("a", "", ALICE);
    assertThat(failures(kv(KvVerb.CHECK_LOCK, "a", "", former), kv(KvVerb.CHECK_LOCK, "a", "", 0)))
        .map(Failure::reason)
        .containsExactly(
            "failed lock check for key \"a\", lock isn't held",
            "failed lock check for key \"a\", lock isn't held");
    driver.lock("a", "", BOB);
    long fence = driver.index();

    assertThat(run(kv(KvVerb.CHECK_LOCK, "a", "", fence), kv(KvVerb.CHECK_LOCK, "a", BOB, fence)))
        .isInstanceOf(Committed.class);
    assertThat(
            failures(
                kv(KvVerb.CHECK_LOCK, "a", "", former),
                kv(KvVerb.CHECK_LOCK, "a", ALICE, fence),
                kv(KvVerb.CHECK_LOCK, "none", "", fence)))
        .map(Failure::operation)
        .containsExactly(0, 1, 2);
  }

  @Test
  void reportsTtlsAndFencingNumbersOnlyIfAsked() {
    driver.register("node1");
    driver.session(ALICE, "node1", Behavior.RELEASE);
    Duration ttl = Duration.ofSeconds(5);
    List<TxnOp> lock =
        List.of(new TxnOp.KvOp(KvVerb.LOCK, Key.of("a"), Bytes.EMPTY, 0, 0, ALICE, ttl));

    var detailed = (Committed) driver.apply(new TxnCommand(lock, null, true));
    long fence = driver.index();
    var plain = (Committed) driver.apply(new TxnCommand(lock));

    KvEntry entry = driver.entry("a").orElseThrow();
    assertThat(detailed.results())
        .containsExactly(new TxnOutcome.KvResult(entry, new KvDetails(ttl, ttl, fence), null));
    assertThat(plain.results()).containsExactly(new TxnOutcome.KvResult(entry));
    assertThat(new TxnCommand(lock).startsTtl()).isTrue();
  }

  /// A transaction that counts as read-only needs no permission to write, and no log entry.
  @ParameterizedTest
  @EnumSource(KvVerb.class)
  void classifiesEveryVerbOfKeysByItsName(KvVerb verb) {
    var command = new TxnCommand(List.of(kv(KvVerb.GET, "a", ""), kv(verb, "a", "")));

    assertThat(command.readOnly()).isEqualTo(verb.word().matches("(get|check).*"));
    assertThat(verb.isCheck()).isEqualTo(verb.word().startsWith("check"));
    assertThat(verb.takesTtl()).isEqualTo(!verb.word().matches("(get|check|delete|bind).*"));
    assertThat(verb.takesBinding()).isEqualTo(!verb.word().matches("(get|check|delete|renew).*"));
    assertThat(command.startsTtl()).isEqualTo(verb == KvVerb.RENEW);
    assertThat(KvVerb.parse(verb.word())).contains(verb);
  }

  @ParameterizedTest
  @ValueSource(strings = {"node", "service", "check"})
  void changesTheCatalogOnlyAtTheExpectedIndex(String kind) {
    driver.register(
        "n1", Service.of("n1", "web", "web", 80), TestStore.check("n1", "c", "", Check.PASSING));
    long registered = driver.index();

    assertThat(
            failures(
                catalog(kind, CatalogVerb.CAS, registered - 1),
                catalog(kind, CatalogVerb.DELETE_CAS, registered - 1)))
        .hasSize(2);
    assertThat(run(catalog(kind, CatalogVerb.CAS, registered))).isInstanceOf(Committed.class);
    long changed = driver.index();
    assertThat(failures(catalog(kind, CatalogVerb.DELETE_CAS, registered))).hasSize(1);
    assertThat(
            run(catalog(kind, CatalogVerb.GET, 0), catalog(kind, CatalogVerb.DELETE_CAS, changed)))
        .isInstanceOf(Committed.class);
    assertThat(failures(catalog(kind, CatalogVerb.GET, 0))).hasSize(1);
    assertThat(run(catalog(kind, CatalogVerb.DELETE_CAS, changed)))
        .as("deleted already")
        .isInstanceOf(Committed.class);
  }

  private static TxnOp catalog(String kind, CatalogVerb verb, long index) {
    return switch (kind) {
      case "node" ->
          new TxnOp.NodeOp(
              verb, TestStore.node("n1").withAddress("10.0.0.2").withIndexes(0, index));
      case "service" ->
          new TxnOp.ServiceOp(verb, Service.of("n1", "web", "web", 81).withIndexes(0, index));
      default ->
          new TxnOp.CheckOp(
              verb, TestStore.check("n1", "c", "", Check.WARNING).withIndexes(0, index));
    };
  }

  private long entryIndex(String key) {
    return driver.entry(key).orElseThrow().modifyIndex();
  }

  private Outcome run(TxnOp... operations) {
    return driver.apply(new TxnCommand(new ArrayList<>(Arrays.asList(operations))));
  }

  private List<Failure> failures(TxnOp... operations) {
    return ((RolledBack) run(operations)).failures();
  }

  private static TxnOp kv(KvVerb verb, String key, String value) {
    return new TxnOp.KvOp(verb, Key.of(key), Bytes.utf8(value), 0, 0, "");
  }

  private static TxnOp kv(KvVerb verb, String key, String session, long index) {
    return new TxnOp.KvOp(verb, Key.of(key), Bytes.EMPTY, 0, index, session);
  }
}
