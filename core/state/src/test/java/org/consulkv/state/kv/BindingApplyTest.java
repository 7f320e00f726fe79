package org.consulkv.state.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Stamp;
import org.consulkv.state.StateView;
import org.consulkv.state.TestStore;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.CheckHistory;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.catalog.StatusHistory;
import org.consulkv.state.health.KeyHealthReader;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryPoint;
import org.consulkv.state.history.HistoryRetention;
import org.consulkv.state.kv.Binding.CheckRef;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;

/// Compares the bindings and the health of keys with a model.
class BindingApplyTest {
  private static final List<Key> KEYS =
      List.of(Key.of("a"), Key.of("a/1"), Key.of("a/2"), Key.of("b"));
  private static final List<String> NODES = List.of("n1", "n2");
  private static final List<String> STATUSES =
      List.of(Check.PASSING, Check.WARNING, Check.CRITICAL);

  /// A check of the node, one of the service `db`, and the maintenance mode of that service.
  private static final List<String> CHECKS =
      List.of("disk", "db", Check.SERVICE_MAINTENANCE + "db");

  private static final Key KEY = KEYS.getFirst();
  private static final Binding OWN =
      new Binding(List.of(), own("n1", "x:1", Check.PASSING), Duration.ZERO);
  private static final HistoryRetention HISTORY =
      new HistoryRetention(Duration.ofDays(1), 1_000, 1 << 30);

  private static OwnCheck own(String node, String target, String initialStatus) {
    return new OwnCheck(node, "tcp", target, Bytes.utf8(target), Duration.ZERO, initialStatus);
  }

  private static Command write(Key key, Duration ttl, Binding binding) {
    return new ExtendedKvCommand.Write(new KvCommand.Set(key, Bytes.EMPTY, 0), ttl, binding);
  }

  private static Optional<BoundKey> bound(TestStore store, Key key) {
    return store.store.snapshot().first(BindingTables.ID, key, WatchSet.NONE);
  }

  /// A key from its creation to its deletion.
  private static final class Life {
    Binding binding = Binding.NONE;
    String ownStatus = Check.CRITICAL;
    boolean suspended;

    void bind(Binding next) {
      OwnCheck own = next.own();
      if (own != null && (suspended || !own.equals(binding.own()))) {
        ownStatus = own.initialStatus();
      }
      binding = next;
      suspended = false;
    }
  }

  private static final class Run {
    final Gen gen;
    final Map<Key, Life> keys = new HashMap<>();
    final Map<String, Map<String, String>> catalog = new HashMap<>();
    final Map<Long, Map<Key, Life>> past = new LinkedHashMap<>();
    TestStore store = new TestStore();

    Run(Gen gen) {
      this.gen = gen;
      store.apply(new HistoryCommand.Configure(HISTORY, 1));
      past.put(store.index(), Map.of());
    }

    <T> T pick(List<T> choices) {
      return choices.get(gen.below(choices.size()));
    }

    Binding binding() {
      return new Binding(
          gen.list(2, () -> new CheckRef(pick(NODES), gen.oneOf("disk", "db"))),
          gen.onceIn(2) ? null : own(pick(NODES), "x:1", gen.oneOf(Check.PASSING, Check.CRITICAL)),
          Duration.ZERO);
    }

    Life created(Key key) {
      return keys.computeIfAbsent(key, _ -> new Life());
    }

    void step() throws IOException {
      Key key = pick(KEYS);
      switch (gen.below(12)) {
        case 0 -> {
          store.put(key.text(), gen.text("xy", 1));
          created(key);
        }
        case 1, 2 -> {
          Binding binding = binding();
          store.apply(write(key, Duration.ZERO, binding));
          created(key).bind(binding);
        }
        case 3 -> bind(key);
        case 4 -> delete(key);
        case 5 -> transaction(key);
        case 6 -> report(key);
        case 7, 8, 9 -> changeCatalog(pick(NODES), pick(CHECKS));
        case 10 -> rollBack();
        default -> {
          var next = new TestStore();
          next.restore(store.image());
          assertThat(next.checksum()).isEqualTo(store.checksum());
          store = next;
        }
      }
      past.put(store.index(), Map.copyOf(keys));
    }

    void bind(Key key) {
      Binding binding = binding();
      Optional<KvEntry> before = store.entry(key.text());
      store.apply(new ExtendedKvCommand.Bind(key, binding));
      assertThat(store.entry(key.text())).isEqualTo(before);
      Optional.ofNullable(keys.get(key)).ifPresent(life -> life.bind(binding));
    }

    void delete(Key key) {
      boolean tree = gen.onceIn(2);
      store.apply(tree ? new KvCommand.DeleteTree(key) : new KvCommand.Delete(key));
      keys.keySet().removeIf(it -> tree ? it.encoded().startsWith(key.encoded()) : it.equals(key));
    }

    /// Writes and binds a key, and then fails or not.
    void transaction(Key key) {
      Binding binding = binding();
      boolean fails = gen.onceIn(2);
      store.apply(
          new TxnCommand(
              List.of(
                  new TxnOp.KvOp(KvVerb.SET, key, Bytes.EMPTY, 0, 0, ""),
                  new TxnOp.KvOp(KvVerb.BIND, key, Bytes.EMPTY, 0, 0, "", Duration.ZERO, binding),
                  new TxnOp.KvOp(
                      fails ? KvVerb.CHECK_NOT_EXISTS : KvVerb.GET, key, Bytes.EMPTY, 0, 0, ""))));
      if (!fails) {
        created(key).bind(binding);
      }
    }

    void report(Key key) {
      String node = pick(NODES);
      String status = pick(STATUSES);
      String id = bound(store, key).map(BoundKey::ownId).orElse("");
      store.apply(
          new ExtendedKvCommand.Report(
              node, List.of(new ExtendedKvCommand.CheckResult(id, status, "out"))));
      Life life = keys.getOrDefault(key, new Life());
      OwnCheck own = life.binding.own();
      if (own != null && own.node().equals(node) && !life.suspended) {
        life.ownStatus = status;
      }
    }

    void changeCatalog(String node, String id) {
      if (gen.onceIn(10)) {
        store.apply(new CatalogCommand.Deregister(node, "", ""));
        catalog.remove(node);
      } else if (gen.onceIn(4)) {
        store.apply(new CatalogCommand.Deregister(node, "", id));
        catalog.getOrDefault(node, new HashMap<>()).remove(id);
      } else {
        String status = gen.onceIn(2) ? Check.PASSING : pick(STATUSES);
        store.register(
            node,
            Service.of(node, "db", "db", 0),
            TestStore.check(node, id, id.equals("disk") ? "" : "db", status));
        catalog.computeIfAbsent(node, _ -> new HashMap<>()).put(id, status);
      }
    }

    void rollBack() {
      long index = pick(List.copyOf(past.keySet()));
      Map<Key, Life> then = past.getOrDefault(index, Map.of());
      boolean startsChecks = gen.onceIn(2);
      store.apply(
          new HistoryCommand.Rollback(
              Key.of(""), true, HistoryPoint.ofIndex(index), startsChecks, 0, false));
      keys.keySet().retainAll(then.keySet());
      then.forEach((key, ended) -> {
        if (!keys.containsKey(key)) {
          Life life = created(key);
          life.bind(ended.binding);
          life.suspended = !startsChecks && ended.binding.own() != null;
        }
      });
    }

    String expectedStatus(Life life) {
      List<String> all = new ArrayList<>(List.of(Check.PASSING));
      for (CheckRef ref : life.binding.checks()) {
        Map<String, String> checks = catalog.getOrDefault(ref.node(), Map.of());
        all.add(nodeStatus(ref.node()));
        all.add(checks.getOrDefault(ref.id(), Check.CRITICAL));
        if (ref.id().equals("db")) {
          all.add(checks.getOrDefault(CHECKS.getLast(), Check.PASSING));
        }
      }
      OwnCheck own = life.binding.own();
      if (own != null) {
        all.add(nodeStatus(own.node()));
        all.add(life.suspended ? Check.CRITICAL : life.ownStatus);
      }
      return Collections.max(all, Comparator.comparingInt(STATUSES::indexOf));
    }

    String nodeStatus(String node) {
      Map<String, String> checks = catalog.get(node);
      return checks == null ? Check.CRITICAL : checks.getOrDefault("disk", Check.PASSING);
    }

    List<String> expectedStatuses() {
      return KEYS.stream().map(key -> expectedStatus(keys.getOrDefault(key, new Life()))).toList();
    }

    void verify() {
      Snapshot state = store.store.snapshot();
      KeyHealthReader reader = KeyHealthReader.of(state, WatchSet.NONE);
      assertThat(KEYS.stream().map(key -> reader.health(key).status()))
          .isEqualTo(expectedStatuses());
      for (Key key : KEYS) {
        Life life = keys.getOrDefault(key, new Life());
        assertThat(store.entry(key.text()).isPresent()).isEqualTo(keys.containsKey(key));
        assertThat(bound(store, key).map(BoundKey::binding).orElse(Binding.NONE))
            .isEqualTo(life.binding);
        if (life.binding.own() == null) {
          assertThat(state.first(BindingTables.STATUS_ID, key, WatchSet.NONE)).isEmpty();
          assertThat(state.first(BindingTables.OUTPUT_ID, key, WatchSet.NONE)).isEmpty();
        }
      }
      assertThat(state.everything(BindingTables.OWN_CHECK, WatchSet.NONE).count())
          .isEqualTo(
              keys.values().stream()
                  .filter(it -> it.binding.own() != null && !it.suspended)
                  .count());
    }
  }

  @SeededTest(runs = 40)
  void agreesWithTheModelAfterEveryCommand(Gen gen) throws IOException {
    var run = new Run(gen);
    for (int i = 0; i < 80; i++) {
      run.step();
      run.verify();
    }
  }

  @Test
  void keepsTheBindingOfALockedKeyAndTheLockOfACriticalOne() {
    var store = new TestStore();
    store.register("n1");
    store.session(TestStore.ALICE, "n1", Session.Behavior.RELEASE);
    store.apply(write(KEY, Duration.ZERO, OWN));
    BoundKey before = bound(store, KEY).orElseThrow();

    store.lock("a", "held", TestStore.ALICE);
    store.apply(
        new ExtendedKvCommand.Report(
            "n1", List.of(new ExtendedKvCommand.CheckResult(before.ownId(), Check.CRITICAL, ""))));
    assertThat(store.entry("a").flatMap(KvEntry::session)).isPresent();

    store.apply(new SessionCommand.Destroy(TestStore.id(TestStore.ALICE)));
    assertThat(bound(store, KEY)).contains(before);
  }

  @Test
  void removesTheBindingWithTheSessionThatDeletesTheKey() {
    var store = new TestStore();
    store.register("n1");
    store.session(TestStore.ALICE, "n1", Session.Behavior.DELETE);
    store.apply(write(KEY, Duration.ZERO, OWN));
    store.lock("a", "held", TestStore.ALICE);

    store.apply(new SessionCommand.Destroy(TestStore.id(TestStore.ALICE)));

    assertThat(bound(store, KEY)).isEmpty();
  }

  @Test
  void removesTheBindingOfAnExpiredKeyAndRestoresItWithTheKey() {
    var store = new TestStore();
    store.apply(new HistoryCommand.Configure(HISTORY, 1));
    applyAt(store, 0, write(KEY, Duration.ofNanos(5), OWN));
    HistoryPoint written = HistoryPoint.ofIndex(store.index());

    applyAt(store, 5, new ExtendedKvCommand.Expire(10));
    assertThat(bound(store, KEY)).isEmpty();

    applyAt(store, 6, new HistoryCommand.Rollback(KEY, false, written, true, 0, false));
    assertThat(bound(store, KEY).map(BoundKey::binding)).contains(OWN);
  }

  private static void applyAt(TestStore store, long nanos, Command command) {
    store.apply(
        new Command.Stamped(
            command, new Stamp(1, "", new Stamp.ClockReading(1, nanos, store.index()))));
  }

  @Test
  void restoresTheBindingOfAKeyThatATransactionHasReplaced() {
    var store = new TestStore();
    store.apply(new HistoryCommand.Configure(HISTORY, 1));
    store.apply(write(KEY, Duration.ZERO, OWN));
    HistoryPoint written = HistoryPoint.ofIndex(store.index());
    store.apply(
        new TxnCommand(
            List.of(
                new TxnOp.KvOp(KvVerb.DELETE, KEY, Bytes.EMPTY, 0, 0, ""),
                new TxnOp.KvOp(KvVerb.SET, KEY, Bytes.utf8("other"), 0, 0, ""))));
    store.delete("a");

    store.apply(new HistoryCommand.Rollback(KEY, false, written, true, 0, false));

    assertThat(bound(store, KEY).map(BoundKey::binding)).contains(OWN);
  }

  @Test
  void ignoresTheResultOfAnEarlierRegistrationOfTheSameCheck() {
    var store = new TestStore();
    store.register("n1");
    store.apply(write(KEY, Duration.ZERO, OWN));
    String earlier = bound(store, KEY).orElseThrow().ownId();
    store.delete("a");
    store.apply(write(KEY, Duration.ZERO, OWN));

    store.apply(
        new ExtendedKvCommand.Report(
            "n1", List.of(new ExtendedKvCommand.CheckResult(earlier, Check.CRITICAL, ""))));

    assertThat(KeyHealthReader.of(store.store.snapshot(), WatchSet.NONE).health(KEY).isPassing())
        .isTrue();
  }

  @Test
  void keepsTheReasonOfTheFirstFailureOfAnOwnAndANamedCheck() {
    var store = new TestStore();
    var binding = new Binding(List.of(), own("n1", "x:1", Check.CRITICAL), Duration.ZERO);
    store.apply(write(KEY, Duration.ZERO, binding));
    String id = bound(store, KEY).orElseThrow().ownId();
    Check named = TestStore.check("n1", "c", "db", Check.CRITICAL);

    for (String output : List.of("", "refused", "timeout")) {
      store.register(
          "n1", Service.of("n1", "db", "db", 0), named.withResult(Check.CRITICAL, output));
      store.apply(
          new ExtendedKvCommand.Report(
              "n1", List.of(new ExtendedKvCommand.CheckResult(id, Check.CRITICAL, output))));
    }

    StateView view = store.store.snapshot();
    StatusHistory own =
        view.first(BindingTables.STATUS_ID, KEY, WatchSet.NONE).orElseThrow().history();
    for (StatusHistory history : List.of(own, CheckHistory.of(view, named))) {
      assertThat(history.count()).isOne();
      assertThat(history.changes().getFirst().output()).isEqualTo("refused");
    }
  }

  @Test
  void leavesTheBindingIfTheWriteIsRefused() {
    var store = new TestStore();
    store.put("a", "v");

    store.apply(
        new ExtendedKvCommand.Write(
            new KvCommand.CompareAndSet(KEY, Bytes.EMPTY, 0, 0), Duration.ZERO, OWN));

    assertThat(bound(store, KEY)).isEmpty();
  }
}
