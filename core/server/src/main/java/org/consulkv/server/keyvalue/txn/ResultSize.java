package org.consulkv.server.keyvalue.txn;

import java.util.List;
import org.consulkv.state.HeapSize;
import org.consulkv.state.StateView;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.txn.CatalogVerb;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnApply;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;

/// Estimates the results of a transaction before it is proposed, while it can still be refused.
final class ResultSize {
  private ResultSize() {}

  /// Whether the results may exceed the limit by what they repeat of stored rows, or of rows that
  /// the transaction itself writes.
  ///
  /// @param requestBytes the length of the request
  static boolean mayExceed(
      long limitBytes, StateView state, TxnCommand transaction, long requestBytes) {
    boolean writesServices =
        transaction.operations().stream()
            .anyMatch(op -> op instanceof TxnOp.ServiceOp && op.writes());
    long bytes = 0;
    for (TxnOp operation : transaction.operations()) {
      bytes +=
          switch (operation) {
            case TxnOp.KvOp kv when kv.verb() == KvVerb.GET_TREE -> limitBytes + 1;
            // Health has the output of any number of checks.
            case TxnOp.KvOp kv when transaction.details() && mayHaveChecks(state, kv) ->
                limitBytes + 1;
            // A check has the tags of its service.
            case TxnOp.CheckOp(var verb, var check) when verb.writes() ->
                (writesServices ? requestBytes : 0)
                    + stored(
                        state,
                        new TxnOp.ServiceOp(
                            CatalogVerb.GET, Service.of(check.node(), check.serviceId(), "", 0)));
            case TxnOp.KvOp kv when kv.verb().isCheck() -> 0;
            default -> operation.writes() ? 0 : requestBytes + stored(state, operation);
          };
      if (bytes > limitBytes) {
        return true;
      }
    }
    return false;
  }

  private static boolean mayHaveChecks(StateView state, TxnOp.KvOp operation) {
    return operation.binding() != null
        || state.first(BindingTables.ID, operation.key(), WatchSet.NONE).isPresent();
  }

  private static long stored(StateView state, TxnOp read) {
    return HeapSize.of(TxnApply.read(state, new TxnCommand(List.of(read))));
  }
}
