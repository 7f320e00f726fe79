package org.consulkv.faults.discovery;

import java.util.List;
import java.util.Optional;
import org.consulkv.faults.node.Node;

/// Decides to which agents the contract applies under the present faults.
///
/// @param leader of `dc1`; empty while it has no majority
record Reachability(Deployment deployment, Optional<Node> leader) {
  static Reachability of(Deployment deployment) {
    return new Reachability(deployment, deployment.awaitLeader());
  }

  /// Whether the agent can reach the leader of its own datacenter.
  boolean reachesLeader(Node agent) {
    return reachesLeader(agent, Deployment.datacenter(agent));
  }

  /// Whether the agent can reach the leader of a datacenter. A server of `dc1` needs a link to its
  /// leader. Other agents may use any server.
  boolean reachesLeader(Node agent, String datacenter) {
    Node remote = deployment.remote();
    if (agent.equals(remote)) {
      return datacenter.equals("dc2") ? !deployment.isDown(remote) : !routes(agent).isEmpty();
    }
    return routes(agent).stream()
        .anyMatch(server -> datacenter.equals("dc1") || deployment.connects(server, remote));
  }

  /// Whether the agent can resolve a token that it has not seen before, and write with it.
  boolean acceptsChanges(Node agent) {
    return reachesLeader(agent, "dc1");
  }

  /// The agents of `dc1` that pass a load balancer's readiness check.
  List<Node> readyAgents() {
    return deployment.agents().stream()
        .filter(agent -> Subject.SERVICE.isLocalTo(agent) && reachesLeader(agent))
        .toList();
  }

  /// The servers of `dc1` through which the agent reaches their leader.
  private List<Node> routes(Node agent) {
    return deployment.peers(agent).stream()
        .filter(server -> server.equals(agent) || !deployment.servers().contains(agent))
        .filter(server -> leader.isPresent() && deployment.connects(server, leader.get()))
        .toList();
  }
}
