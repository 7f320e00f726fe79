package org.consulkv.state.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Stamp;
import org.consulkv.state.TestStore;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.HeldLocks;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvGen;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;

/// Compares the history with a model that keeps a copy of all keys for each index.
class HistoryApplyTest {
  private static final Key ALL = Key.of("");
  private static final Duration AGE = Duration.ofDays(1);
  private static final HistoryRetention EVERYTHING = new HistoryRetention(AGE, 1_000, 1 << 30);

  /// Runs random commands. The time of each is ten times its index.
  private static final class Run {
    final NavigableMap<Long, List<KvEntry>> states = new TreeMap<>();

    /// By index, the keys that were to end with their session.
    final Map<Long, List<Key>> ephemeral = new TreeMap<>();

    final KvGen kv;
    final Gen gen;
    TestStore store = new TestStore();

    /// Applies the same commands, but never loads a snapshot.
    final TestStore twin = new TestStore();

    Run(Gen gen, HistoryRetention retention) throws IOException {
      this.gen = gen;
      kv = new KvGen(gen);
      store.apply(KvGen.NODE);
      store.put("a/", "from before the history");
      twin.apply(KvGen.NODE);
      twin.put("a/", "from before the history");
      apply(new HistoryCommand.Configure(retention, 10 * (store.index() + 1)));
      for (int i = 0; i < 60; i++) {
        apply(
            gen.onceIn(4)
                ? new TxnCommand(gen.list(5, this::operation))
                : kv.command(store.index()));
        if (!retention.equals(EVERYTHING) && gen.onceIn(20)) {
          apply(new HistoryCommand.Purge(kv.key()));
        }
        if (gen.onceIn(15)) {
          restart();
        }
      }
    }

    TxnOp operation() {
      KvVerb verb =
          gen.oneOf(
              KvVerb.SET, KvVerb.SET, KvVerb.SET, KvVerb.DELETE, KvVerb.DELETE_TREE, KvVerb.CAS);
      return new TxnOp.KvOp(verb, Key.of("a" + gen.text("\0\1", 2)), gen.bytes(2), 0, 0, "");
    }

    Outcome apply(Command command) {
      long index = store.index() + 1;
      var stamped = new Command.Stamped(command, new Stamp(10 * index, "by" + index, null));
      Outcome outcome = store.apply(stamped);
      twin.apply(stamped);
      assertThat(store.checksum()).isEqualTo(twin.checksum());
      List<KvEntry> entries = KvQueries.list(view(), WatchSet.NONE, ALL).value();
      states.put(index, entries);
      ephemeral.put(
          index,
          entries.stream()
              .filter(it -> HeldLocks.isEphemeral(view(), it))
              .map(KvEntry::key)
              .toList());
      return outcome;
    }

    void restart() throws IOException {
      var next = new TestStore();
      next.restore(store.image());
      assertThat(next.checksum()).isEqualTo(store.checksum());
      store = next;
    }

    Snapshot view() {
      return store.store.snapshot();
    }

    List<KvEntry> read(Key prefix, HistoryPoint point) {
      var scan = new VersionedScan(view(), prefix, HistoryQueries.indexOf(view(), point));
      return Stream.generate(() -> Optional.ofNullable(scan.next(_ -> true)))
          .takeWhile(Optional::isPresent)
          .map(Optional::orElseThrow)
          .toList();
    }

    List<KvEntry> expected(Key prefix, long index) {
      return Objects.requireNonNull(states.get(index)).stream()
          .filter(entry -> entry.key().encoded().startsWith(prefix.encoded()))
          .toList();
    }

    /// The entries of the target, except that keys stay as they were before the last command if
    /// they were to end with their session then, or at the target.
    List<KvEntry> expectedAfterRollback(Key prefix, long target) {
      long before = store.index() - 1;
      List<Key> skipped =
          Stream.of(target, before)
              .flatMap(index -> Objects.requireNonNull(ephemeral.get(index)).stream())
              .toList();
      return Stream.concat(
              expected(prefix, target).stream().filter(it -> !skipped.contains(it.key())),
              expected(prefix, before).stream().filter(it -> skipped.contains(it.key())))
          .sorted(Comparator.comparing(it -> it.key().encoded()))
          .toList();
    }

    Optional<KvEntry> expectedEntry(Key key, long index) {
      return expected(key, index).stream().filter(entry -> entry.key().equals(key)).findFirst();
    }
  }

  @SeededTest(runs = 30)
  void returnsEveryFormerStateByIndexAndByTime(Gen gen) throws IOException {
    var run = new Run(gen, EVERYTHING);
    for (long index : run.states.keySet()) {
      Key prefix = run.kv.key();
      assertThat(run.read(prefix, HistoryPoint.ofIndex(index)))
          .isEqualTo(run.expected(prefix, index));
      assertThat(run.read(ALL, HistoryPoint.ofTime(10 * index + gen.below(10))))
          .isEqualTo(run.expected(ALL, index));
    }
  }

  @SeededTest(runs = 30)
  void listsOneVersionForEachVisibleChange(Gen gen) throws IOException {
    var run = new Run(gen, EVERYTHING);
    for (Key key : List.of(Key.of("a"), Key.of("a/"), Key.of("a\0"), run.kv.key())) {
      List<HistoryQueries.Version> expected = new ArrayList<>();
      long first = run.states.firstKey();
      run.expectedEntry(key, first)
          .ifPresent(entry ->
              expected.add(new HistoryQueries.Version(entry.modifyIndex(), 0, "", "", "", entry)));
      for (long index = first + 1; index <= run.store.index(); index++) {
        Optional<KvEntry> entry = run.expectedEntry(key, index);
        if (!entry.equals(run.expectedEntry(key, index - 1))) {
          expected.addFirst(
              new HistoryQueries.Version(
                  index, 10 * index, "by" + index, "", "", entry.orElse(null)));
        }
      }
      assertThat(HistoryQueries.versions(run.view(), key, 1_000)).isEqualTo(expected);
    }
  }

  @SeededTest(runs = 200)
  void keepsItsLimitsAndNeverReturnsAWrongState(Gen gen) throws IOException {
    var limits =
        new HistoryRetention(
            AGE, gen.oneOf(1, 2, 3, 20), gen.oneOf(100, 1_000, 2_000, 5_000, 10_000, 1 << 20));
    boolean lowered = gen.onceIn(3);
    var run = new Run(gen, lowered ? EVERYTHING : limits);
    if (lowered) {
      run.apply(new HistoryCommand.Configure(limits, 0));
    }
    long upToMillis = gen.onceIn(2) ? 0 : gen.below(400);
    run.apply(new HistoryCommand.Prune(upToMillis, 1_000));

    List<UndoRecord> kept = run.view().everything(HistoryTables.LOG, WatchSet.NONE).toList();
    long gapBytes = run.view().rows(Gap.TABLE).toList().stream().mapToLong(Gap::bytes).sum();
    assertThat(gapBytes + kept.stream().mapToLong(UndoRecord::bytes).sum())
        .isEqualTo(HistoryQueries.status(run.view(), WatchSet.NONE).orElseThrow().bytes())
        .isLessThanOrEqualTo(limits.maxBytes());
    assertThat(kept).allMatch(change -> change.timeMillis() > upToMillis);
    assertThat(kept.stream().collect(Collectors.groupingBy(UndoRecord::key)).values())
        .allMatch(changes -> changes.size() <= limits.maxVersions());
    for (long index : run.states.keySet()) {
      Key key = run.gen.onceIn(2) ? run.kv.key() : Key.of("a" + gen.text("\0\1", 2));
      assertExactOrNotRetained(
          () -> run.read(key, HistoryPoint.ofIndex(index)), run.expected(key, index));
      assertExactOrNotRetained(
          () -> run.read(key, HistoryPoint.ofTime(10 * index)), run.expected(key, index));
      assertExactOrNotRetained(
          () -> HistoryQueries.get(run.view(), key, index), run.expectedEntry(key, index));
    }
    for (UndoRecord change : kept) {
      if (change.before() != null) {
        assertThat(HistoryQueries.get(run.view(), change.key(), change.index() - 1))
            .contains(change.before());
      }
    }
    for (long index : List.copyOf(run.states.descendingKeySet())) {
      Key prefix = run.kv.key();
      if (run.apply(
              new HistoryCommand.Rollback(
                  prefix, true, HistoryPoint.ofIndex(index), false, 0, false))
          instanceof HistoryOutcome.Restored) {
        assertThat(contents(run.expected(prefix, run.store.index())))
            .isEqualTo(contents(run.expectedAfterRollback(prefix, index)));
      }
    }
  }

  @SeededTest(runs = 30)
  void keepsExactlyTheNewestChangesOfABusyKey(Gen gen) {
    int limit = 1 + gen.below(3 * HistoryTables.SAMPLE_INTERVAL);
    var store = new TestStore();
    store.apply(new HistoryCommand.Configure(new HistoryRetention(AGE, limit, 1 << 20), 1));
    List<Long> expected = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      if (!store.values().isEmpty() && gen.onceIn(5)) {
        store.apply(new KvCommand.Delete(Key.of("a")));
      } else {
        store.put("a", "v" + i);
      }
      expected.add(store.index());
      if (expected.size() > limit) {
        expected.removeFirst();
      }
      Snapshot view = store.store.snapshot();
      assertThat(view.rows(HistoryTables.CHANGES).toList())
          .map(UndoRecord::index)
          .containsExactlyElementsOf(expected);
      assertThat(HistoryQueries.versions(view, Key.of("a"), limit))
          .map(HistoryQueries.Version::index)
          .containsExactlyElementsOf(expected.reversed());
    }
  }

  private static void assertExactOrNotRetained(Supplier<Object> read, Object expected) {
    try {
      assertThat(read.get()).isEqualTo(expected);
    } catch (HistoryUnavailableException e) {
      assertThat(e.reason()).isEqualTo(HistoryUnavailableException.Reason.NOT_RETAINED);
    }
  }

  @SeededTest(runs = 30)
  void rollsBackAPrefixAndThenTheRollback(Gen gen) throws IOException {
    var run = new Run(gen, EVERYTHING);
    Key prefix = Key.of(gen.oneOf("", "a", "a/"));
    long target = gen.oneOf(List.copyOf(run.states.keySet()));
    long last = run.store.index();
    run.apply(
        new HistoryCommand.Rollback(prefix, true, HistoryPoint.ofIndex(target), false, 0, true));
    assertThat(contents(run.expected(prefix, last + 1)))
        .isEqualTo(contents(run.expectedAfterRollback(prefix, target)));
    run.apply(
        new HistoryCommand.Rollback(prefix, true, HistoryPoint.ofIndex(last), false, 0, true));
    assertThat(contents(run.expected(ALL, last + 2))).isEqualTo(contents(run.expected(ALL, last)));
  }

  private static List<List<Object>> contents(List<KvEntry> entries) {
    return entries.stream()
        .map(entry -> List.<Object>of(entry.key(), entry.value(), entry.flags()))
        .toList();
  }

  @Test
  void rollsBackNothingIfOneKeyIsNotRetained() {
    var store = new TestStore();
    store.apply(new HistoryCommand.Configure(new HistoryRetention(AGE, 1, 1 << 20), 1));
    HistoryPoint start = HistoryPoint.ofIndex(store.index());
    store.put("a", "1");
    store.put("b", "1");
    store.put("b", "2");
    assertThat(store.apply(new HistoryCommand.Rollback(ALL, true, start, false, 0, false)))
        .isInstanceOf(HistoryOutcome.Unavailable.class);
    assertThat(store.values()).isEqualTo(Map.of("a", "1", "b", "2"));
  }

  @Test
  void rollsBackOneKeyWithTheTtlThatItHad() {
    TestStore store = withHistory();
    Duration ttl = Duration.ofSeconds(9);
    store.apply(
        new ExtendedKvCommand.Write(
            new KvCommand.Set(Key.of("a"), Bytes.utf8("old"), 0), ttl, null));
    HistoryPoint point = HistoryPoint.ofIndex(store.index());
    store.put("a", "new");
    store.put("ab", "stays");

    assertThat(store.apply(new HistoryCommand.Rollback(Key.of("a"), false, point, false, 0, false)))
        .isEqualTo(new HistoryOutcome.Restored(1, 0, 0));

    assertThat(store.values()).isEqualTo(Map.of("a", "old", "ab", "stays"));
    assertThat(KvQueries.details(store.store.snapshot(), Key.of("a")).ttl()).isEqualTo(ttl);
  }

  @Test
  void refusesToRollBackToAFutureIndexOrWithoutHistory() {
    TestStore store = withHistory();
    store.put("a", "1");

    assertThat(
            store.apply(
                new HistoryCommand.Rollback(
                    ALL, true, HistoryPoint.ofIndex(1_000), false, 0, false)))
        .isEqualTo(new HistoryOutcome.Unavailable(HistoryUnavailableException.Reason.FUTURE_INDEX));
    store.apply(new HistoryCommand.Configure(HistoryRetention.OFF, 0));
    assertThat(
            store.apply(
                new HistoryCommand.Rollback(ALL, true, HistoryPoint.ofIndex(2), false, 0, false)))
        .isEqualTo(new HistoryOutcome.Unavailable(HistoryUnavailableException.Reason.DISABLED));
  }

  @Test
  void keepsNoFormerValueAfterAPurgeOrWhenItIsDisabled() {
    for (Command forget :
        List.of(
            new HistoryCommand.Purge(Key.of("a")),
            new HistoryCommand.Configure(HistoryRetention.OFF, 0))) {
      TestStore store = withHistory();
      store.put("a", "hunter2");
      store.put("a", "public");
      assertThat(new String(store.image(), UTF_8)).contains("hunter2");

      store.apply(forget);

      assertThat(new String(store.image(), UTF_8)).doesNotContain("hunter2");
      assertThat(store.value("a")).contains("public");
    }
  }

  private static TestStore withHistory() {
    var store = new TestStore();
    store.apply(new HistoryCommand.Configure(EVERYTHING, 1));
    return store;
  }
}
