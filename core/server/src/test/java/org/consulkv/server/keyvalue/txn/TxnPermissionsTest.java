package org.consulkv.server.keyvalue.txn;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.radix.RowMeter;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnApply;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.consulkv.state.txn.TxnOutcome;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;

class TxnPermissionsTest {
  @SeededTest(runs = 300)
  void listsExactlyTheReadableKeysOfATree(Gen gen) {
    Store store = new Store();
    store.apply(
        gen.list(
            40,
            () -> CommandCodec.encode(new KvCommand.Set(Key.of(name(gen) + "a"), Bytes.EMPTY, 0))));
    List<Rule> rules =
        gen.list(
            8,
            () ->
                new Rule(
                    Resource.KEY,
                    name(gen),
                    gen.onceIn(2),
                    gen.onceIn(2) ? Access.READ : Access.DENY));
    Authorizer caller = Authorizer.of(rules, gen.onceIn(2));
    Key prefix = Key.of(gen.text("ab", 1));
    var read = new TxnOp.KvOp(KvVerb.GET_TREE, prefix, Bytes.EMPTY, 0, 0, "");
    TxnOutcome outcome = TxnApply.read(store.snapshot(), new TxnCommand(List.of(read)));

    List<KvEntry> listed = new ArrayList<>();
    TxnPermissions.forEachReadable(
        caller,
        (TxnOutcome.Committed) outcome,
        result -> listed.add(((TxnOutcome.KvResult) result).entry()));

    assertThat(listed)
        .isEqualTo(
            KvQueries.list(store.snapshot(), WatchSet.NONE, prefix).value().stream()
                .filter(entry -> caller.allows(Resource.KEY, Access.READ, entry.key().encoded()))
                .toList());
  }

  private static String name(Gen gen) {
    return gen.text("ab\0", 3);
  }

  @Test
  void doesNotVisitTheKeysOfADeniedTree() {
    Store store = new Store();
    store.apply(
        IntStream.range(0, 1000)
            .mapToObj(
                i -> new KvCommand.Set(Key.of((i % 2 == 0 ? "a/" : "z/") + i), Bytes.EMPTY, 0))
            .map(CommandCodec::encode)
            .toList());
    Authorizer caller =
        Authorizer.of(List.of(new Rule(Resource.KEY, "mine", false, Access.WRITE)), false);
    var meter = new RowMeter(Long.MAX_VALUE);
    var tree = new TxnOutcome.KvTree(store.snapshot().metered(meter), Key.of(""), false);

    TxnPermissions.forEachReadable(
        caller, new TxnOutcome.Committed(List.of(tree), null), _ -> true);

    assertThat(meter.stop()).isEqualTo(2);
  }
}
