package org.consulkv.state.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Stamp;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The rules of the history that depend on the state version.
class HistoryVersionsTest {
  private static final Key KEY = Key.of("a");
  private static final Command WRITE = new KvCommand.Set(KEY, Bytes.EMPTY, 0);

  private static Store storeOf(int version) {
    var store = new Store();
    apply(store, new Command.RaiseVersion(version));
    apply(
        store,
        new HistoryCommand.Configure(new HistoryRetention(Duration.ofDays(1), 9, 1 << 20), 1));
    return store;
  }

  private static void apply(Store store, Command command) {
    var _ = store.apply(List.of(CommandCodec.encode(command)));
  }

  private static long bytesAfterWrite(int version, String name, String message) {
    Store store = storeOf(version);
    apply(store, new Command.Stamped(WRITE, new Stamp(2, "id", name, message, null)));
    return HistoryQueries.status(store.snapshot(), WatchSet.NONE).orElseThrow().bytes();
  }

  @Test
  void storesAndCountsNamesAndMessagesOnlyFromVersion3() {
    long plain = bytesAfterWrite(2, "", "");

    assertThat(bytesAfterWrite(2, "Alice", "why")).isEqualTo(plain);
    assertThat(bytesAfterWrite(3, "Alice", "why")).isEqualTo(plain + 2L * "Alicewhy".length());
  }

  @ParameterizedTest
  @CsvSource({"2, 60, true", "3, 60, false", "3, 0, true"})
  void suspendsARestoredCheckUnlessItHasATtlInVersion3(
      int version, int ttlSeconds, boolean suspended) {
    Store store = storeOf(version);
    var own =
        new Binding.OwnCheck(
            "n",
            ttlSeconds == 0 ? "tcp" : "ttl",
            "",
            Bytes.EMPTY,
            Duration.ofSeconds(ttlSeconds),
            "critical");
    apply(store, WRITE);
    apply(store, new ExtendedKvCommand.Bind(KEY, new Binding(List.of(), own, Duration.ZERO)));
    var point = new HistoryPoint(false, store.snapshot().index());
    apply(store, new KvCommand.Delete(KEY));

    apply(store, new HistoryCommand.Rollback(KEY, false, point, false, 0, false));

    assertThat(
            store
                .snapshot()
                .first(BindingTables.ID, KEY, WatchSet.NONE)
                .orElseThrow()
                .isSuspended())
        .isEqualTo(suspended);
  }
}
