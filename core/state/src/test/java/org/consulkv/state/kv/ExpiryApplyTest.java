package org.consulkv.state.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Stamp;
import org.consulkv.state.TestStore;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.restore.RestoreCommand;
import org.consulkv.state.session.Session;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExpiryApplyTest {
  private static final Key KEY = Key.of("key");
  private static final Command EXPIRE = new ExtendedKvCommand.Expire(100);

  private static Command stamped(TestStore store, Command command, long source, long nanos) {
    return new Command.Stamped(
        command, new Stamp(0, "", new Stamp.ClockReading(source, nanos, store.index())));
  }

  private static Command put(Key key, long ttlNanos) {
    return new ExtendedKvCommand.Write(
        new KvCommand.Set(key, Bytes.EMPTY, 0), Duration.ofNanos(ttlNanos), null);
  }

  /// Servers with unrelated clocks stamp commands, which reach the log late and in any order.
  @SeededTest(runs = 60)
  void neverExpiresEarly(Gen gen) {
    var store = new TestStore();
    long[] origins = {gen.number() >> 2, gen.number() >> 2, gen.number() >> 2};
    List<Command> delayed = new ArrayList<>();
    Map<String, Long> deadlines = new HashMap<>();
    int leader = 0;
    for (long now = 0; now < 200; now++) {
      leader = gen.onceIn(10) ? gen.below(origins.length) : leader;
      long ttl = 1L + gen.below(20);
      deadlines.put("k" + now, now + ttl);
      int other = gen.below(origins.length);
      var predecessor = new Stamp.Predecessor(other, origins[other] + now - gen.below(3));
      var reading =
          new Stamp.ClockReading(
              leader, origins[leader] + now, store.index(), gen.onceIn(4) ? null : predecessor);
      Command command = gen.onceIn(3) ? put(Key.of("k" + now), ttl) : EXPIRE;
      delayed.add(new Command.Stamped(command, new Stamp(0, "", reading)));
      Set<String> gone = new HashSet<>(store.values().keySet());
      if (!gen.onceIn(8)) {
        store.apply(gen.onceIn(4) ? delayed.removeFirst() : delayed.removeLast());
      }
      gone.removeAll(store.values().keySet());
      for (String key : gone) {
        assertThat(deadlines.get(key)).as(key).isLessThanOrEqualTo(now);
      }
    }
    store.apply(stamped(store, EXPIRE, 0, origins[0] + 200));
    store.apply(stamped(store, EXPIRE, 0, origins[0] + 220));
    assertThat(store.values()).isEmpty();
  }

  @SeededTest(runs = 40)
  void keepsTtlsAndFencingNumbersLikeTheModel(Gen gen) throws IOException {
    var store = new TestStore();
    var kv = new KvGen(gen);
    store.apply(KvGen.NODE);
    Map<Key, Long> deadlines = new HashMap<>();
    Map<Key, Long> fences = new HashMap<>();
    for (long now = 0; now < 150; now++) {
      Command command = kv.command(store.index());
      if (command instanceof KvCommand.ValueWrite write) {
        long ttl = gen.onceIn(3) ? 0 : 1 + gen.below(30);
        Outcome outcome =
            store.apply(
                ttl == 0
                    ? write
                    : stamped(
                        store,
                        new ExtendedKvCommand.Write(write, Duration.ofNanos(ttl), null),
                        1,
                        now));
        if (outcome instanceof KvOutcome.Done || outcome instanceof KvOutcome.Acquired) {
          deadlines.put(write.key(), ttl == 0 ? Long.MAX_VALUE : now + ttl);
          if (write instanceof KvCommand.Lock) {
            fences.putIfAbsent(write.key(), store.index());
          }
        }
      } else {
        store.apply(command);
      }
      long time = now;
      deadlines
          .entrySet()
          .removeIf(key -> key.getValue() <= time || store.entry(key.getKey().text()).isEmpty());
      store.apply(stamped(store, EXPIRE, 1, now));
      fences.keySet().removeIf(key -> store.entry(key.text()).flatMap(KvEntry::session).isEmpty());

      Snapshot view = store.store.snapshot();
      assertThat(
              Set.copyOf(KvQueries.keys(view, WatchSet.NONE, Key.of(""), Optional.empty()).value()))
          .isEqualTo(deadlines.keySet());
      assertThat(view.everything(ExpiryTables.ID, WatchSet.NONE).count())
          .isEqualTo(deadlines.values().stream().filter(due -> due != Long.MAX_VALUE).count());
      assertThat(
              view.everything(FenceTable.ID, WatchSet.NONE).toList().stream()
                  .collect(Collectors.toMap(FenceTable.Fence::key, FenceTable.Fence::index)))
          .isEqualTo(fences);
      if (gen.onceIn(50)) {
        long checksum = store.checksum();
        store.restore(store.image());
        assertThat(store.checksum()).isEqualTo(checksum);
      }
    }
  }

  @Test
  void renewsWithoutChangingAnIndexOrFiringAWatch() {
    var store = new TestStore();
    store.apply(stamped(store, put(KEY, 10), 1, 0));
    var watches = new WatchSet();
    var before = KvQueries.list(store.store.snapshot(), watches, Key.of(""));
    var fired = new AtomicBoolean();
    var _ = watches.onChange(() -> fired.set(true));
    store.apply(stamped(store, new ExtendedKvCommand.Renew(KEY, Duration.ZERO), 1, 9));
    store.apply(stamped(store, EXPIRE, 1, 18));
    store.apply(stamped(store, put(KEY, 10), 1, 18));
    store.apply(stamped(store, EXPIRE, 1, 27));
    assertThat(KvQueries.list(store.store.snapshot(), WatchSet.NONE, Key.of(""))).isEqualTo(before);
    assertThat(fired).isFalse();
    store.apply(stamped(store, EXPIRE, 1, 28));
    assertThat(fired).isTrue();
  }

  @Test
  void continuesWithTheRemainingTimeAfterARestore() {
    var store = new TestStore();
    store.apply(stamped(store, put(KEY, 10), 1, 0));
    store.apply(stamped(store, EXPIRE, 1, 4));
    store.apply(
        new RestoreCommand.Begin(1),
        new RestoreCommand.Chunk(1, 0, Bytes.owning(store.image())),
        new RestoreCommand.Commit(1, 1, null));
    store.apply(stamped(store, EXPIRE, 1, 1_000));
    assertThat(KvQueries.details(store.store.snapshot(), KEY).expiresIn()).hasNanos(6);
  }

  @Test
  void keepsTheFencingNumberWhileTheSameSessionLocksAgain() {
    var store = withSession();
    var lock =
        new ExtendedKvCommand.Write(
            new KvCommand.Lock(KEY, Bytes.EMPTY, 0, TestStore.ALICE), Duration.ZERO, null);

    Outcome first = store.apply(lock);
    assertThat(first).isEqualTo(new KvOutcome.Acquired(store.index()));
    assertThat(store.apply(lock)).isEqualTo(first);

    store.unlock("key", "", TestStore.ALICE);
    assertThat(store.apply(lock)).isEqualTo(new KvOutcome.Acquired(store.index()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"set", "lock", "unlock"})
  void aWriteWithoutATtlMakesTheKeyPermanent(String write) {
    var store = withSession();
    store.lock("key", "", TestStore.ALICE);
    store.apply(stamped(store, put(KEY, 10), 1, 0));

    switch (write) {
      case "set" -> store.put("key", "kept");
      case "lock" -> store.lock("key", "kept", TestStore.ALICE);
      default -> store.unlock("key", "kept", TestStore.ALICE);
    }
    store.apply(stamped(store, EXPIRE, 1, 100));

    assertThat(store.value("key")).contains("kept");
  }

  @Test
  void expiresTheEarliestKeysUpToTheLimitOfTheCommand() {
    var store = new TestStore();
    for (int ttl : List.of(3, 1, 2)) {
      store.apply(stamped(store, put(Key.of("k" + ttl), ttl), 1, 0));
    }
    assertThat(KvQueries.nextExpiry(store.store.snapshot(), WatchSet.NONE))
        .contains(Duration.ofNanos(1));

    store.apply(stamped(store, new ExtendedKvCommand.Expire(2), 1, 100));

    assertThat(store.values()).containsOnlyKeys("k3");
  }

  @Test
  void refusesToRenewAKeyThatIsMissingOrPermanent() {
    var store = new TestStore();
    var renew = new ExtendedKvCommand.Renew(KEY, Duration.ZERO);

    assertThat(store.apply(renew)).isEqualTo(new KvOutcome.Refused(KvOutcome.Reason.KEY_MISSING));
    store.put("key", "");
    assertThat(store.apply(renew)).isEqualTo(new KvOutcome.Refused(KvOutcome.Reason.NO_TTL));
  }

  @ParameterizedTest
  @CsvSource({"1,3", "7,8"})
  void countsTheUnloggedTimeOnlyOfTheLeaderThatWroteTheLastReading(
      long predecessor, long remaining) {
    var store = new TestStore();
    store.apply(stamped(store, put(KEY, 10), 1, 100));
    store.apply(stamped(store, EXPIRE, 1, 102));

    var reading =
        new Stamp.ClockReading(2, 5_000, store.index(), new Stamp.Predecessor(predecessor, 107));
    store.apply(new Command.Stamped(EXPIRE, new Stamp(0, "", reading)));

    assertThat(KvQueries.details(store.store.snapshot(), KEY).expiresIn()).hasNanos(remaining);
  }

  private static TestStore withSession() {
    var store = new TestStore();
    store.register("node1");
    store.session(TestStore.ALICE, "node1", Session.Behavior.RELEASE);
    return store;
  }
}
