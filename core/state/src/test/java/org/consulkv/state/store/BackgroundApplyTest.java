package org.consulkv.state.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.StateMachine.SnapshotImage;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Reservation;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Stamp;
import org.consulkv.state.TestStore;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryPoint;
import org.consulkv.state.history.HistoryRetention;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ChangeLog;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvChange;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvGen;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.kv.SyncCommand;
import org.consulkv.state.radix.Watch;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.tier.IntegrationTier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Compares a store that applies large commands in the background with one that never does.
class BackgroundApplyTest {
  /// A command with more than two changes is large.
  private static final int CHANGE_LIMIT = 8;

  private static final Key TREE = Key.of("a/");
  private static final List<Key> PREFIXES =
      Stream.of("", "a", "a/", "a/a", "a/b", "a/b/", "ab", "aba", "b", "/").map(Key::of).toList();

  private final Queue<Runnable> background = new ArrayDeque<>();
  private final TestStore tested = new TestStore(new Store(CHANGE_LIMIT, 1 << 20, Runnable::run));
  private final TestStore plain = new TestStore();

  /// The comparisons that are possible when the running command has ended.
  private final List<Runnable> atEnd = new ArrayList<>();

  private @Nullable KeyScope scope;

  BackgroundApplyTest() {
    tested.store.applyLargeCommandsOn(background::add);
    apply(KvGen.NODE);
  }

  /// Applies a command to both stores, and ends a running one first if it would have to wait.
  private void apply(Command command) {
    if (scope != null && scope.affects(command)) {
      finish();
    }
    long index = plain.index();
    var stamped =
        new Command.Stamped(
            command, new Stamp(10 * index, "by" + index, new Stamp.ClockReading(1, index, index)));
    Outcome expected = plain.apply(stamped);
    Outcome actual = tested.apply(stamped);
    if (actual instanceof Outcome.Pending pending) {
      List<Outcome> later = new ArrayList<>();
      pending.whenDone(later::add);
      scope = KeyScope.of(command);
      atEnd.add(() -> assertThat(later).containsExactly(expected));
    } else {
      assertThat(actual).isEqualTo(expected);
    }
    assertThat(tested.index()).isEqualTo(plain.index());
  }

  private void finish() {
    if (scope == null) {
      return;
    }
    background.remove().run();
    scope = null;
    atEnd.forEach(Runnable::run);
    atEnd.clear();
    assertEqualStates();
  }

  private void assertEqualStates() {
    assertThat(tested.image()).isEqualTo(plain.image());
    assertThat(tested.checksum()).isEqualTo(plain.checksum());
    assertThat(tested.store.bytes()).isEqualTo(plain.store.bytes());
    assertThat(tested.store.keys()).isEqualTo(plain.store.keys());
    assertThat(tested.store.notifiedIndex()).isEqualTo(plain.index());
  }

  private void configure(long maxBytes) {
    apply(new HistoryCommand.Configure(new HistoryRetention(Duration.ofDays(1), 5, maxBytes), 0));
  }

  private static Command set(String key) {
    return new KvCommand.Set(Key.of(key), Bytes.utf8(key), 0);
  }

  private void startRollback(String... created) {
    configure(1 << 20);
    long index = plain.index();
    Stream.of(created).forEach(key -> apply(set(key)));
    apply(new HistoryCommand.Rollback(TREE, true, HistoryPoint.ofIndex(index), true, 0, false));
    assertThat(background).hasSize(1);
  }

  private static Key key(Gen gen) {
    return Key.of(gen.oneOf("", "a/", "a/", "a/b/", "ab") + gen.text("ab/", 2));
  }

  private static Binding binding(Gen gen) {
    String target = gen.oneOf("host:80", "{value}");
    var check = new Binding.OwnCheck("node1", "tcp", target, Bytes.EMPTY, Duration.ZERO, "passing");
    return new Binding(List.of(), check, Duration.ZERO);
  }

  private Command ordinary(Gen gen, KvGen kv) {
    Duration ttl = Duration.ofNanos(1L + gen.below(60));
    var write = new KvCommand.Set(key(gen), Bytes.utf8("host:" + (1 + gen.below(3))), 0);
    return switch (gen.below(16)) {
      case 0, 1 -> write;
      case 2 -> new ExtendedKvCommand.Write(write, ttl, null);
      case 3 -> new ExtendedKvCommand.Renew(key(gen), ttl);
      case 4 -> new ExtendedKvCommand.Bind(key(gen), binding(gen));
      case 5 ->
          new AuthorizedCommand(
              new ExtendedKvCommand.Write(write, Duration.ZERO, binding(gen)),
              List.of(Ownership.ofProbes("node1")));
      case 6 -> report();
      case 7 -> new TxnCommand(gen.list(3, () -> operation(gen)));
      case 8 ->
          gen.oneOf(
              new ExtendedKvCommand.Expire(2),
              new HistoryCommand.Prune(plain.index() * 5, 2),
              new HistoryCommand.Purge(key(gen)));
      default -> kv.command(plain.index());
    };
  }

  private Command report() {
    return new ExtendedKvCommand.Report(
        "node1",
        tested.store.snapshot().rows(BindingTables.BINDINGS).toList().stream()
            .map(bound -> new ExtendedKvCommand.CheckResult(bound.ownId(), "critical", "down"))
            .toList());
  }

  private static TxnOp operation(Gen gen) {
    KvVerb verb =
        gen.oneOf(
            KvVerb.SET, KvVerb.DELETE, KvVerb.DELETE_TREE, KvVerb.GET, KvVerb.CHECK_NOT_EXISTS);
    return new TxnOp.KvOp(verb, key(gen), gen.bytes(2), 0, 0, "");
  }

  private void applyLarge(Gen gen) {
    Key prefix = gen.oneOf(TREE, TREE, Key.of("a/b"), Key.of("ab"));
    if (gen.onceIn(4)) {
      Supplier<SyncCommand.Edit> edit =
          () -> {
            Key key = Key.of(prefix.text() + gen.text("ab/", 2));
            return gen.onceIn(3)
                ? SyncCommand.Edit.delete(key)
                : SyncCommand.Edit.set(key, gen.bytes(2), 0);
          };
      apply(new SyncCommand.Stage(1, 0, List.of(edit.get(), edit.get())));
      apply(
          new SyncCommand.Commit(
              1, 1, List.of(edit.get()), prefix, false, 0, "why", false, null, false));
    } else {
      var point = HistoryPoint.ofIndex(Math.max(3, plain.index() - gen.below(60)));
      apply(new HistoryCommand.Rollback(prefix, true, point, gen.onceIn(2), 0, false));
    }
  }

  /// The keys with a prefix, and everything that is stored about them.
  private static List<Object> read(Snapshot state, Key prefix, WatchSet watches) {
    List<Object> found = new ArrayList<>();
    for (KvEntry entry : KvQueries.list(state, watches, prefix).value()) {
      found.add(entry);
      found.add(KvQueries.details(state, entry.key()));
      found.add(state.first(BindingTables.ID, entry.key(), WatchSet.NONE));
      found.add(state.first(BindingTables.STATUS_ID, entry.key(), WatchSet.NONE));
    }
    return found;
  }

  private void compareProvisionalState() {
    Snapshot state = tested.store.snapshot().guarded();
    Reservation reservation = Objects.requireNonNull(state.reservation());
    for (Key prefix : PREFIXES) {
      if (reservation.overlaps(prefix.encoded())) {
        assertThatThrownBy(() -> read(state, prefix, WatchSet.NONE))
            .isInstanceOf(Reservation.Conflict.class);
      } else {
        assertThat(read(state, prefix, WatchSet.NONE))
            .isEqualTo(read(plain.store.snapshot(), prefix, WatchSet.NONE));
      }
    }
    SnapshotImage image = tested.store.capture();
    byte[] expected = plain.image();
    atEnd.add(() -> assertThat(bytesOf(image)).isEqualTo(expected));
  }

  private static byte[] bytesOf(SnapshotImage image) {
    var out = new ByteArrayOutputStream();
    try {
      image.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  private record Watched(Key prefix, List<KvEntry> seen, Watch watch) {}

  /// Watches all prefixes, and requires that those which have changed since earlier calls fired.
  private void watch(List<Watched> watched) {
    Snapshot state = tested.store.snapshot();
    watched.removeIf(earlier -> earlier.watch().isDone());
    for (Watched earlier : watched) {
      assertThat(KvQueries.list(state, WatchSet.NONE, earlier.prefix()).value())
          .isEqualTo(earlier.seen());
    }
    for (Key prefix : PREFIXES) {
      var watches = new WatchSet();
      List<KvEntry> seen = KvQueries.list(state, watches, prefix).value();
      watched.add(new Watched(prefix, seen, watches.onChange(() -> {})));
      assertThat(watched.getLast().watch().isDone()).as("fires without a change").isFalse();
    }
  }

  @SeededTest(runs = 60)
  @IntegrationTier
  void hasTheOutcomesStatesAndWatchesOfApplyingInOrder(Gen gen) {
    var kv = new KvGen(gen);
    configure(gen.oneOf(20_000, 60_000, 1 << 20));
    List<Watched> watched = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      Command command = ordinary(gen, kv);
      if (scope == null && gen.onceIn(15)) {
        applyLarge(gen);
      } else if (scope == null || !scope.affects(command) || gen.onceIn(10)) {
        apply(command);
      }
      if (scope != null) {
        compareProvisionalState();
      }
      watch(watched);
    }
    finish();
    assertEqualStates();
  }

  @SeededTest(runs = 5)
  void reachesTheSameStateWhileBothThreadsRun(Gen gen) {
    var kv = new KvGen(gen);
    configure(1 << 20);
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      tested.store.applyLargeCommandsOn(thread);
      for (int i = 0; i < 3_000; i++) {
        var point = HistoryPoint.ofIndex(Math.max(3, plain.index() - 100));
        Command command =
            gen.onceIn(100)
                ? new HistoryCommand.Rollback(TREE, true, point, true, 0, false)
                : kv.command(plain.index());
        Outcome expected = plain.apply(command);
        Outcome actual = tested.apply(command);
        assertThat(actual instanceof Outcome.Pending ? expected : actual).isEqualTo(expected);
      }
    }
    assertEqualStates();
  }

  @Test
  void appliesOtherWritesBeforeTheRollbackHasVisitedAKey() {
    startRollback("a/1", "a/2", "a/3");

    for (int i = 0; i < 1_000; i++) {
      apply(set("b/" + i));
    }

    assertThat(tested.value("b/999")).isPresent();
    assertThat(tested.value("a/1")).isPresent();
    finish();
    assertThat(tested.value("a/1")).isEmpty();
  }

  @Test
  void keepsTheIndexOfAMissingKeyFromDecreasingAtTheEnd() {
    configure(1 << 20);
    apply(new SessionCommand.Create(KvGen.session(TestStore.ALICE, Session.Behavior.DELETE), ""));
    var point = HistoryPoint.ofIndex(plain.index());
    for (String key : List.of("a/1", "a/2", "a/3")) {
      apply(new KvCommand.Lock(Key.of(key), Bytes.EMPTY, 0, TestStore.ALICE));
    }
    apply(new HistoryCommand.Rollback(TREE, true, point, true, 0, false));
    apply(new SessionCommand.Destroy(TestStore.id(TestStore.ALICE)));
    assertThat(background).hasSize(1);
    long provisional = indexOfAMissingKey();

    finish();

    assertThat(indexOfAMissingKey()).isGreaterThanOrEqualTo(provisional);
  }

  private long indexOfAMissingKey() {
    return KvQueries.get(tested.store.snapshot().guarded(), WatchSet.NONE, Key.of("b")).index();
  }

  @Test
  void watchesANodeThatOnlyTheProvisionalStateHasReplaced() {
    apply(new SessionCommand.Create(KvGen.session(TestStore.ALICE, Session.Behavior.RELEASE), ""));
    for (String key : List.of("kept", "t/1", "t/2", "t/3")) {
      apply(new KvCommand.Lock(Key.of(key), Bytes.EMPTY, 0, TestStore.ALICE));
    }
    List.of("a/1", "a/2", "a/3").forEach(key -> apply(set(key)));
    configure(1 << 20);
    var point = HistoryPoint.ofIndex(plain.index());
    apply(new KvCommand.DeleteTree(TREE));
    apply(new HistoryCommand.Rollback(TREE, true, point, true, 0, false));

    // With only one key left, this builds the index of locks again. With the restored ones, not.
    apply(new KvCommand.DeleteTree(Key.of("t/")));
    finish();

    var watches = new WatchSet();
    var _ = tested.store.snapshot().all(KvTable.SESSION, TestStore.id(TestStore.ALICE), watches);
    Watch watch = watches.onChange(() -> {});
    assertThat(watch.isDone()).isFalse();
    apply(set("kept"));
    assertThat(watch.isDone()).isTrue();
  }

  @Test
  void watchesAMissingRowThatOnlyTheProvisionalStateHasCreated() {
    Key key = Key.of("a/1");
    var check =
        new Binding.OwnCheck("node1", "tcp", "host:80", Bytes.EMPTY, Duration.ZERO, "passing");
    configure(1 << 20);
    var point = HistoryPoint.ofIndex(plain.index());
    List.of("a/1", "a/2", "a/3").forEach(name -> apply(set(name)));
    apply(new ExtendedKvCommand.Bind(key, new Binding(List.of(), check, Duration.ZERO)));
    apply(new HistoryCommand.Rollback(TREE, true, point, true, 0, false));
    apply(report());
    assertThat(tested.store.snapshot().rows(BindingTables.OUTPUTS).count()).isEqualTo(1);
    finish();

    var watches = new WatchSet();
    assertThat(tested.store.snapshot().first(BindingTables.OUTPUT_ID, key, watches)).isEmpty();

    assertThat(watches.onChange(() -> {}).isDone()).as("fires without a change").isFalse();
  }

  /// Applies commands on another thread, which must block until the large command has run.
  private void assertWaits(Command... commands) throws InterruptedException {
    Thread applying = Thread.ofPlatform().start(() -> tested.apply(commands));
    while (applying.getState() != Thread.State.WAITING && applying.isAlive()) {
      Thread.onSpinWait();
    }
    assertThat(applying.isAlive()).isTrue();
    background.remove().run();
    applying.join();
    plain.apply(commands);
    assertEqualStates();
  }

  @Test
  void waitsWithACommandThatDependsOnTheResult() throws InterruptedException {
    startRollback("a/1", "a/2", "a/3");

    assertWaits(set("b"), new KvCommand.CompareAndSet(Key.of("a/1"), Bytes.EMPTY, 0, 0), set("c"));

    assertThat(tested.value("a/1")).contains("");
  }

  @Test
  void waitsWhenTheCommandsThatHavePassedNeedTooMuchMemory() throws InterruptedException {
    startRollback("a/1", "a/2", "a/3");

    assertWaits(IntStream.range(0, 3_000).mapToObj(_ -> set("b")).toArray(Command[]::new));
  }

  @Test
  void resetsOnlyTheStreamsThatOverlapTheRollback() {
    startRollback("a/1", "a/2", "a/3");
    long before = plain.index() - 1;
    apply(set("b"));

    finish();

    Snapshot state = tested.store.snapshot();
    ChangeLog log = tested.store.changes();
    assertThat(KvChange.since(before, state, log, Key.of("a"), _ -> true)).isEmpty();
    assertThat(KvChange.since(before, state, log, Key.of("b"), _ -> true).orElseThrow()).hasSize(1);
  }
}
