package org.consulkv.simulator.workload.watch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.consulkv.ports.Timers;
import org.consulkv.server.Server;
import org.consulkv.simulator.cluster.AgentProcess;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.cluster.SimulatedCluster;
import org.consulkv.simulator.machine.Network;
import org.consulkv.simulator.workload.Caller;

/// Decides by when an agent must know of a commit, as "The bound" in `docs/reference/discovery.md`
/// does. The bound holds while the agent can reach a leader, also during faults. It starts again
/// whenever a fault begins or heals, and is longer for each server that the agent may try without
/// success.
///
/// Nothing is promised while working links lose or delay messages, or a server that reaches the
/// leader does not apply its entries. Gossip is a model here, so its times are not judged: a client
/// agent reaches a server only once it lists that as alive.
///
/// Threading: confined to the simulation's thread.
final class LeaderContact {
  private static final int ALIVE = 1;
  private static final Duration SAMPLING = Duration.ofMillis(100);

  /// The time to notice a failed server, and that in which agents retry after an outage.
  private static final Duration DETECTION = Duration.ofSeconds(3);

  /// For periodic timers, the messages themselves, and the retransmissions of TCP.
  private static final Duration MARGIN = Duration.ofSeconds(2);

  private final SimulatedCluster cluster;
  private final Network network;
  private List<Object> lastConditions = List.of();

  /// The bound of each agent that could reach a leader at the last sample.
  private final Map<Node, Duration> bounds = new HashMap<>();

  private long lastCommitted;
  private long stableSinceNanos;
  private long losingRepliesUntilNanos;

  LeaderContact(Caller operator) {
    cluster = operator.cluster();
    network = operator.world().network();
    sample(operator.process());
  }

  private void sample(Timers timers) {
    List<Object> conditions = conditions();
    if (!conditions.equals(lastConditions) || network.isDisturbed() || anyServerLags()) {
      stableSinceNanos = cluster.world().nowNanos();
    }
    lastConditions = conditions;
    if (losesReplies()) {
      losingRepliesUntilNanos = cluster.world().nowNanos() + SAMPLING.toNanos();
    }
    bounds.clear();
    List<Node> usable = usableServers().toList();
    if (2 * usable.size() > cluster.servers().size()) {
      cluster.nodes().forEach(agent -> bound(agent, usable).ifPresent(it -> bounds.put(agent, it)));
    }
    lastCommitted = cluster.logs().committedEntries();
    timers.after(SAMPLING, () -> sample(timers));
  }

  private List<Object> conditions() {
    List<Object> all = new ArrayList<>();
    all.add(cluster.leader());
    for (Node node : cluster.nodes()) {
      all.add(node.process());
      all.add(runs(node));
      all.add(aliveMembers(node));
      all.add(node.server().flatMap(Server::leader));
      cluster.nodes().forEach(other -> all.add(network.reaches(node.host(), other.host())));
    }
    return all;
  }

  /// Whether the reply to a call may have been lost within this time.
  boolean mayHaveLostReply(Duration within) {
    return losesReplies()
        || cluster.world().nowNanos() - losingRepliesUntilNanos < within.toNanos();
  }

  private boolean losesReplies() {
    return cluster.calls().replyFaults().lossRate() > 0;
  }

  private boolean anyServerLags() {
    return usableServers()
        .flatMap(node -> node.process().flatMap(AgentProcess::log).stream())
        .anyMatch(log -> log.appliedIndex() < lastCommitted - 1);
  }

  /// The servers that have a link to the leader and follow it, and the leader itself.
  private Stream<Node> usableServers() {
    return cluster.leader().stream()
        .flatMap(leader -> cluster.servers().stream().filter(it -> follows(it, leader)));
  }

  private boolean follows(Node server, Node leader) {
    return areLinked(server, leader)
        && server.server().flatMap(Server::leader).equals(leader.server().flatMap(Server::leader));
  }

  private boolean areLinked(Node one, Node other) {
    return runs(one)
        && runs(other)
        && network.reaches(one.host(), other.host())
        && network.reaches(other.host(), one.host());
  }

  private static boolean runs(Node node) {
    return node.process()
        .filter(it -> it.http().isPresent() && !it.process().isPaused())
        .isPresent();
  }

  private static List<String> aliveMembers(Node node) {
    return node.process().flatMap(AgentProcess::agent).stream()
        .flatMap(agent -> agent.members(false).stream())
        .filter(member -> member.status() == ALIVE)
        .map(member -> member.name())
        .toList();
  }

  private Optional<Duration> bound(Node agent, List<Node> usable) {
    List<String> alive = aliveMembers(agent);
    long reached =
        usable.stream().filter(it -> areLinked(agent, it) && alive.contains(it.name())).count();
    return (agent.isServer() ? usable.contains(agent) : reached > 0)
        ? Optional.of(DETECTION.multipliedBy(1 + cluster.servers().size() - reached).plus(MARGIN))
        : Optional.empty();
  }

  /// Returns the time before which all commits must show in the answers of this agent now; empty if
  /// nothing is promised.
  OptionalLong horizonNanos(Node agent) {
    Duration bound = bounds.get(agent);
    long nowNanos = cluster.world().nowNanos();
    return bound == null
            || nowNanos - stableSinceNanos < bound.toNanos()
            || !conditions().equals(lastConditions)
        ? OptionalLong.empty()
        : OptionalLong.of(nowNanos - bound.toNanos());
  }

  /// Whether any agent is down, paused or cut off from another one.
  boolean isImpaired() {
    List<Node> nodes = cluster.nodes();
    return !nodes.stream().allMatch(one -> nodes.stream().allMatch(it -> areLinked(one, it)));
  }
}
