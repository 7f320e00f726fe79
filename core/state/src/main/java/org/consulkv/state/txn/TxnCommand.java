package org.consulkv.state.txn;

import java.util.List;
import java.util.function.Predicate;
import org.consulkv.state.Command;
import org.jspecify.annotations.Nullable;

/// Several operations that are applied together or not at all (`PUT /v1/txn`).
///
/// @param branches null if all operations are executed
/// @param details whether results include TTLs and fencing numbers
public record TxnCommand(List<TxnOp> operations, @Nullable Branches branches, boolean details)
    implements Command {
  /// Divides the operations into conditions, the branch that runs if all of them hold, and the
  /// branch that runs otherwise.
  public record Branches(int thenStart, int elseStart) {
    /// Whether they are within the operations, and the conditions only read.
    boolean fit(List<TxnOp> operations) {
      return 0 <= thenStart
          && thenStart <= elseStart
          && elseStart <= operations.size()
          && operations.subList(0, thenStart).stream().noneMatch(TxnOp::writes);
    }
  }

  public TxnCommand(List<TxnOp> operations) {
    this(operations, null, false);
  }

  public TxnCommand {
    operations = List.copyOf(operations);
    if (branches != null && !branches.fit(operations)) {
      throw new IllegalArgumentException(branches + " do not fit the operations");
    }
  }

  /// Whether an operation meets the condition. A request asks that often, so it uses no stream.
  public boolean has(Predicate<TxnOp> condition) {
    for (int i = 0; i < operations.size(); i++) {
      if (condition.test(operations.get(i))) {
        return true;
      }
    }
    return false;
  }

  /// Whether all operations only read, so that a snapshot can answer.
  public boolean readOnly() {
    return !has(TxnOp::writes);
  }

  /// Whether an operation starts a TTL, so that the command needs a clock reading.
  public boolean startsTtl() {
    return has(op -> op instanceof TxnOp.KvOp kv && kv.startsTtl());
  }
}
