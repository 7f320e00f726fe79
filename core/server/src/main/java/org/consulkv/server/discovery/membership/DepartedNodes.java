package org.consulkv.server.discovery.membership;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.state.StateView;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.Node;

/// Removes the nodes of members that left the pool. This happens immediately. But a new entry can
/// appear afterwards: the last registration of the agent that left, or the first one of an agent
/// that has just restarted and is not in the pool yet. Such an entry is removed only after a grace
/// period.
///
/// Threading: confined to its owner.
final class DepartedNodes {
  private final Duration grace;

  /// Members whose node was removed, by name, with the time at which a new entry appeared.
  private final Map<String, Optional<Long>> sinceNanos = new HashMap<>();

  DepartedNodes(Duration grace) {
    this.grace = grace;
  }

  /// Clears its state, because another server may have been the leader in between.
  void forget() {
    sinceNanos.clear();
  }

  /// Forgets members that returned, or that were removed from the pool.
  void retain(Set<String> departed) {
    sinceNanos.keySet().retainAll(departed);
  }

  List<CatalogCommand> changes(StateView view, ClusterMember departed, long nowNanos) {
    String name = FoldedName.fold(departed.name());
    Optional<Node> row =
        MemberRegistration.row(view, name).filter(node -> CatalogQueries.isAgent(view, node));
    Optional<Long> since = sinceNanos.get(name);
    if (row.isEmpty()) {
      sinceNanos.put(name, Optional.empty());
      return List.of();
    }
    boolean first = since == null && !MemberRegistration.belongsToOther(row.get(), departed);
    long appeared = since == null ? nowNanos : since.orElse(nowNanos);
    if (first || nowNanos - appeared >= grace.toNanos()) {
      sinceNanos.put(name, Optional.empty());
      return MemberRegistration.gone(row.get());
    }
    sinceNanos.put(name, Optional.of(appeared));
    return List.of();
  }

  /// Whether an entry is in its grace period.
  boolean isWaiting() {
    return sinceNanos.values().stream().anyMatch(Optional::isPresent);
  }
}
