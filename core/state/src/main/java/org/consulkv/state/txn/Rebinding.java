package org.consulkv.state.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Binding.CheckRef;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.kv.KvApply;
import org.consulkv.state.kv.ValueTargets;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;

/// The transactions that make keys follow a renamed node: the checks that its agent probes, and
/// those of its checks that keys name.
///
/// @param isFormer recognizes its former name
public record Rebinding(Predicate<String> isFormer, String node) {
  private static final int BATCH_KEYS = 32;

  /// No index has the nodes of named checks, so this may read all bindings.
  ///
  /// @param from the encoded key at which to continue
  public List<BoundKey> nextBatch(Snapshot state, Bytes from) {
    List<BoundKey> batch = new ArrayList<>();
    TreeScan<BoundKey> rows = state.everything(BindingTables.ID, WatchSet.NONE);
    rows.skipTo(from);
    for (BoundKey row = rows.next(); row != null && batch.size() < BATCH_KEYS; row = rows.next()) {
      // Binding these again would start an unauthorized probe.
      boolean isStopped = row.isSuspended() || ValueTargets.isLiteral(row);
      if (!isStopped && !moved(row.binding()).equals(row.binding())) {
        batch.add(row);
      }
    }
    return batch;
  }

  private Binding moved(Binding old) {
    List<CheckRef> checks =
        old.checks().stream()
            .map(ref ->
                isFormer.test(ref.node()) ? new CheckRef(node, ref.id(), ref.onlyService()) : ref)
            .toList();
    OwnCheck own = old.own();
    if (own != null && own.dependsOnNode() && isFormer.test(own.node())) {
      own = own.withNode(node);
    }
    return new Binding(checks, own, old.deleteAfter());
  }

  public TxnCommand command(Snapshot state, List<BoundKey> batch) {
    List<TxnOp> ops = new ArrayList<>();
    for (BoundKey row : batch) {
      long index = KvApply.entry(state, row.key()).orElseThrow().modifyIndex();
      ops.add(new TxnOp.KvOp(KvVerb.CHECK_INDEX, row.key(), Bytes.EMPTY, 0, index, ""));
      ops.add(
          new TxnOp.KvOp(KvVerb.BIND, row.key(), Bytes.EMPTY, 0, 0, "")
              .withBinding(moved(row.binding())));
    }
    return new TxnCommand(ops);
  }

  /// A key that names a check of this node may have its value probed from anywhere. The caller
  /// needs no permission for that probe, because neither it nor the value changes.
  public List<Ownership> probeGrants(List<BoundKey> batch) {
    return batch.stream()
        .filter(ValueTargets::followsValue)
        .map(row -> Ownership.ofProbes(Objects.requireNonNull(moved(row.binding()).own()).node()))
        .distinct()
        .toList();
  }
}
