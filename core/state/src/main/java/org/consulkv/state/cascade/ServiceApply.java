package org.consulkv.state.cascade;

import java.util.List;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.Transaction;
import org.consulkv.state.activity.Subject;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.agentless.Claim;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.CatalogTables.ServiceChange;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;

/// Applies changes to services and maintains an index for each service name.
final class ServiceApply {
  private ServiceApply() {}

  /// Adds or updates a service instance. An identical update changes nothing.
  ///
  /// @throws CatalogConflict if the node does not exist
  static void put(Transaction txn, Service service) throws CatalogConflict {
    if (txn.first(CatalogTables.NODE_NAME, service.node()).isEmpty()) {
      throw new CatalogConflict("Missing node registration");
    }
    long index = txn.index();
    Service old =
        txn.first(CatalogTables.SERVICE_ID, new NodeScopedId(service.node(), service.id()))
            .orElse(null);
    if (old == null) {
      txn.put(CatalogTables.SERVICES, service.withIndexes(index, index));
      CatalogActivity.registered(txn, Subject.of(service));
    } else if (service.withIndexes(old.createIndex(), old.modifyIndex()).equals(old)) {
      return;
    } else {
      txn.put(CatalogTables.SERVICES, service.withIndexes(old.createIndex(), index));
      if (!FoldedName.same(old.name(), service.name())) {
        markChanged(txn, old.name());
        CatalogActivity.renamed(txn, old, service);
      }
    }
    markChanged(txn, service.name());
  }

  /// Removes a service instance with its checks. As in Consul, this advances the index of checks
  /// even if it had none.
  static void remove(Transaction txn, Service service) {
    var id = new NodeScopedId(service.node(), service.id());
    List<Check> checks = txn.all(CatalogTables.CHECK_NODE_SERVICE, id, WatchSet.NONE).toList();
    CatalogActivity.deregistered(txn, Subject.of(service), checks);
    for (Check check : checks) {
      CheckApply.removeWithOwner(txn, check);
    }
    txn.touch(CatalogTables.CHECKS);
    txn.remove(CatalogTables.SERVICES, service);
    if (AgentlessNode.hasName(service.node())) {
      Claim.remove(txn, service.id());
    }
    markChanged(txn, service.name());
  }

  static List<Service> servicesOn(StateView view, String node) {
    return view.prefix(CatalogTables.SERVICE_ID, Index.nameKey(node), WatchSet.NONE).toList();
  }

  /// Advances the index of all services on a node, after the node or one of its checks changed.
  static void markServicesChangedOn(Transaction txn, String node) {
    if (!CatalogWork.of(txn).marksServicesOn(node)) {
      return; // services that the command has added since were marked then
    }
    for (Service service : servicesOn(txn, node)) {
      markChanged(txn, service.name());
    }
  }

  /// Advances the index of a service, which wakes the blocking queries on it.
  static void markChanged(Transaction txn, String name) {
    long index = txn.index();
    if (txn.all(CatalogTables.SERVICE_NAME, name, WatchSet.NONE).next() != null) {
      txn.put(CatalogTables.SERVICE_CHANGES, new ServiceChange(name, index));
      return;
    }
    txn.first(CatalogTables.CHANGE_SERVICE, name)
        .ifPresent(gone -> txn.remove(CatalogTables.SERVICE_CHANGES, gone));
    txn.put(
        CatalogTables.SERVICE_CHANGES,
        new ServiceChange(CatalogTables.LAST_INSTANCE_REMOVED, index));
  }
}
