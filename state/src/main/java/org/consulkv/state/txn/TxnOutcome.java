package org.consulkv.state.txn;

import java.util.List;
import org.consulkv.state.Outcome;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvDetails;
import org.consulkv.state.kv.KvEntry;
import org.jspecify.annotations.Nullable;

/// The result of a transaction.
public sealed interface TxnOutcome extends Outcome {

  /// All operations succeeded.
  ///
  /// @param results the results of all operations, in their order
  /// @param succeeded whether the conditions held; null for a transaction without branches
  record Committed(List<Result> results, @Nullable Boolean succeeded) implements TxnOutcome {
    public Committed(List<Result> results) {
      this(results, null);
    }

    public Committed {
      results = List.copyOf(results);
    }
  }

  /// Nothing was changed.
  ///
  /// @param failures why operations failed, in their order
  record RolledBack(List<Failure> failures) implements TxnOutcome {
    public RolledBack {
      failures = List.copyOf(failures);
    }
  }

  /// @param operation position of the failed operation, from 0
  /// @param reason Consul's error message
  record Failure(int operation, String reason) {}

  sealed interface Result {}

  /// An entry; without its value after a write.
  record KvResult(KvEntry entry, KvDetails details) implements Result {
    public KvResult(KvEntry entry) {
      this(entry, KvDetails.NONE);
    }
  }

  /// The result of `get-or-empty` for a key that does not exist.
  record MissingKeyResult(Key key) implements Result {}

  record NodeResult(Node node) implements Result {}

  record ServiceResult(Service service) implements Result {}

  record CheckResult(Check check) implements Result {}
}
