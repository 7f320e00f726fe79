package org.consulkv.simulator.fault;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.server.discovery.membership.AgentRestarts;
import org.consulkv.simulator.cluster.AgentProcess;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.workload.Caller;

/// Restarts an agent gracefully, mostly a client agent. Sometimes it returns too late.
public final class GracefulRestart implements Fault {
  @Override
  public void inject(Caller operator) {
    List<Node> clients = operator.cluster().clients();
    Node node =
        clients.isEmpty() || operator.random().chance(0.2)
            ? Fault.victim(operator)
            : operator.random().pick(clients);
    Fault.announce(operator, "restarts " + node);
    Optional<AgentProcess> stopping = node.process();
    node.stopForRestart();
    while (stopping.filter(it -> it.process().isAlive()).isPresent()) {
      operator.sleep(Duration.ofMillis(100));
    }
    operator.sleep(
        operator.random().chance(0.1)
            ? AgentRestarts.LIMIT.plusSeconds(15)
            : Fault.duration(operator));
    node.start();
  }
}
