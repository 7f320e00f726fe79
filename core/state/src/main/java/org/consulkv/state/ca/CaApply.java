package org.consulkv.state.ca;

import java.util.Optional;
import org.consulkv.state.Outcome;
import org.consulkv.state.Transaction;

/// Applies changes to the built-in certificate authority.
public final class CaApply {
  private CaApply() {}

  public static Outcome apply(Transaction txn, CaCommand command) {
    return switch (command) {
      case CaCommand.Replace(CaRoot root) -> new CaOutcome.Current(replace(txn, root));
    };
  }

  private static CaRoot replace(Transaction txn, CaRoot root) {
    Optional<CaRoot> current = CaTable.root(txn);
    if (current.isPresent() && current.get().modifyIndex() != root.modifyIndex()) {
      return current.get();
    }
    CaRoot stored =
        new CaRoot(root.certificate(), root.privateKey(), root.generation(), txn.index());
    txn.put(CaTable.TABLE, stored);
    return stored;
  }
}
