package org.consulkv.state.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Stamp;
import org.consulkv.state.TestStore;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.junit.jupiter.api.Test;

class HistoryEditTest {
  private static final long HOUR = 3_600_000;

  private final TestStore store = new TestStore();

  @Test
  void prunesUpToAndIncludingATimeAndRefusesEarlierReads() {
    start(1 << 20);
    long first = write("a", "1", 10);
    long second = write("a", "2", 20);
    write("a", "3", 30);

    store.apply(new HistoryCommand.Prune(20, 100));

    assertThat(times()).containsExactly(30L);
    assertThat(keysAt(second)).containsExactly("a");
    assertNotRetained(first);
  }

  @Test
  void prunesNoMoreChangesThanItsLimit() {
    start(1 << 20);
    List.of(10, 20, 30).forEach(millis -> write("k" + millis, "", millis));

    store.apply(new HistoryCommand.Prune(30, 2));

    assertThat(times()).containsExactly(30L);
  }

  @Test
  void remembersAPurgedDeletionAlsoAfterItsGapIsPruned() {
    start(1 << 20);
    long existed = write("a", "1", 10);
    apply(new KvCommand.Delete(Key.of("a")), 20);
    store.apply(new HistoryCommand.Purge(Key.of("a")));

    store.apply(new HistoryCommand.Prune(19, 100));
    assertThat(view().rows(Gap.TABLE).toList()).hasSize(1);
    store.apply(new HistoryCommand.Prune(20, 100));
    assertThat(view().rows(Gap.TABLE).toList()).isEmpty();
    assertNotRetained(existed);
  }

  @Test
  void correctsTheTimesOfAClockThatWasAhead() {
    start(1 << 20);
    write("a", "1", HOUR);
    write("a", "2", 9 * HOUR);
    write("gone", "", 9 * HOUR);
    apply(new KvCommand.Delete(Key.of("gone")), 9 * HOUR);
    store.apply(new HistoryCommand.Purge(Key.of("gone")));

    write("a", "3", 2 * HOUR);

    assertThat(times()).containsExactly(HOUR, 2 * HOUR, 2 * HOUR);
    assertThat(view().rows(Gap.TABLE).toList()).map(Gap::timeMillis).containsExactly(2 * HOUR);
  }

  @Test
  void keepsTimesInOrderWhenAClockIsSlightlyBehind() {
    start(1 << 20);
    write("a", "1", HOUR);
    write("a", "2", HOUR - 60_000);

    assertThat(times()).containsExactly(HOUR, HOUR);
  }

  /// A read or a rollback would take the key for one that never existed.
  @Test
  void neverReportsAKeyAsAbsentWhoseDeletionItCouldNotRecord() {
    List<TxnOp> deletions = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      store.put(i / 10 + "/kept", "");
      store.put(i / 10 + "/key" + i, "");
      deletions.add(
          new TxnOp.KvOp(KvVerb.DELETE, Key.of(i / 10 + "/key" + i), Bytes.EMPTY, 0, 0, ""));
    }
    start(10_000);
    long before = store.index();

    apply(new TxnCommand(deletions), 10);

    int refused = 0;
    for (int i = 0; i < 40; i++) {
      try {
        assertThat(HistoryQueries.get(view(), Key.of(i / 10 + "/key" + i), before)).isPresent();
      } catch (HistoryUnavailableException _) {
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(20);
    assertThat(HistoryQueries.status(view(), WatchSet.NONE).orElseThrow().bytes())
        .isLessThanOrEqualTo(10_000);
  }

  private void start(long maxBytes) {
    store.apply(
        new HistoryCommand.Configure(new HistoryRetention(Duration.ofDays(1), 100, maxBytes), 1));
  }

  private long write(String key, String value, long millis) {
    apply(new KvCommand.Set(Key.of(key), Bytes.utf8(value), 0), millis);
    return store.index();
  }

  private void apply(Command command, long millis) {
    store.apply(new Command.Stamped(command, new Stamp(millis, "", null)));
  }

  private Snapshot view() {
    return store.store.snapshot();
  }

  private List<Long> times() {
    return view().everything(HistoryTables.LOG, WatchSet.NONE).toList().stream()
        .map(UndoRecord::timeMillis)
        .toList();
  }

  private List<String> keysAt(long index) {
    var scan = new VersionedScan(view(), Key.of(""), index);
    List<String> keys = new ArrayList<>();
    for (KvEntry entry = scan.next(_ -> true); entry != null; entry = scan.next(_ -> true)) {
      keys.add(entry.key().text());
    }
    return keys;
  }

  private void assertNotRetained(long index) {
    assertThatThrownBy(() -> keysAt(index)).isInstanceOf(HistoryUnavailableException.class);
  }
}
