package org.consulkv.server.discovery.conflict;

import java.util.List;
import java.util.Optional;
import org.consulkv.base.text.Excerpts;
import org.consulkv.net.AddressFormat;
import org.consulkv.state.StateView;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;

/// A registration that gave the ID of an instance in service to another address or port. The former
/// program may still run, but is no longer listed.
///
/// @param service the name of the new instance; `formerService` is usually the same
/// @param address `host:port`, shortened if it is longer than any host name
public record Replacement(
    String node,
    String id,
    String service,
    String formerService,
    String address,
    String formerAddress) {
  private static final int ADDRESS_CHARS = 260;

  /// Empty if the address and port stay the same, or the old instance is critical: replacing a
  /// failed instance is the normal way to recover.
  ///
  /// @param checks those of the old instance
  public static Optional<Replacement> of(Node node, Service old, List<Check> checks, Service next) {
    String former = addressOf(node, old);
    String address = addressOf(node, next);
    if (former.equals(address)
        || checks.stream().anyMatch(check -> check.status().equals(Check.CRITICAL))) {
      return Optional.empty();
    }
    return Optional.of(
        new Replacement(node.name(), next.id(), next.name(), old.name(), address, former));
  }

  /// Like [#of], for a registration that is about to change the catalog. Ignores external nodes,
  /// where programs do not register themselves.
  static Optional<Replacement> inCatalog(StateView state, String nodeName, Service next) {
    var id = new NodeScopedId(nodeName, next.id());
    Optional<Service> old = state.first(CatalogTables.SERVICE_ID, id, WatchSet.NONE);
    if (old.isEmpty()) {
      return Optional.empty();
    }
    return state
        .first(CatalogTables.NODE_NAME, nodeName, WatchSet.NONE)
        .filter(node -> !addressOf(node, old.get()).equals(addressOf(node, next)))
        .filter(node -> AgentlessNode.is(state, nodeName) || CatalogQueries.isAgent(state, node))
        .flatMap(node ->
            of(
                node,
                old.get(),
                state.all(CatalogTables.CHECK_NODE_SERVICE, id, WatchSet.NONE).toList(),
                next));
  }

  static String addressOf(Node node, Service service) {
    String host = service.address().isEmpty() ? node.address() : service.address();
    return Excerpts.ends(AddressFormat.hostPort(host, service.port()), ADDRESS_CHARS);
  }
}
