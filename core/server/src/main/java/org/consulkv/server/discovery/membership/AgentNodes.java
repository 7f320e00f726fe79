package org.consulkv.server.discovery.membership;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.StateView;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;

/// Finds the nodes of agents in successive versions of the catalog. After the first version it
/// visits only those nodes and the rows that have changed, however many external nodes there are.
///
/// Threading: confined to its owner.
final class AgentNodes {
  private final Set<String> candidates = new TreeSet<>(FoldedName.ORDER);
  private long seenIndex;

  /// That of the previous version; 0 before the first.
  private long restoreIndex;

  /// Returns the nodes in the order of their names.
  List<Node> in(StateView view) {
    if (view.restoreIndex() != restoreIndex || view.index() < seenIndex) {
      view.rows(CatalogTables.NODES).forEach(node -> candidates.add(node.name()));
    } else {
      addChanged(view);
    }
    restoreIndex = view.restoreIndex();
    seenIndex = view.index();
    List<Node> agents = new ArrayList<>();
    for (Iterator<String> names = candidates.iterator(); names.hasNext(); ) {
      Optional<Node> node = view.first(CatalogTables.NODE_NAME, names.next(), WatchSet.NONE);
      node.filter(found -> CatalogQueries.isAgent(view, found))
          .ifPresentOrElse(agents::add, names::remove);
    }
    return agents;
  }

  private void addChanged(StateView view) {
    TreeScan<Node> nodes = view.rows(CatalogTables.NODES);
    for (Node node; (node = nodes.nextChangedAfter(seenIndex)) != null; ) {
      if (node.modifyIndex() > seenIndex) {
        candidates.add(node.name());
      }
    }
    TreeScan<Check> checks = view.rows(CatalogTables.CHECKS);
    for (Check check; (check = checks.nextChangedAfter(seenIndex)) != null; ) {
      if (check.modifyIndex() > seenIndex && FoldedName.same(check.id(), Check.SERF_HEALTH)) {
        candidates.add(check.node());
      }
    }
  }
}
