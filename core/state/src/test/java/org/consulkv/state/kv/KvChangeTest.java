package org.consulkv.state.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Snapshot;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.junit.jupiter.api.Test;

/// The first command of a new store has the index 2.
class KvChangeTest {
  private static final int LOG_LIMIT = 8;

  private final Store store = new Store(LOG_LIMIT, 1_000_000, Runnable::run);

  @Test
  void numbersTheSelectedChangesOfEachCommandUpToTheSnapshot() {
    set("a/1");
    set("a/1", "b", "a/2", "a/hidden");
    apply(new KvCommand.Delete(Key.of("a/2")));
    Snapshot snapshot = store.snapshot();
    set("a/later");

    List<KvChange> changes =
        KvChange.since(
                2, snapshot, store.changes(), Key.of("a/"), key -> !key.toUtf8().endsWith("hidden"))
            .orElseThrow();

    assertThat(changes)
        .containsExactly(
            new KvChange(3, 0, false, Key.of("a/1"), entry("a/1", 2), 2),
            new KvChange(3, 1, true, Key.of("a/2"), entry("a/2", 3), 0),
            new KvChange(4, 0, true, Key.of("a/2"), null, 3));
  }

  @Test
  void knowsNoChangesSinceAnIndexOfTheFuture() {
    set("a/1");

    assertThat(since(2)).contains(List.of());
    assertThat(since(3)).isEmpty();
  }

  @Test
  void reportsNoChangesBeyondTheLogOnlyIfTheStateProvesIt() {
    set("a/1");
    set("a/2");
    overflowTheLog();

    assertThat(since(3)).contains(List.of());
    assertThat(since(2)).isEmpty();
  }

  @Test
  void neverMissesTheDeletionOfAShorterPrefix() {
    set("a/1");
    apply(new KvCommand.DeleteTree(Key.of("a")));
    overflowTheLog();

    assertThat(since(2)).isEmpty();
  }

  private Optional<List<KvChange>> since(long index) {
    return KvChange.since(index, store.snapshot(), store.changes(), Key.of("a/"), _ -> true);
  }

  private void overflowTheLog() {
    for (int i = 0; i < 2 * LOG_LIMIT; i++) {
      set("other");
    }
  }

  /// An entry as the command with the index 3 wrote it.
  private static KvEntry entry(String key, long createIndex) {
    return new KvEntry(Key.of(key), Bytes.EMPTY, 3, 0, null, createIndex, 3);
  }

  /// Writes the keys in one command, with its index as their flags.
  private void set(String... keys) {
    long index = store.snapshot().index() + 1;
    apply(
        new TxnCommand(
            Stream.of(keys)
                .<TxnOp>map(
                    key -> new TxnOp.KvOp(KvVerb.SET, Key.of(key), Bytes.EMPTY, index, 0, ""))
                .toList()));
  }

  private void apply(Command command) {
    store.apply(List.of(CommandCodec.encode(command)));
  }
}
