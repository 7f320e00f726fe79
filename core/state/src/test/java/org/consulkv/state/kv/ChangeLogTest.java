package org.consulkv.state.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Change;
import org.consulkv.state.Command;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.junit.jupiter.api.Test;

class ChangeLogTest {
  private final Store store = new Store(10, 1_000_000, Runnable::run);

  @Test
  void containsEachChangeWithThePreviousRow() {
    put("a", "1");
    put("a", "2");
    apply(new KvCommand.Delete(Key.of("a")));
    assertThat(changesOfKeys(1)).containsExactly("null > 1", "1 > 2", "2 > null");
    assertThat(changesOfKeys(3)).containsExactly("2 > null");
  }

  @Test
  void omitsCommandsWithoutEffect() {
    put("a", "1");
    long index = store.snapshot().index();
    put("a", "1");
    apply(
        new TxnCommand(
            List.of(
                new TxnOp.KvOp(KvVerb.SET, Key.of("b"), Bytes.EMPTY, 0, 0, ""),
                new TxnOp.UnknownVerb("KV", "frob"))));
    assertThat(store.changes().since(index)).contains(List.of());
  }

  @Test
  void dropsTheOldestChangesAndReportsThatTheyAreMissing() {
    for (int i = 0; i < 15; i++) {
      put("a", "" + i);
    }
    long index = store.snapshot().index();
    assertThat(store.changes().since(index - 10).orElseThrow()).hasSize(10);
    assertThat(store.changes().since(index - 11)).isEmpty();
  }

  @Test
  void limitsTheMemoryOfPreviousRows() {
    Store small = new Store(1_000, 10_000, Runnable::run);
    for (int i = 0; i < 20; i++) {
      small.apply(
          List.of(
              CommandCodec.encode(
                  new KvCommand.Set(Key.of("a"), Bytes.owning(new byte[1_000 + i]), 0))));
    }
    long index = small.snapshot().index();
    assertThat(small.changes().since(index - 8)).isPresent();
    assertThat(small.changes().since(index - 12)).isEmpty();
  }

  @Test
  void keepsMoreChangesOnceItWasRead() {
    ChangeLog log = new ChangeLog(6_000, 1);
    for (int index = 1; index <= 9_000; index++) {
      log.append(new Change(index, KvTable.TABLE, Bytes.EMPTY, null, null), 0);
      if (index == 5_000) {
        assertThat(log.since(900)).isEmpty();
      }
    }

    assertThat(log.since(2_999)).isEmpty();
    assertThat(log.since(3_000).orElseThrow()).hasSize(6_000).map(Change::index).isSorted();
  }

  private void put(String key, String value) {
    apply(new KvCommand.Set(Key.of(key), Bytes.utf8(value), 0));
  }

  private void apply(Command command) {
    store.apply(List.of(CommandCodec.encode(command)));
  }

  private List<String> changesOfKeys(long since) {
    return store.changes().since(since).orElseThrow().stream()
        .filter(change -> change.table() == KvTable.TABLE)
        .map(change ->
            value(Optional.ofNullable(change.before()))
                + " > "
                + value(Optional.ofNullable(change.after())))
        .toList();
  }

  private static String value(Optional<Object> row) {
    return row.map(entry -> ((KvEntry) entry).value().toUtf8()).orElse("null");
  }
}
