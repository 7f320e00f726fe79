package org.consulkv.state.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Snapshot;
import org.consulkv.state.TestStore;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.radix.RowMeter;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;

/// Work on a prefix does not visit the keys that cannot affect its result.
class LargeFolderTest {
  private final TestStore driver = new TestStore();

  LargeFolderTest() {
    driver.apply(
        IntStream.range(0, 3_000)
            .mapToObj(i -> new KvCommand.Set(Key.of("app/" + i % 3 + "/" + i), Bytes.EMPTY, 0))
            .toArray(Command[]::new));
  }

  @Test
  void listsFoldersWithoutVisitingTheirKeys() {
    driver.delete("app/2/2999");
    Snapshot view = driver.store.snapshot().metered(new RowMeter(10));

    var folders = KvQueries.keys(view, WatchSet.NONE, Key.of("app/"), Optional.of(Bytes.utf8("/")));

    assertThat(folders.value()).map(Key::text).containsExactly("app/0/", "app/1/", "app/2/");
    assertThat(folders.index()).isEqualTo(driver.index());
  }

  @Test
  void checksARollbackWithoutVisitingUnchangedSubtrees() {
    driver.apply(
        new HistoryCommand.Configure(new HistoryRetention(Duration.ofDays(1), 9, 1 << 20), 1));
    long index = driver.index();
    driver.put("app/1/1000", "new");
    var rows = new RowMeter(Long.MAX_VALUE);

    HistoryQueries.requireAllChangedKeys(
        driver.store.snapshot().metered(rows), Key.of("app/"), index);

    assertThat(rows.stop()).isLessThan(50);
  }
}
