package org.consulkv.simulator.workload.discovery;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.consulkv.server.discovery.membership.AgentRestarts;
import org.consulkv.simulator.cluster.AgentProcess;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.cluster.SimulatedCluster;
import org.consulkv.simulator.machine.SimulationRandom;
import org.consulkv.testkit.discovery.DiscoveryContract.Reporter;
import org.jspecify.annotations.Nullable;

/// Decides to which agents the contract of discovery applies, without knowing the faults.
///
/// An agent is _connected_ while it answers a linearizable lookup promptly every second, in the
/// same process and under the same leader, and that leader's gossip sees it alive. A server must
/// also hear from the leader itself, because it sends reads through other servers, but no writes.
/// The contract applies once that has lasted for [#BOUND].
///
/// Threading: confined to the simulation's thread.
final class Connectivity {
  /// Allows for a TTL, a late heartbeat that starts it again, and the 3 s of the contract. It is
  /// far shorter than the interval of full syncs, which would hide a lost change.
  static final Duration BOUND = Duration.ofSeconds(15);

  /// The time for the leader to store a failure that its gossip has reported.
  private static final Duration FAILURE_BOUND = Duration.ofSeconds(3);

  private static final Duration PROMPT = Duration.ofMillis(500);
  private static final Duration SAMPLE_LIFETIME = Duration.ofSeconds(2);
  private static final int ALIVE = 1;
  private static final int FAILED = 4;

  private final SimulatedCluster cluster;
  private final Map<String, Period> periods = new HashMap<>();

  /// @param process null while the agent is down
  private record Condition(Reporter reporter, @Nullable AgentProcess process, long term) {}

  /// The samples of one agent that had the same result.
  private record Period(Condition condition, long firstNanos, long lastNanos) {}

  Connectivity(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /// Records the result of a linearizable lookup that has just ended.
  void sample(Node node, boolean succeeded, long sentNanos) {
    Optional<Node> leader = cluster.leader();
    int gossip = leader.map(it -> status(node, it)).orElse(0);
    Reporter reporter = Reporter.CUT_OFF;
    boolean isLeaderless =
        node.server().filter(it -> it.replica().contact().isLeaderless()).isPresent();
    if (gossip == ALIVE && !isLeaderless && succeeded && !hasPassed(PROMPT, sentNanos)) {
      reporter = Reporter.CONNECTED;
    } else if (gossip == FAILED && node.process().isEmpty() && !mayBeRestarting(node)) {
      reporter = Reporter.FAILED;
    }
    var condition = new Condition(reporter, node.process().orElse(null), term());
    long nowNanos = cluster.world().nowNanos();
    Period last = current(node);
    long firstNanos =
        last != null && last.condition().equals(condition) ? last.firstNanos() : nowNanos;
    periods.put(node.name(), new Period(condition, firstNanos, nowNanos));
  }

  /// The announcement may reach the leader some seconds after the request.
  private boolean mayBeRestarting(Node node) {
    return node.restartNanos().stream()
        .anyMatch(since -> !hasPassed(AgentRestarts.LIMIT.plus(FAILURE_BOUND), since));
  }

  /// The term of the leader; 0 without one.
  long term() {
    return cluster.leader().flatMap(Node::server).map(it -> it.status().term()).orElse(0L);
  }

  private static int status(Node node, Node viewer) {
    return viewer.process().flatMap(AgentProcess::agent).stream()
        .flatMap(agent -> agent.members(false).stream())
        .filter(member -> member.name().equals(node.name()))
        .mapToInt(member -> member.status())
        .findFirst()
        .orElse(0);
  }

  private @Nullable Period current(Node node) {
    Period last = periods.get(node.name());
    return last == null
            || hasPassed(SAMPLE_LIFETIME.plus(PROMPT), last.lastNanos())
            || !Objects.equals(last.condition().process(), node.process().orElse(null))
        ? null
        : last;
  }

  /// The situation of an agent once it has lasted long enough for the contract.
  Reporter of(Node node) {
    Period period = current(node);
    if (period == null) {
      return Reporter.CUT_OFF;
    }
    Reporter reporter = period.condition().reporter();
    Duration needed = reporter == Reporter.FAILED ? FAILURE_BOUND : BOUND;
    return hasPassed(needed, period.firstNanos()) ? reporter : Reporter.CUT_OFF;
  }

  boolean isConnected(Node node) {
    return of(node) == Reporter.CONNECTED;
  }

  /// Chooses an agent as a load balancer does: mostly one that was ready at its last check.
  Node balance(SimulationRandom random) {
    List<Node> ready = cluster.nodes().stream().filter(this::isReady).toList();
    return random.pick(ready.isEmpty() || random.chance(0.2) ? cluster.nodes() : ready);
  }

  boolean isReady(Node node) {
    Period period = current(node);
    return period != null && period.condition().reporter() == Reporter.CONNECTED;
  }

  boolean hasPassed(Duration time, long sinceNanos) {
    return cluster.world().nowNanos() - sinceNanos >= time.toNanos();
  }
}
