package org.consulkv.server.discovery.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.discovery.removal.RemovalBrake;
import org.consulkv.server.discovery.removal.Removals;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMember.Status;
import org.consulkv.state.StateView;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.radix.WatchSet;

/// Decides how the catalog has to change to match the pool:
///
/// - The pool decides which members exist. A name belongs to the member that has it.
/// - A member that is alive has a node with its id, its address and passing health. If the agent
///   has registered another address since the pool last reported a new one, the agent's address is
///   kept, because the pool may be behind.
/// - A member that failed keeps its node, with critical health. It never gets a new one.
/// - A member that is [restarting][AgentRestarts] keeps its entries as they are, unless it has
///   left.
/// - A member that left or was removed has no node; see [DepartedNodes].
/// - A member that expired counts as failed while [Removals] holds back its removal.
/// - An id belongs to one member. If two members that seem alive have the same id, one of them is
///   the other's former name. The one whose agent registers itself gets the id.
/// - A restored node whose name is reserved is removed, because nothing could update its health.
///
/// Threading: confined to its owner.
final class MembershipPolicy {
  /// How long the pool may take to report a change to this server.
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final String self;
  private final String datacenter;
  private final Removals removals;
  private final AgentRestarts restarts;
  private final Supplier<Duration> reconnectTimeout;

  private final DepartedNodes departedNodes = new DepartedNodes(GRACE);

  /// The addresses that were last registered for members, by name.
  private final Map<String, String> addresses = new HashMap<>();

  /// @param self name of this server's node
  MembershipPolicy(
      String self,
      String datacenter,
      Removals removals,
      AgentRestarts restarts,
      Supplier<Duration> reconnectTimeout) {
    this.restarts = restarts;
    this.removals = removals;
    this.reconnectTimeout = reconnectTimeout;
    this.self = self;
    this.datacenter = datacenter;
  }

  /// Clears its state, because another server may have been the leader in between.
  void forget() {

    departedNodes.forget();
    addresses.clear();
  }

  /// Whether the result may change soon although neither pool nor catalog do.
  boolean isWaiting() {
    return departedNodes.isWaiting();
  }

  /// Returns the commands that make the catalog match the pool.
  List<CatalogCommand> changes(StateView view, List<ClusterMember> members, long nowNanos) {
    Map<String, ClusterMember> byName = byName(members);
    countClientAgents(view, byName.values());
    List<CatalogCommand> changes = new ArrayList<>();
    Set<String> departed = new HashSet<>();
    byName.forEach((name, member) -> {
      if (hasFailed(member) && restarts.isRestarting(name)) {
        return;
      }
      if (member.status() == Status.FAILED || isHeldBack(view, member)) {
        MemberRegistration.row(view, name)
            .ifPresent(node -> changes.addAll(MemberRegistration.unreachable(view, node)));
      } else if (isGone(member) && !name.equals(FoldedName.fold(self))) {
        // This server's own node is removed by the next leader.
        departed.add(name);
        changes.addAll(departedNodes.changes(view, member, nowNanos));
      }
    });
    departedNodes.retain(departed);
    Map<String, String> owners = new HashMap<>();
    byName.forEach((name, member) -> {
      if (member.status() == Status.ALIVE && owns(view, member, byName, owners)) {
        boolean moved = !member.address().equals(addresses.put(name, member.address()));
        changes.addAll(MemberRegistration.alive(view, member, datacenter, moved));
      }
    });
    addresses.keySet().retainAll(byName.keySet());
    return changes;
  }

  private void countClientAgents(StateView view, Collection<ClusterMember> members) {
    int alive = 0;
    int failed = 0;
    for (ClusterMember member : members) {
      if (member.isAlive() && member.server().isEmpty()) {
        alive++;
      } else if (hasFailed(member)
          && MemberRegistration.row(view, member.name()).isPresent()
          && MemberRegistration.serverId(view, member.name()).isEmpty()) {
        failed++;
      }
    }
    removals.grace().observe(alive, failed, reconnectTimeout.get());
    removals
        .brake()
        .update(
            RemovalBrake.Kind.NODES,
            List.of(new RemovalBrake.Group(RemovalBrake.ALL, failed, alive + failed)));
  }

  private boolean isHeldBack(StateView view, ClusterMember member) {
    return member.status() == Status.EXPIRED
        && MemberRegistration.row(view, member.name())
            .filter(node ->
                removals.grace().remaining(node.createIndex()).isPositive()
                    || removals.brake().holdBack(RemovalBrake.Kind.NODES, RemovalBrake.ALL))
            .isPresent();
  }

  private static boolean hasFailed(ClusterMember member) {
    return member.status() == Status.FAILED || member.status() == Status.EXPIRED;
  }

  private static boolean isGone(ClusterMember member) {
    return member.status() == Status.LEFT
        || member.status() == Status.REAPED
        || member.status() == Status.EXPIRED;
  }

  /// Names that differ only in case are one node. If there are several, the member that is alive
  /// wins.
  private static Map<String, ClusterMember> byName(List<ClusterMember> members) {
    Map<String, ClusterMember> byName = new LinkedHashMap<>();
    for (ClusterMember member : members) {
      if (FoldedName.problem("node_name", member.name()).isPresent()
          || AgentlessNode.hasName(member.name())) {
        continue; // our agents do not start with such a name
      }
      byName.merge(
          FoldedName.fold(member.name()),
          member,
          (one, other) -> other.status().compareTo(one.status()) < 0 ? other : one);
    }
    return byName;
  }

  /// @param owners names of the members that have each id
  private static boolean owns(
      StateView view,
      ClusterMember member,
      Map<String, ClusterMember> byName,
      Map<String, String> owners) {
    String id = FoldedName.fold(member.id());
    if (id.isEmpty()) {
      return true;
    }
    String name = FoldedName.fold(member.name());
    Node holder = view.all(CatalogTables.NODE_ID, id, WatchSet.NONE).next();
    String owner = holder == null ? name : FoldedName.fold(holder.name());
    ClusterMember other = byName.get(owner);
    boolean disputed =
        other != null
            && FoldedName.same(other.id(), id)
            && (other.status() == Status.ALIVE || other.status() == Status.LEAVING);
    return owners.computeIfAbsent(id, _ -> disputed ? owner : name).equals(name);
  }
}
