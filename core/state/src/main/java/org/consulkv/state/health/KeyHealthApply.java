package org.consulkv.state.health;

import java.util.List;
import org.consulkv.state.Outcome;
import org.consulkv.state.Transaction;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.KvApply;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.radix.WatchSet;

/// Applies a [KeyHealthCommand].
public final class KeyHealthApply {
  /// @param keys the number of deleted keys
  public record Deleted(int keys) implements Outcome {}

  private KeyHealthApply() {}

  public static Outcome apply(Transaction txn, KeyHealthCommand command) {
    return switch (command) {
      case KeyHealthCommand.DeleteFailed(var failures) -> delete(txn, failures);
    };
  }

  private static Deleted delete(Transaction txn, List<KeyFailure> failures) {
    KeyHealthReader reader = KeyHealthReader.of(txn, WatchSet.NONE);
    int deleted = 0;
    for (KeyFailure failure : failures) {
      if (txn.first(BindingTables.ID, failure.key())
          .filter(
              bound -> KeyFailure.of(txn, bound, reader.healthForApply(bound)).contains(failure))
          .isPresent()) {
        KvApply.apply(txn, new KvCommand.Delete(failure.key()));
        deleted++;
      }
    }
    return new Deleted(deleted);
  }
}
