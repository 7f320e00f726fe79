package org.consulkv.server.discovery.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.net.Ascii;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMember.ServerPart;
import org.consulkv.state.StateView;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The catalog entries of a member: its node, the check `serfHealth` and, for a server, the service
/// `consul`. Other services and checks are registered by the node's agent.
///
/// Threading: stateless.
public final class MemberRegistration {
  private static final String SERVICE = "consul";
  private static final String ALIVE = "Agent alive and reachable";
  private static final String GONE = "Agent not live or unreachable";

  private MemberRegistration() {}

  /// Returns the commands that register a member that is alive; none if its entries are up to date.
  ///
  /// @param moved whether to replace the address in the catalog by the member's
  static List<CatalogCommand> alive(
      StateView view, ClusterMember member, String datacenter, boolean moved) {
    Optional<Node> row = row(view, member.name());
    Node known = row.filter(node -> !belongsToOther(node, member)).orElse(null);
    List<CatalogCommand> changes = new ArrayList<>();
    if (row.isPresent() && known == null) {
      // Names are unique in the pool, so the other machine with this name is gone.
      changes.addAll(gone(row.get()));
    }
    String address = known == null || moved ? member.address() : known.address();
    Node node = node(member, address, known, datacenter);
    // If a missing node has registered itself meanwhile, its own entry is more complete.
    boolean leaveNode = row.isEmpty() || node.equals(known);
    Service service = member.server().map(part -> service(member.name(), part)).orElse(null);
    Service registered = known == null ? null : serverEntry(view, member.name());
    boolean passing =
        known != null
            && health(view, member.name())
                .filter(check -> check.status().equals(Check.PASSING))
                .isPresent()
            && reconnectTimeout(view, member.name()).equals(member.reconnectTimeout());
    boolean sameService = service == null || (registered != null && same(service, registered));
    if (!leaveNode || !passing || !sameService) {
      changes.add(
          register(
              node,
              leaveNode,
              service,
              check(member.name(), Check.PASSING, ALIVE, member.reconnectTimeout())));
    }
    if (service == null && registered != null && registered.name().equals(SERVICE)) {
      changes.add(new CatalogCommand.Deregister(member.name(), SERVICE, ""));
    }
    return changes;
  }

  private static @Nullable Service serverEntry(StateView view, String node) {
    return view.first(CatalogTables.SERVICE_ID, new NodeScopedId(node, SERVICE), WatchSet.NONE)
        .orElse(null);
  }

  /// The id of the node with this name, if it is registered as a server.
  public static Optional<String> serverId(StateView view, String name) {
    return serverEntry(view, name) == null ? Optional.empty() : row(view, name).map(Node::id);
  }

  static Optional<Node> row(StateView view, String name) {
    return view.first(CatalogTables.NODE_NAME, name, WatchSet.NONE);
  }

  /// Whether the entry belongs to another machine with the same name.
  static boolean belongsToOther(Node row, ClusterMember member) {
    return !row.id().isEmpty() && !member.id().isEmpty() && !Ascii.same(row.id(), member.id());
  }

  /// Returns the commands that make the node's health critical; none if it is already.
  static List<CatalogCommand> unreachable(StateView view, Node node) {
    boolean known =
        health(view, node.name())
            .filter(check -> check.status().equals(Check.CRITICAL))
            .isPresent();
    // Without the id: if the machine was renamed before this is applied, the old name must not
    // take the id back.
    Node unnamed =
        new Node(
            "", node.name(), node.address(), node.datacenter(), null, null, Locality.NONE, 0, 0);
    Check critical = check(node.name(), Check.CRITICAL, GONE, reconnectTimeout(view, node.name()));
    return known ? List.of() : List.of(register(unnamed, true, null, critical));
  }

  /// Returns the command that removes the node with everything on it.
  static List<CatalogCommand> gone(Node node) {
    return List.of(new CatalogCommand.Deregister(node.name(), "", ""));
  }

  /// The member that a node belonged to, after it was removed from the pool.
  static ClusterMember reaped(StateView view, Node node) {
    Optional<ServerPart> server =
        Optional.ofNullable(serverEntry(view, node.name()))
            .map(service -> new ServerPart(node.address(), service.port(), true, 0, "", Map.of()));
    return new ClusterMember(
        node.name(), node.id(), node.address(), null, null, ClusterMember.Status.REAPED, server);
  }

  /// The agent's `advertise_reconnect_timeout`; zero if it has none. It is stored in the definition
  /// of `serfHealth` for servers that start after the agent has failed.
  static Duration reconnectTimeout(StateView view, String node) {
    return Duration.ofNanos(
        health(view, node).map(check -> check.definition().deregisterAfterNanos()).orElse(0L));
  }

  /// The node's check `serfHealth`.
  static Optional<Check> health(StateView view, String node) {
    return view.first(
        CatalogTables.CHECK_ID, new NodeScopedId(node, Check.SERF_HEALTH), WatchSet.NONE);
  }

  /// Keeps the fields that gossip does not carry as the node registered them.
  private static Node node(
      ClusterMember member, String address, @Nullable Node known, String datacenter) {
    return new Node(
        member.id(),
        member.name(),
        address,
        datacenter,
        member.taggedAddresses() == null && known != null
            ? known.taggedAddresses()
            : member.taggedAddresses(),
        member.meta() == null && known != null ? known.meta() : member.meta(),
        known == null ? Locality.NONE : known.locality(),
        known == null ? 0 : known.createIndex(),
        known == null ? 0 : known.modifyIndex());
  }

  private static boolean same(Service wanted, Service registered) {
    return wanted
        .withIndexes(registered.createIndex(), registered.modifyIndex())
        .equals(registered);
  }

  private static CatalogCommand register(
      Node node, boolean skipNode, @Nullable Service service, Check health) {
    return new CatalogCommand.Register(
        node, skipNode, Optional.ofNullable(service), List.of(health));
  }

  private static Service service(String node, ServerPart part) {
    return Service.of(node, SERVICE, SERVICE, part.port()).toBuilder()
        .meta(part.serviceMeta())
        .build();
  }

  private static Check check(String node, String status, String output, Duration reconnectTimeout) {
    return new Check(
        node,
        Check.SERF_HEALTH,
        "Serf Health Status",
        status,
        "",
        output,
        "",
        "",
        null,
        "",
        "",
        "",
        0,
        Check.Definition.deregisteringAfter(reconnectTimeout.toNanos()),
        0,
        0);
  }
}
