package org.consulkv.server.discovery.conflict;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.base.text.FoldedName;
import org.consulkv.net.Ascii;
import org.consulkv.net.HostNames;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;

/// One instance that is registered on the nodes of several servers, or on one and without an agent.
/// That happens when a load balancer spreads registrations over servers that keep them locally.
///
/// Registrations are of one instance if they have the same service name, address and port. Equal
/// IDs say nothing: a program that runs beside each server usually has the same ID on all.
public record Duplicate(String service, String address, List<String> nodes) {
  private static final String SERVERS = "consul";

  public Duplicate {
    nodes = List.copyOf(nodes);
  }

  private record Key(String service, String address) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      return OrderedKey.compare(this, other);
    }
  }

  /// Visits only the instances on the nodes of servers.
  static List<Duplicate> find(StateView state) {
    Map<Key, SortedSet<String>> nodesOf = new LinkedHashMap<>();
    for (Service server : state.all(CatalogTables.SERVICE_NAME, SERVERS, WatchSet.NONE).toList()) {
      if (server.id().equals(SERVERS) && !AgentlessNode.hasName(server.node())) {
        Node node =
            state.first(CatalogTables.NODE_NAME, server.node(), WatchSet.NONE).orElseThrow();
        state
            .prefix(CatalogTables.SERVICE_ID, Index.nameKey(node.name()), WatchSet.NONE)
            .forEach(instance -> add(state, node, instance, nodesOf));
      }
    }
    List<Duplicate> found = new ArrayList<>();
    nodesOf.forEach((key, nodes) -> {
      if (nodes.size() > 1) {
        found.add(new Duplicate(key.service(), key.address(), List.copyOf(nodes)));
      }
    });
    return found;
  }

  private static void add(
      StateView state, Node node, Service instance, Map<Key, SortedSet<String>> nodesOf) {
    if (meansOwnMachine(instance.address())) {
      return;
    }
    Key key = keyOf(node, instance);
    SortedSet<String> nodes = nodesOf.computeIfAbsent(key, _ -> new TreeSet<>());
    nodes.add(node.name());
    state
        .first(CatalogTables.SERVICE_ID, AgentlessNode.scoped(instance.id()), WatchSet.NONE)
        .filter(agentless -> keyOf(node, agentless).equals(key))
        .ifPresent(_ -> nodes.add(AgentlessNode.NAME));
  }

  private static Key keyOf(Node node, Service instance) {
    return new Key(FoldedName.fold(instance.name()), Replacement.addressOf(node, instance));
  }

  /// Whether an address is a different one on each node.
  private static boolean meansOwnMachine(String address) {
    return address.isEmpty()
        || Ascii.same(address, "localhost")
        || HostNames.address(address).filter(Duplicate::isLocal).isPresent();
  }

  private static boolean isLocal(InetAddress address) {
    return address.isLoopbackAddress() || address.isAnyLocalAddress();
  }
}
