package org.consulkv.state.txn;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.consulkv.ports.Invariant;
import org.consulkv.state.StateView;
import org.consulkv.state.Transaction;
import org.consulkv.state.cascade.CatalogApply;
import org.consulkv.state.cascade.CatalogConflict;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.txn.TxnApply.Step;
import org.consulkv.state.txn.TxnOutcome.CheckResult;
import org.consulkv.state.txn.TxnOutcome.NodeResult;
import org.consulkv.state.txn.TxnOutcome.Result;
import org.consulkv.state.txn.TxnOutcome.ServiceResult;

/// Operations of transactions on nodes, services and checks, with Consul's error messages.
final class CatalogOperations {
  private CatalogOperations() {}

  /// The node, service or check that an operation is about.
  private record Subject<T>(
      String name,
      Function<StateView, Optional<T>> row,
      Function<T, Result> result,
      ToLongFunction<T> index,
      Edit put,
      Edit remove) {
    Optional<Result> find(StateView view) {
      return row.apply(view).map(result);
    }

    long modifyIndex(StateView view) {
      return row.apply(view).map(index::applyAsLong).orElse(0L);
    }
  }

  private interface Edit {
    void accept(Transaction txn) throws CatalogConflict;
  }

  static Step writeNode(Transaction txn, TxnOp.NodeOp op) {
    if (op.node().name().isEmpty()) {
      return new Step.Failed("Must provide node");
    }
    return change(txn, op.verb(), subject(op.node()), op.node().modifyIndex());
  }

  static Step writeService(Transaction txn, TxnOp.ServiceOp op) {
    Service service = op.service();
    if (!service.id().isEmpty() && service.name().isEmpty()) {
      return new Step.Failed("Must provide service name with ID");
    }
    Service named = service.id().isEmpty() ? service.withId(service.name()) : service;
    return change(txn, op.verb(), subject(named), service.modifyIndex());
  }

  static Step writeCheck(Transaction txn, TxnOp.CheckOp op) {
    return change(txn, op.verb(), subject(op.check()), op.check().modifyIndex());
  }

  /// A node can be identified by its id alone.
  static Step read(StateView view, TxnOp.NodeOp op) {
    String id = op.node().id();
    if (id.isEmpty()) {
      return get(view, subject(op.node()));
    }
    Node found = view.all(CatalogTables.NODE_ID, id, WatchSet.NONE).next();
    return found != null
        ? Step.of(new NodeResult(found))
        : new Step.Failed(subject(op.node()).name() + " doesn't exist");
  }

  static Step read(StateView view, TxnOp.ServiceOp op) {
    return get(view, subject(op.service()));
  }

  static Step read(StateView view, TxnOp.CheckOp op) {
    return get(view, subject(op.check()));
  }

  private static Step get(StateView view, Subject<?> subject) {
    Optional<Result> found = subject.find(view);
    return found.isPresent()
        ? Step.of(found.get())
        : new Step.Failed(subject.name() + " doesn't exist");
  }

  private static Step change(
      Transaction txn, CatalogVerb verb, Subject<?> subject, long expectedIndex) {
    return switch (verb) {
      case SET -> set(txn, subject);
      case CAS ->
          subject.modifyIndex(txn) == expectedIndex
              ? set(txn, subject)
              : new Step.Failed("failed to set " + subject.name() + ", index is stale");
      case DELETE -> remove(txn, subject);
      case DELETE_CAS -> {
        long actual = subject.modifyIndex(txn);
        yield actual == 0 || actual == expectedIndex
            ? remove(txn, subject)
            : new Step.Failed("failed to delete " + subject.name() + ", index is stale");
      }
      case GET -> throw new Invariant.Broken("get does not write");
    };
  }

  private static Step set(Transaction txn, Subject<?> subject) {
    try {
      subject.put().accept(txn);
      return Step.of(subject.find(txn).orElseThrow());
    } catch (CatalogConflict conflict) {
      return new Step.Failed(conflict.reason());
    }
  }

  private static Step remove(Transaction txn, Subject<?> subject) {
    try {
      subject.remove().accept(txn);
      return Step.NOTHING;
    } catch (CatalogConflict conflict) {
      return new Step.Failed(conflict.reason());
    }
  }

  private static Subject<Node> subject(Node node) {
    return new Subject<>(
        "node \"" + node.name() + "\"",
        view -> view.first(CatalogTables.NODE_NAME, node.name(), WatchSet.NONE),
        NodeResult::new,
        Node::modifyIndex,
        txn -> CatalogApply.putNode(txn, node),
        txn -> CatalogApply.removeNode(txn, node.name()));
  }

  private static Subject<Service> subject(Service service) {
    var at = new NodeScopedId(service.node(), service.id());
    return new Subject<>(
        "service \"" + service.id() + "\" on node \"" + service.node() + "\"",
        view -> view.first(CatalogTables.SERVICE_ID, at, WatchSet.NONE),
        ServiceResult::new,
        Service::modifyIndex,
        txn -> CatalogApply.putService(txn, service),
        txn -> CatalogApply.removeService(txn, service.node(), service.id()));
  }

  private static Subject<Check> subject(Check check) {
    var at = new NodeScopedId(check.node(), check.id());
    return new Subject<>(
        "check \"" + check.id() + "\" on node \"" + check.node() + "\"",
        view -> view.first(CatalogTables.CHECK_ID, at, WatchSet.NONE),
        CheckResult::new,
        Check::modifyIndex,
        txn -> CatalogApply.putCheck(txn, check),
        txn -> CatalogApply.removeCheck(txn, check.node(), check.id()));
  }
}
