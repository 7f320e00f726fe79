package org.consulkv.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryQueries;
import org.consulkv.state.history.HistoryRetention;
import org.consulkv.state.history.HistoryUnavailableException;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvChange;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.radix.Watch;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.store.Store;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The apply thread does not visit the keys of a large tree that it deletes.
class RemovedTreeTest {
  private static final int LARGE = 100;
  private static final Command DELETE = new KvCommand.DeleteTree(Key.of("big/"));

  private final Queue<Runnable> background = new ArrayDeque<>();
  private final TestStore driver = new TestStore(new Store(LARGE, 1 << 20, background::add));
  private final Store store = driver.store;

  private static void fill(TestStore target, String prefix, int keys, Duration ttl) {
    target.apply(
        IntStream.range(0, keys)
            .mapToObj(i -> new KvCommand.Set(Key.of(prefix + i), Bytes.utf8("v"), 0))
            .map(set -> new ExtendedKvCommand.Write(set, ttl, null))
            .toArray(Command[]::new));
  }

  private void settle() {
    while (!background.isEmpty()) {
      background.remove().run();
    }
  }

  private void assertTotalsAreThoseOfTheRows() throws IOException {
    var loaded = new TestStore();
    loaded.restore(driver.image());
    assertThat(driver.checksum()).isEqualTo(loaded.checksum());
    assertThat(store.bytes()).isEqualTo(loaded.store.bytes());
    assertThat(store.keys()).isEqualTo(loaded.store.keys());
  }

  @Test
  void deletesAtOnceAndCorrectsTheTotalsLater() throws IOException {
    fill(driver, "big/", 2 * LARGE, Duration.ofHours(1));
    fill(driver, "small/", 3, Duration.ofHours(2));

    driver.apply(DELETE);
    driver.put("big/new", "");
    var settled = new CompletableFuture<String>();
    store.afterSettling(() -> settled.complete("result"));

    assertThat(driver.values()).hasSize(4);
    assertThat(KvQueries.nextExpiry(store.snapshot(), WatchSet.NONE)).contains(Duration.ofHours(2));
    assertThat(store.checksums().at(driver.index())).isEmpty();
    assertThat(settled).isNotDone();
    settle();
    assertThat(settled).isCompletedWithValue("result");
    assertTotalsAreThoseOfTheRows();
  }

  @Test
  void doesNotSubtractATreeFromARestoredState() throws IOException {
    fill(driver, "big/", 2 * LARGE, Duration.ZERO);
    byte[] image = driver.image();
    driver.apply(DELETE);

    driver.restore(image);
    settle();

    assertTotalsAreThoseOfTheRows();
  }

  @Test
  void reportsNoIndexAsNotifiedBeforeTheWatchesInTheTreeHaveFired() {
    fill(driver, "big/", 2 * LARGE, Duration.ZERO);
    long before = driver.index();
    var watches = new WatchSet();
    var _ = KvQueries.get(store.snapshot(), watches, Key.of("big/17"));
    Watch watch = watches.onChange(() -> assertThat(store.notifiedIndex()).isEqualTo(before));

    driver.apply(DELETE);
    driver.put("other", "");

    assertThat(store.notifiedIndex()).isEqualTo(before);
    settle();
    assertThat(watch.isDone()).isTrue();
    assertThat(store.notifiedIndex()).isEqualTo(driver.index());
  }

  @Test
  void resetsOnlyTheStreamsThatOverlapTheTree() {
    fill(driver, "big/", 2 * LARGE, Duration.ZERO);
    long before = driver.index();

    driver.apply(DELETE);
    driver.put("other", "");

    assertThat(changes(before, "other").orElseThrow()).hasSize(1);
    for (String prefix : List.of("", "b", "big/", "big/17")) {
      assertThat(changes(before, prefix)).as(prefix).isEmpty();
    }
  }

  private Optional<List<KvChange>> changes(long index, String prefix) {
    return KvChange.since(index, store.snapshot(), store.changes(), Key.of(prefix), _ -> true);
  }

  @Test
  void leavesAGapInTheHistoryAndKeepsThatOfOtherKeys() {
    driver.apply(
        new HistoryCommand.Configure(new HistoryRetention(Duration.ofDays(1), 9, 50_000), 1));
    fill(driver, "big/", 2 * LARGE, Duration.ZERO);
    driver.put("other", "old");
    long before = driver.index();
    driver.put("other", "new");

    driver.apply(DELETE);

    assertThat(HistoryQueries.get(store.snapshot(), Key.of("other"), before)).isPresent();
    for (String key : List.of("big/0", "big/199")) {
      assertThatThrownBy(() -> HistoryQueries.get(store.snapshot(), Key.of(key), before))
          .isInstanceOf(HistoryUnavailableException.class);
    }
  }

  /// Visiting a row for a change, an index or the history allocates.
  @ParameterizedTest
  @ValueSource(strings = {"plain", "history", "ttl", "lock", "tombstones"})
  void allocatesNothingForEachKey(String kind) {
    if (kind.equals("history")) {
      driver.apply(
          new HistoryCommand.Configure(new HistoryRetention(Duration.ofDays(1), 9, 10_000), 1));
    }
    driver.register("n");
    driver.session(TestStore.ALICE, "n", Session.Behavior.RELEASE);
    long allocated = 0;
    for (int keys : new int[] {2 * LARGE, 10_000}) { // the first round loads classes
      fill(driver, "big/", keys, kind.equals("ttl") ? Duration.ofHours(1) : Duration.ZERO);
      if (kind.equals("lock")) {
        driver.lock("big/1", "", TestStore.ALICE);
        driver.lock("other", "", TestStore.ALICE);
      } else if (kind.equals("tombstones")) {
        IntStream.range(1, keys).forEach(i -> driver.delete("big/" + i));
      }
      var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
      long before = threads.getCurrentThreadAllocatedBytes();
      driver.apply(DELETE);
      allocated = threads.getCurrentThreadAllocatedBytes() - before;
    }

    assertThat(allocated).isLessThan(80_000);
  }
}
