package org.consulkv.server.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.StateView;
import org.consulkv.state.WatchSet;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Node;

/// Nodes of agents that are missing from this server's view of the pool. A new leader may not have
/// heard of them yet. So they get some time to appear before they count as failed, and are removed
/// after the same time as failed members.
///
/// Threading: confined to its owner.
final class AbsentNodes {
  private final Duration maxWait;
  private final Duration reap;
  private Map<String, Long> sinceNanos = new HashMap<>();

  /// @param maxWait time until the health of a missing node becomes critical
  /// @param reap time until a missing node is removed
  AbsentNodes(Duration maxWait, Duration reap) {
    this.maxWait = maxWait;
    this.reap = reap;
  }

  /// Restarts all times, because another server may have been the leader in between.
  void forget() {
    sinceNanos = new HashMap<>();
  }

  /// @param present names of the pool's members in lower case
  List<CatalogCommand> changes(StateView view, Set<String> present, long nowNanos) {
    Map<String, Long> absent = new HashMap<>();
    List<CatalogCommand> changes = new ArrayList<>();
    for (Node node : view.everything(CatalogTables.NODE_NAME, WatchSet.NONE).toList()) {
      String name = FoldedName.fold(node.name());
      if (present.contains(name) || !MemberRegistration.isAgent(view, node)) {
        continue;
      }
      long since = sinceNanos.getOrDefault(name, nowNanos);
      absent.put(name, since);
      if (nowNanos - since >= reap.toNanos()) {
        changes.addAll(MemberRegistration.gone(node));
      } else if (nowNanos - since >= maxWait.toNanos()) {
        changes.addAll(MemberRegistration.unreachable(view, node));
      }
    }
    sinceNanos = absent;
    return changes;
  }
}
