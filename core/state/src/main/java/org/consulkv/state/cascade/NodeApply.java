package org.consulkv.state.cascade;

import java.util.List;
import java.util.Optional;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.Transaction;
import org.consulkv.state.activity.Subject;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.coordinate.CoordinateApply;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionTable;
import org.jspecify.annotations.Nullable;

/// Applies changes to nodes.
final class NodeApply {
  private NodeApply() {}

  /// Adds or updates a node. An identical update changes nothing. If the id exists under another
  /// name, the node is renamed and loses its services, checks and sessions. An update without an id
  /// clears the id.
  ///
  /// @throws CatalogConflict if the name belongs to another node that is alive
  static void put(Transaction txn, Node node) throws CatalogConflict {
    Node sameId = null;
    if (!node.id().isEmpty()) {
      sameId = txn.all(CatalogTables.NODE_ID, node.id(), WatchSet.NONE).next();
    }
    Node sameName = txn.first(CatalogTables.NODE_NAME, node.name()).orElse(null);
    if (sameName != null && hasOtherId(sameName, node) && isAlive(txn, sameName)) {
      throw new CatalogConflict(nameConflict(node, sameName));
    }
    Node old = sameName == null ? sameId : sameName;
    if (sameId != null && !FoldedName.same(sameId.name(), node.name())) {
      remove(txn, sameId);
    }
    write(txn, node, old);
  }

  private static void write(Transaction txn, Node node, @Nullable Node old) {
    long index = txn.index();
    if (old == null) {
      txn.put(CatalogTables.NODES, node.withIndexes(index, index));
      CatalogActivity.registered(txn, Subject.of(Subject.Kind.NODE, node.name()));
      return;
    }
    if (!node.withIndexes(old.createIndex(), old.modifyIndex()).equals(old)) {
      txn.put(CatalogTables.NODES, node.withIndexes(old.createIndex(), index));
      ServiceApply.markServicesChangedOn(txn, node.name());
      if (!FoldedName.same(old.name(), node.name())) {
        CatalogActivity.registered(txn, Subject.of(Subject.Kind.NODE, node.name()));
      }
    }
  }

  /// Removes a node with its services, checks, sessions and coordinates.
  static void remove(Transaction txn, Node node) {
    for (Service service : ServiceApply.servicesOn(txn, node.name())) {
      ServiceApply.remove(txn, service);
    }
    List<Check> checks = CheckApply.checksOn(txn, node.name());
    CatalogActivity.deregistered(txn, Subject.of(Subject.Kind.NODE, node.name()), checks);
    for (Check check : checks) {
      CheckApply.removeWithOwner(txn, check);
    }
    for (Session session : txn.all(SessionTable.NODE, node.name(), WatchSet.NONE).toList()) {
      SessionApply.invalidate(txn, session, SessionApply.Cause.NODE_REMOVED);
    }
    CoordinateApply.remove(txn, node.name());
    txn.remove(CatalogTables.NODES, node);
  }

  private static boolean hasOtherId(Node old, Node node) {
    return !old.id().isEmpty() && !node.id().isEmpty() && !FoldedName.same(old.id(), node.id());
  }

  private static boolean isAlive(Transaction txn, Node node) {
    Optional<Check> health =
        txn.first(CatalogTables.CHECK_ID, new NodeScopedId(node.name(), Check.SERF_HEALTH));
    return health.isPresent() && !health.get().status().equals(Check.CRITICAL);
  }

  private static String nameConflict(Node node, Node owner) {
    return "failed inserting node: Error while renaming Node ID: \""
        + node.id()
        + "\": Node name "
        + node.name()
        + " is reserved by node "
        + owner.id()
        + " with name "
        + owner.name()
        + " ("
        + owner.address()
        + ")";
  }
}
