package org.consulkv.faults.workload;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.consulkv.faults.kv.Catalog;
import org.consulkv.faults.kv.Outcome;
import org.consulkv.faults.node.Client;

/// Nodes that one client registers in the catalog, each once; it deregisters some of them.
final class Registrations implements Workload {
  private final String prefix;
  private final Map<String, PossibleValues> nodes = new TreeMap<>();

  Registrations(String caller) {
    this.prefix = caller + "-";
  }

  @Override
  public void step(WorkloadClient caller) {
    var catalog = new Catalog(caller.client());
    String node = prefix + nodes.size();
    PossibleValues possible = new PossibleValues();
    nodes.put(node, possible);
    possible.recordWrite(Optional.of(node), caller.record(catalog.register(node)));
    if (possible.isKnown() && caller.random().nextBoolean()) {
      possible.recordWrite(Optional.empty(), caller.record(catalog.deregister(node)));
    }
  }

  @Override
  public void check(Client client, Observations observations) {
    Outcome<Set<String>> held = new Catalog(client).nodes();
    compare(nodes, held.get(), observations);
  }

  /// @param held the nodes in the catalog
  static void compare(
      Map<String, PossibleValues> nodes, Set<String> held, Observations observations) {
    nodes.forEach((node, possible) -> {
      Optional<String> shown = held.contains(node) ? Optional.of(node) : Optional.empty();
      if (!possible.permits(shown)) {
        observations.violation("node %s should be one of %s and is %s", node, possible, shown);
      }
    });
  }
}
