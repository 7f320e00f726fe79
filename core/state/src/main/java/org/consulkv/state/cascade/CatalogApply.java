package org.consulkv.state.cascade;

import org.consulkv.base.text.FoldedName;
import org.consulkv.state.Outcome;
import org.consulkv.state.Transaction;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.CatalogOutcome;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.catalog.Service;

/// Applies catalog commands, and the operations on the catalog within transactions.
public final class CatalogApply {
  /// The maximum number of bytes that the checks of one command may copy from their services.
  public static final long MAX_COPIED_BYTES = 16L << 20;

  private CatalogApply() {}

  public static Outcome apply(Transaction txn, CatalogCommand command) {
    return switch (command) {
      case Register register -> register(txn, register);
      case Deregister d when !d.owner().isEmpty() && !belongsToOwner(txn, d) -> CatalogOutcome.DONE;
      case Deregister d when !d.serviceId().isEmpty() -> {
        removeService(txn, d.node(), d.serviceId());
        yield CatalogOutcome.DONE;
      }
      case Deregister d when !d.checkId().isEmpty() -> {
        removeCheck(txn, d.node(), d.checkId());
        yield CatalogOutcome.DONE;
      }
      case Deregister d -> {
        removeNode(txn, d.node());
        yield CatalogOutcome.DONE;
      }
    };
  }

  private static boolean belongsToOwner(Transaction txn, Deregister command) {
    String owner =
        command.serviceId().isEmpty()
            ? Ownership.of(txn, Ownership.Kind.CHECK, command.node(), command.checkId()).owner()
            : Ownership.of(txn, Ownership.Kind.SERVICE, command.node(), command.serviceId())
                .owner();
    return owner != null && FoldedName.same(owner, command.owner());
  }

  private static Outcome register(Transaction txn, Register register) {
    Transaction.Savepoint before = txn.savepoint();
    try {
      Node node = register.node();
      boolean exists = txn.first(CatalogTables.NODE_NAME, node.name()).isPresent();
      if (!exists || !register.skipNodeUpdate()) {
        NodeApply.put(txn, node);
      }
      if (register.service().isPresent()) {
        ServiceApply.put(txn, register.service().get());
      }
      for (Check check : register.checks()) {
        putRegisteredCheck(txn, check);
      }
      return CatalogOutcome.DONE;
    } catch (CatalogConflict conflict) {
      txn.rollback(before);
      return new Outcome.Failed(conflict.reason());
    }
  }

  private static void putRegisteredCheck(Transaction txn, Check check) throws CatalogConflict {
    try {
      CheckApply.put(txn, check);
    } catch (CatalogConflict conflict) {
      throw new CatalogConflict(
          "failed inserting check: " + conflict.reason() + " on node \"" + check.node() + "\"");
    }
  }

  public static void putNode(Transaction txn, Node node) throws CatalogConflict {
    NodeApply.put(txn, node);
  }

  public static void putService(Transaction txn, Service service) throws CatalogConflict {
    ServiceApply.put(txn, service);
  }

  public static void putCheck(Transaction txn, Check check) throws CatalogConflict {
    CheckApply.put(txn, check);
  }

  public static void removeNode(Transaction txn, String name) {
    txn.first(CatalogTables.NODE_NAME, name).ifPresent(node -> NodeApply.remove(txn, node));
  }

  public static void removeService(Transaction txn, String node, String id) {
    txn.first(CatalogTables.SERVICE_ID, new NodeScopedId(node, id))
        .ifPresent(service -> ServiceApply.remove(txn, service));
  }

  public static void removeCheck(Transaction txn, String node, String id) {
    txn.first(CatalogTables.CHECK_ID, new NodeScopedId(node, id))
        .ifPresent(check -> CheckApply.remove(txn, check));
  }
}
