package org.consulkv.simulator.fault;

import java.time.Duration;
import java.util.List;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.machine.SimulationRandom;
import org.consulkv.simulator.workload.Caller;

/// Cuts the links between two groups of nodes, in both directions or in one. Nodes that are in
/// neither group still reach both, so the partition may be partial.
public final class Partition implements Fault {
  @Override
  public void inject(Caller operator) {
    SimulationRandom random = operator.random();
    List<Node> nodes = operator.cluster().nodes();
    List<Node> group = random.chance(0.6) ? List.of(Fault.victim(operator)) : random.some(nodes);
    List<Node> rest = nodes.stream().filter(node -> !group.contains(node)).toList();
    List<Node> others = rest.isEmpty() || random.chance(0.6) ? rest : random.some(rest);
    int directions = random.between(1, 4);
    if (directions != 1) {
      cut(operator, group, others);
    }
    if (directions != 2) {
      cut(operator, others, group);
    }
    if (random.chance(0.1)) {
      // An outage that lasts until the agents give up their streams.
      if (random.chance(0.7)) {
        nodes.forEach(node ->
            cut(operator, List.of(node), nodes.stream().filter(it -> !it.equals(node)).toList()));
      }
      operator.sleep(random.between(Duration.ofSeconds(30), Duration.ofSeconds(45)));
    } else {
      operator.sleep(Fault.duration(operator));
    }
    Fault.announce(operator, "ends the partition");
    operator.world().network().reconnect();
  }

  private static void cut(Caller operator, List<Node> senders, List<Node> receivers) {
    Fault.announce(operator, "cuts the links from " + senders + " to " + receivers);
    for (Node from : senders) {
      receivers.forEach(to -> operator.world().network().cut(from.host(), to.host()));
    }
  }
}
