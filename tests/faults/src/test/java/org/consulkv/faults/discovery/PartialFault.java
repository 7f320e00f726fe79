package org.consulkv.faults.discovery;

import static org.consulkv.faults.discovery.Deployment.SERVER_PORT;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.consulkv.faults.node.Node;

/// Faults that leave most of a deployment working, and a short loss of the majority.
public enum PartialFault {
  /// A client agent and one server, mostly the leader, cannot reach each other.
  CLIENT_LINK_CUT,
  /// A client agent can call only one server. Gossip still works.
  CLIENT_PORT_BLOCKED,
  /// The leader and one follower cannot reach each other, at all or on the server port.
  FOLLOWER_LINK_CUT,
  /// The leader is cut off from its followers, but the other agents still reach it.
  LEADER_ISOLATED,
  /// One server and the other datacenter cannot reach each other, at all or on the server port.
  WAN_LINK_CUT,
  /// The server of the other datacenter is killed or suspended.
  REMOTE_DATACENTER_DOWN,
  /// All backends continue with new tokens, and the former ones are deleted.
  BACKEND_TOKENS_ROTATED,
  /// The same for the agents' own tokens, and those of the observers.
  AGENT_TOKENS_ROTATED,
  /// A client agent is killed or stopped, and later started again.
  CLIENT_RESTARTED,
  /// The same for a server.
  SERVER_RESTARTED,
  /// Two servers are killed or suspended, or no server can call another.
  MAJORITY_LOST,
  /// No agent can call another, as after a wrong firewall rule. Gossip still works.
  ALL_SERVER_PORTS_BLOCKED;

  /// A fault that lasts.
  ///
  /// @param details names the affected agents
  record Injected(String details, Runnable heal) {}

  /// Whether all servers and links within `dc1` keep working.
  boolean sparesTheDatacenter() {
    return this == WAN_LINK_CUT || this == REMOTE_DATACENTER_DOWN || this == BACKEND_TOKENS_ROTATED;
  }

  /// How long the fault lasts at least, so that the calls which it affects time out. A call to
  /// another datacenter may time out at each of the three servers.
  Duration minimumDuration() {
    return Duration.ofSeconds(this == REMOTE_DATACENTER_DOWN ? 25 : 10);
  }

  Injected inject(Deployment deployment, DiscoveryChecker checker, Random random) {
    Node leader = deployment.awaitLeader().orElseThrow();
    List<Node> followers = without(deployment.servers(), leader);
    Node follower = any(followers, random);
    Node server = random.nextInt(3) == 0 ? follower : leader;
    Node client = any(deployment.clients(), random);
    boolean variant = random.nextBoolean();
    return switch (this) {
      case CLIENT_LINK_CUT -> separate(deployment, client, List.of(server), false);
      case CLIENT_PORT_BLOCKED ->
          separate(deployment, client, without(deployment.servers(), follower), true);
      case FOLLOWER_LINK_CUT -> separate(deployment, follower, List.of(leader), variant);
      case LEADER_ISOLATED -> separate(deployment, leader, followers, variant);
      case WAN_LINK_CUT -> separate(deployment, deployment.remote(), List.of(server), variant);
      case REMOTE_DATACENTER_DOWN -> stop(deployment, List.of(deployment.remote()), variant);
      case BACKEND_TOKENS_ROTATED -> {
        checker.instances().forEach(Instance::rotateToken);
        yield new Injected("the former tokens are deleted", () -> {});
      }
      case AGENT_TOKENS_ROTATED -> {
        deployment.agents().forEach(deployment::rotateTokens);
        checker.rotateObserverTokens();
        yield new Injected("the former tokens are deleted", () -> {});
      }
      case CLIENT_RESTARTED -> restart(deployment, client, variant);
      case SERVER_RESTARTED -> restart(deployment, server, variant);
      case MAJORITY_LOST -> {
        if (random.nextBoolean()) {
          yield stop(deployment, without(deployment.servers(), server), variant);
        }
        separate(deployment, followers.getFirst(), List.of(followers.getLast()), true);
        yield separate(deployment, leader, followers, true);
      }
      case ALL_SERVER_PORTS_BLOCKED -> {
        for (Node agent : deployment.agents()) {
          separate(deployment, agent, without(deployment.agents(), agent), true);
        }
        yield new Injected("between all agents", deployment.network()::heal);
      }
    };
  }

  private static Injected separate(
      Deployment deployment, Node one, List<Node> others, boolean onlyServerPort) {
    for (Node other : others) {
      if (onlyServerPort) {
        deployment
            .network()
            .blockPort(deployment.machine(one), deployment.machine(other), SERVER_PORT);
      } else {
        deployment.network().cut(deployment.machine(one), deployment.machine(other));
      }
    }
    return new Injected(
        "%s is blocked between %s and %s"
            .formatted(
                onlyServerPort ? "the server port" : "all traffic",
                Deployment.name(one),
                names(others)),
        deployment.network()::heal);
  }

  private static Injected stop(Deployment deployment, List<Node> agents, boolean suspend) {
    if (suspend) {
      agents.forEach(deployment::pause);
      return new Injected("suspended " + names(agents), () -> agents.forEach(deployment::resume));
    }
    agents.forEach(deployment::kill);
    return new Injected("killed " + names(agents), () -> deployment.start(agents));
  }

  private static Injected restart(Deployment deployment, Node agent, boolean gracefully) {
    if (!gracefully) {
      return stop(deployment, List.of(agent), false);
    }
    deployment.terminate(agent);
    return new Injected(
        "stopped " + Deployment.name(agent), () -> deployment.start(List.of(agent)));
  }

  static Node any(List<Node> agents, Random random) {
    return agents.get(random.nextInt(agents.size()));
  }

  private static List<Node> without(List<Node> agents, Node one) {
    return agents.stream().filter(agent -> !agent.equals(one)).toList();
  }

  private static List<String> names(List<Node> agents) {
    return agents.stream().map(Deployment::name).toList();
  }
}
