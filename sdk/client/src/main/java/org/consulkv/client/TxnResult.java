package org.consulkv.client;

import java.util.List;

/// The outcome of a transaction.
///
/// @param succeeded whether no operation failed and all conditions held
/// @param entries the entries that the operations returned; only those of reads have values
/// @param failures why nothing was changed; empty if the transaction was applied
public record TxnResult(boolean succeeded, List<KvEntry> entries, List<Failure> failures) {
  /// Copies the lists.
  public TxnResult {
    entries = List.copyOf(entries);
    failures = List.copyOf(failures);
  }

  /// An operation that failed.
  ///
  /// @param operation its position, from 0
  /// @param message the agent's explanation
  public record Failure(int operation, String message) {}
}
