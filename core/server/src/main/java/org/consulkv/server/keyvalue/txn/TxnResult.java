package org.consulkv.server.keyvalue.txn;

import java.util.List;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.safety.SafetySnapshot;
import org.consulkv.state.txn.TxnOutcome;
import org.jspecify.annotations.Nullable;

/// The outcome of a transaction, as far as its caller may read it.
///
/// Threading: immutable, so thread-safe.
public final class TxnResult {
  private final TxnOutcome outcome;
  private final Authorizer caller;
  private final boolean isDenied;
  private final SafetySnapshot saved;

  TxnResult(TxnOutcome outcome, Authorizer caller, boolean isDenied) {
    this(outcome, caller, isDenied, new SafetySnapshot.Unreported());
  }

  private TxnResult(TxnOutcome outcome, Authorizer caller, boolean isDenied, SafetySnapshot saved) {
    this.saved = saved;
    this.isDenied = isDenied;
    this.outcome = outcome;
    this.caller = caller;
  }

  TxnResult after(SafetySnapshot snapshot) {
    return new TxnResult(outcome, caller, isDenied, snapshot);
  }

  /// The snapshot from before a transaction that may delete many keys.
  public SafetySnapshot safetySnapshot() {
    return saved;
  }

  /// Receives the results of a transaction.
  public interface Sink<E extends Exception> {
    /// Returns whether it wants more.
    boolean accept(TxnOutcome.Result result) throws E;
  }

  public boolean isCommitted() {
    return outcome instanceof TxnOutcome.Committed;
  }

  /// Whether it was rolled back because the caller lacks a permission.
  public boolean isDenied() {
    return isDenied;
  }

  /// The reasons of a rollback; empty if the transaction was committed.
  public List<TxnOutcome.Failure> failures() {
    return outcome instanceof TxnOutcome.RolledBack(var failures) ? failures : List.of();
  }

  /// Whether the conditions held; null unless a transaction with branches was committed.
  public @Nullable Boolean succeeded() {
    return outcome instanceof TxnOutcome.Committed committed ? committed.succeeded() : null;
  }

  /// Passes on the results one at a time, so that a long tree needs no memory. Every call yields
  /// the same.
  public <E extends Exception> void forEach(Sink<E> sink) throws E {
    if (outcome instanceof TxnOutcome.Committed committed) {
      TxnPermissions.forEachReadable(caller, committed, sink);
    }
  }
}
