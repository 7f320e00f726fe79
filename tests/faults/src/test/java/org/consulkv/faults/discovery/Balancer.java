package org.consulkv.faults.discovery;

import java.util.List;
import java.util.Random;
import org.consulkv.faults.node.Node;

/// Chooses an agent at random for each request, as a Kubernetes Service does for each connection.
/// Requests that are open stay with their agent, also if it is no longer ready.
///
/// Threading: thread-safe.
final class Balancer {
  private final Random random;
  private volatile List<Node> ready;

  Balancer(List<Node> agents, long seed) {
    ready = List.copyOf(agents);
    random = new Random(seed);
  }

  /// Sets the agents that pass the readiness check. Without any, the former ones remain in use.
  void setReady(List<Node> agents) {
    if (!agents.isEmpty()) {
      ready = List.copyOf(agents);
    }
  }

  /// Returns the destination of the next request about an agentless instance.
  Destination next() {
    Node agent = PartialFault.any(ready, random);
    return new Destination(agent, Destination.hasSetting(agent) ? "" : "agentless");
  }
}
