package org.consulkv.state.txn;

import java.util.Optional;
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
  private interface Subject {
    Optional<? extends Result> find(StateView view);

    long modifyIndex(StateView view);

    String name();

    void put(Transaction txn) throws CatalogConflict;

    void remove(Transaction txn);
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

  private static Step get(StateView view, Subject subject) {
    Optional<? extends Result> found = subject.find(view);
    return found.isPresent()
        ? Step.of(found.get())
        : new Step.Failed(subject.name() + " doesn't exist");
  }

  private static Step change(
      Transaction txn, CatalogVerb verb, Subject subject, long expectedIndex) {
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

  private static Step set(Transaction txn, Subject subject) {
    try {
      subject.put(txn);
      return Step.of(subject.find(txn).orElseThrow());
    } catch (CatalogConflict conflict) {
      return new Step.Failed(conflict.reason());
    }
  }

  private static Step remove(Transaction txn, Subject subject) {
    subject.remove(txn);
    return Step.NOTHING;
  }

  private static Subject subject(Node node) {
    return new Subject() {
      private Optional<Node> row(StateView view) {
        return view.first(CatalogTables.NODE_NAME, node.name(), WatchSet.NONE);
      }

      @Override
      public Optional<NodeResult> find(StateView view) {
        return row(view).map(NodeResult::new);
      }

      @Override
      public long modifyIndex(StateView view) {
        return row(view).map(Node::modifyIndex).orElse(0L);
      }

      @Override
      public String name() {
        return "node \"" + node.name() + "\"";
      }

      @Override
      public void put(Transaction txn) throws CatalogConflict {
        CatalogApply.putNode(txn, node);
      }

      @Override
      public void remove(Transaction txn) {
        CatalogApply.removeNode(txn, node.name());
      }
    };
  }

  private static Subject subject(Service service) {
    return new Subject() {
      private Optional<Service> row(StateView view) {
        NodeScopedId at = new NodeScopedId(service.node(), service.id());
        return view.first(CatalogTables.SERVICE_ID, at, WatchSet.NONE);
      }

      @Override
      public Optional<ServiceResult> find(StateView view) {
        return row(view).map(ServiceResult::new);
      }

      @Override
      public long modifyIndex(StateView view) {
        return row(view).map(Service::modifyIndex).orElse(0L);
      }

      @Override
      public String name() {
        return "service \"" + service.id() + "\" on node \"" + service.node() + "\"";
      }

      @Override
      public void put(Transaction txn) throws CatalogConflict {
        CatalogApply.putService(txn, service);
      }

      @Override
      public void remove(Transaction txn) {
        CatalogApply.removeService(txn, service.node(), service.id());
      }
    };
  }

  private static Subject subject(Check check) {
    return new Subject() {
      private Optional<Check> row(StateView view) {
        NodeScopedId at = new NodeScopedId(check.node(), check.id());
        return view.first(CatalogTables.CHECK_ID, at, WatchSet.NONE);
      }

      @Override
      public Optional<CheckResult> find(StateView view) {
        return row(view).map(CheckResult::new);
      }

      @Override
      public long modifyIndex(StateView view) {
        return row(view).map(Check::modifyIndex).orElse(0L);
      }

      @Override
      public String name() {
        return "check \"" + check.id() + "\" on node \"" + check.node() + "\"";
      }

      @Override
      public void put(Transaction txn) throws CatalogConflict {
        CatalogApply.putCheck(txn, check);
      }

      @Override
      public void remove(Transaction txn) {
        CatalogApply.removeCheck(txn, check.node(), check.id());
      }
    };
  }
}
