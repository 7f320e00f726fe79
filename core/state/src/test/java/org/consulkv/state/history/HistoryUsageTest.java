package org.consulkv.state.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.consulkv.state.Snapshot;
import org.consulkv.state.TestStore;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests whose changes a full history drops.
class HistoryUsageTest {
  private static final int MAX_BYTES = 200_000;
  private static final int WRITES = 2_000;

  private final TestStore store = new TestStore();

  HistoryUsageTest() {
    var retention = new HistoryRetention(Duration.ofDays(1), 100, MAX_BYTES);
    store.apply(new HistoryCommand.Configure(retention, 1));
  }

  private Snapshot view() {
    return store.store.snapshot();
  }

  private List<String> valuesAt(String prefix, long index) {
    var scan = new VersionedScan(view(), Key.of(prefix), index);
    List<String> values = new ArrayList<>();
    for (KvEntry entry = scan.next(_ -> true); entry != null; entry = scan.next(_ -> true)) {
      values.add(entry.value().toUtf8());
    }
    return values;
  }

  private void flood(String kind, String prefix) {
    for (int i = 0; i < (kind.equals("large values") ? 66 : WRITES); i++) {
      String key = prefix + UUID.nameUUIDFromBytes(new byte[] {(byte) i, (byte) (i >> 8)});
      switch (kind) {
        case "large values" -> store.put(prefix, i + "x".repeat(MAX_BYTES / 64));
        case "long keys" -> {
          store.put(prefix + "x".repeat(1_000) + i, "");
          store.delete(prefix + "x".repeat(1_000) + i);
        }
        case "deletions" -> {
          store.put(key, "");
          store.delete(key);
        }
        default -> store.put(key, "");
      }
    }
    if (kind.equals("a large tree")) {
      store.apply(new KvCommand.DeleteTree(Key.of(prefix)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"large values", "many keys", "deletions", "long keys", "a large tree"})
  @IntegrationTier
  void keepsTheChangesOfOthersWhileOneWriterFillsIt(String kind) {
    store.put("app/db/host", "a");
    store.put("app/db/user", "b");
    long index = store.index();
    store.put("app/db/host", "c");
    store.delete("app/db/user");
    List<String> prefixes = List.of("app/d-", "app/x", "other/", "z");

    for (String prefix : prefixes) {
      flood(kind, prefix);
      assertThat(valuesAt("app/db/", index)).containsExactly("a", "b");
    }

    long bytes = HistoryQueries.status(view(), WatchSet.NONE).orElseThrow().bytes();
    if (kind.equals("a large tree")) {
      assertThat(bytes).as("one gap for each tree").isBetween(1L, MAX_BYTES / 20L);
    } else {
      assertThat(bytes).isBetween(MAX_BYTES / 4L, (long) MAX_BYTES);
    }
    for (String prefix : prefixes) {
      assertThatThrownBy(() -> valuesAt(prefix, index))
          .isInstanceOf(HistoryUnavailableException.class);
      var rollback =
          new HistoryCommand.Rollback(
              Key.of(prefix), true, HistoryPoint.ofIndex(index), false, 0, false);
      assertThat(store.apply(rollback)).isInstanceOf(HistoryOutcome.Unavailable.class);
    }
    var rollback =
        new HistoryCommand.Rollback(
            Key.of("app/db/"), true, HistoryPoint.ofIndex(index), false, 0, false);
    assertThat(store.apply(rollback)).isEqualTo(new HistoryOutcome.Restored(2, 0, 0));
  }

  @Test
  void keepsTheLatestChangesOfTheWriterThatUsesTheMost() {
    flood("many keys", "busy/");
    long index = store.index();
    for (int i = 0; i < MAX_BYTES / 4 / 700; i++) {
      store.put("busy/" + i, "");
    }

    assertThat(valuesAt("busy/", index)).hasSize(WRITES);
  }
}
