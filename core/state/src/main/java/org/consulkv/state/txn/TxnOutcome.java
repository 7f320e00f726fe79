package org.consulkv.state.txn;

import java.util.List;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateView;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.health.HealthQuery;
import org.consulkv.state.health.KeyHealthReport;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvDetails;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The result of a transaction.
public sealed interface TxnOutcome extends Outcome {

  /// All operations succeeded.
  ///
  /// @param results the results of all operations, in their order
  /// @param succeeded whether the conditions held; null for a transaction without branches
  record Committed(List<Item> results, @Nullable Boolean succeeded) implements TxnOutcome {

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

  /// The output of one operation: a single result, or a tree with many.
  sealed interface Item {}

  /// The entries of `get-tree`. They are not listed when the transaction is applied, but by the
  /// server that answers, while it sends them.
  ///
  /// @param state as the preceding operation left it
  /// @param details whether the results include TTLs, fencing numbers and health
  record KvTree(StateView state, Key prefix, boolean details) implements Item {}

  sealed interface Result extends Item {}

  /// An entry; without its value after a write.
  ///
  /// @param health null unless details were requested and the key has checks
  record KvResult(KvEntry entry, KvDetails details, @Nullable KeyHealthReport health)
      implements Result {
    public KvResult(KvEntry entry) {
      this(entry, KvDetails.NONE, null);
    }

    public static KvResult withDetails(StateView view, KvEntry entry) {
      return new KvResult(
          entry,
          KvQueries.details(view, entry.key()),
          HealthQuery.of(view, WatchSet.NONE).report(entry.key()).orElse(null));
    }
  }

  /// The result of `get-or-empty` for a key that does not exist.
  record MissingKeyResult(Key key) implements Result {}

  record NodeResult(Node node) implements Result {}

  record ServiceResult(Service service) implements Result {}

  record CheckResult(Check check) implements Result {}
}
