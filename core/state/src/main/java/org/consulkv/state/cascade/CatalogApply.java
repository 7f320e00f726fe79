package org.consulkv.state.cascade;

import org.consulkv.base.text.FoldedName;
import org.consulkv.state.Outcome;
import org.consulkv.state.Transaction;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.cascade.CheckApply.Progress;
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
///
/// Every change that clients and agents can make passes this class, so it protects the [virtual
/// node][AgentlessNode]. They can remove its instances and checks, put an instance in maintenance
/// mode, and remove the node once it is empty. Anything else would affect all instances, or add a
/// check that no agent runs.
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
      case Deregister d -> deregisterNode(txn, d.node());
    };
  }

  private static Outcome deregisterNode(Transaction txn, String name) {
    try {
      removeNode(txn, name);
      return CatalogOutcome.DONE;
    } catch (CatalogConflict conflict) {
      return new Outcome.Failed(conflict.reason());
    }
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
        putNode(txn, node);
      }
      if (register.service().isPresent()) {
        putService(txn, register.service().get());
      }
      for (Check check : register.checks()) {
        putRegisteredCheck(txn, check, progressOf(check, register));
      }
      return CatalogOutcome.DONE;
    } catch (CatalogConflict conflict) {
      txn.rollback(before);
      return new Outcome.Failed(conflict.reason());
    }
  }

  private static Progress progressOf(Check check, Register register) {
    if (register.pending().isEmpty()) {
      return Progress.UNKNOWN;
    }
    return register.pending().get().ids().contains(check.id())
        ? Progress.PENDING
        : Progress.REPORTED;
  }

  private static void putRegisteredCheck(Transaction txn, Check check, Progress progress)
      throws CatalogConflict {
    if (!isServiceMaintenance(check)) {
      requireUnreserved(txn, check.node());
    }
    try {
      CheckApply.put(txn, check, progress);
    } catch (CatalogConflict conflict) {
      throw new CatalogConflict(
          "failed inserting check: " + conflict.reason() + " on node \"" + check.node() + "\"");
    }
  }

  private static boolean isServiceMaintenance(Check check) {
    return !check.serviceId().isEmpty()
        && check.status().equals(Check.CRITICAL)
        && FoldedName.same(check.id(), Check.SERVICE_MAINTENANCE + check.serviceId());
  }

  private static void requireUnreserved(Transaction txn, String node) throws CatalogConflict {
    if (AgentlessNode.isReserved(txn, node)) {
      throw new CatalogConflict(
          "the node "
              + AgentlessNode.NAME
              + " is reserved for agentless instances; register them with"
              + " /v1/agent/service/register?agentless");
    }
  }

  public static void putNode(Transaction txn, Node node) throws CatalogConflict {
    requireUnreserved(txn, node.name());
    NodeApply.put(txn, node);
  }

  public static void putService(Transaction txn, Service service) throws CatalogConflict {
    requireUnreserved(txn, service.node());
    ServiceApply.put(txn, service);
  }

  public static void putCheck(Transaction txn, Check check) throws CatalogConflict {
    requireUnreserved(txn, check.node());
    CheckApply.put(txn, check);
  }

  public static void removeNode(Transaction txn, String name) throws CatalogConflict {
    if (AgentlessNode.is(txn, name)) {
      AgentlessApply.releaseNode(txn);
    }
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
