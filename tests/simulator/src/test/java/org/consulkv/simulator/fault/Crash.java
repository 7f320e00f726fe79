package org.consulkv.simulator.fault;

import java.util.List;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.machine.SimulationRandom;
import org.consulkv.simulator.workload.Caller;

/// Kills agents or cuts the power of their hosts, and starts them again. Most often it hits one
/// node, and sometimes several or all at once.
public final class Crash implements Fault {
  @Override
  public void inject(Caller operator) {
    SimulationRandom random = operator.random();
    List<Node> nodes = operator.cluster().nodes();
    List<Node> victims =
        random.chance(0.8)
            ? List.of(Fault.victim(operator))
            : random.chance(0.5) ? nodes : random.some(nodes);
    if (random.chance(0.5)) {
      Fault.announce(operator, "kills " + victims);
      victims.forEach(node -> node.process().ifPresent(agent -> agent.process().kill()));
    } else {
      Fault.announce(operator, "cuts the power of " + victims);
      victims.forEach(node -> node.host().cutPower());
    }
    for (Node node : victims) {
      operator.sleep(Fault.duration(operator).dividedBy(victims.size()));
      node.start();
    }
  }
}
