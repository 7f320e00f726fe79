package org.consulkv.state.txn;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateView;
import org.consulkv.state.Transaction;
import org.consulkv.state.txn.TxnOutcome.Committed;
import org.consulkv.state.txn.TxnOutcome.Failure;
import org.consulkv.state.txn.TxnOutcome.Item;
import org.consulkv.state.txn.TxnOutcome.RolledBack;

/// Applies transactions: all operations in order, each on the state that the previous ones left. If
/// any fails, all are undone.
public final class TxnApply {
  /// Reasons can quote stored rows, so they are cut.
  private static final int MAX_REASON_CHARS = 4096;

  private TxnApply() {}

  /// The result of one operation.
  sealed interface Step {
    Step NOTHING = new Done(List.of());

    record Done(List<Item> results) implements Step {}

    record Failed(String reason) implements Step {}

    static Step of(Item result) {
      return new Done(List.of(result));
    }
  }

  public static Outcome apply(Transaction txn, TxnCommand command) {
    Transaction.Savepoint before = txn.savepoint();
    TxnOutcome outcome = run(txn, command, operation -> step(txn, operation));
    if (outcome instanceof RolledBack) {
      txn.rollback(before);
    }
    return outcome;
  }

  /// Executes a transaction that only reads.
  public static TxnOutcome read(StateView view, TxnCommand command) {
    return run(view, command, operation -> readStep(view, operation));
  }

  private interface StepFunction {
    Step apply(TxnOp operation);
  }

  private static TxnOutcome run(StateView view, TxnCommand command, StepFunction step) {
    int start = 0;
    int end = command.operations().size();
    Boolean succeeded = null;
    TxnCommand.Branches branches = command.branches();
    if (branches != null) {
      succeeded =
          command.operations().subList(0, branches.thenStart()).stream()
              .allMatch(condition -> readStep(view, condition) instanceof Step.Done);
      start = succeeded ? branches.thenStart() : branches.elseStart();
      end = succeeded ? branches.elseStart() : end;
    }
    List<Item> results = new ArrayList<>();
    List<Failure> failures = new ArrayList<>();
    for (int i = start; i < end; i++) {
      switch (step.apply(command.operations().get(i))) {
        case Step.Done done ->
            results.addAll(command.details() ? withDetails(view, done.results()) : done.results());
        case Step.Failed failed ->
            failures.add(new Failure(i, Quoting.abbreviate(failed.reason(), MAX_REASON_CHARS)));
      }
    }
    return failures.isEmpty() ? new Committed(results, succeeded) : new RolledBack(failures);
  }

  private static List<Item> withDetails(StateView view, List<Item> results) {
    return results.stream().map(result -> withDetails(view, result)).toList();
  }

  private static Item withDetails(StateView view, Item result) {
    return switch (result) {
      case TxnOutcome.KvResult(var entry, _, _) -> TxnOutcome.KvResult.withDetails(view, entry);
      case TxnOutcome.KvTree(var state, var prefix, _) ->
          new TxnOutcome.KvTree(state, prefix, true);
      default -> result;
    };
  }

  private static Step step(Transaction txn, TxnOp operation) {
    return switch (operation) {
      case TxnOp.UnknownVerb unknown -> unknown(unknown);
      case TxnOp op when !op.writes() -> readStep(txn, op);
      case TxnOp.KvOp kv -> KvOperations.write(txn, kv);
      case TxnOp.NodeOp node -> CatalogOperations.writeNode(txn, node);
      case TxnOp.ServiceOp service -> CatalogOperations.writeService(txn, service);
      case TxnOp.CheckOp check -> CatalogOperations.writeCheck(txn, check);
    };
  }

  private static Step readStep(StateView view, TxnOp operation) {
    return switch (operation) {
      case TxnOp.KvOp kv -> KvOperations.read(view, kv);
      case TxnOp.NodeOp node -> CatalogOperations.read(view, node);
      case TxnOp.ServiceOp service -> CatalogOperations.read(view, service);
      case TxnOp.CheckOp check -> CatalogOperations.read(view, check);
      case TxnOp.UnknownVerb unknown -> unknown(unknown);
    };
  }

  private static Step unknown(TxnOp.UnknownVerb operation) {
    return new Step.Failed("unknown " + operation.kind() + " verb \"" + operation.verb() + "\"");
  }
}
