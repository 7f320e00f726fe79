package org.consulkv.simulator;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.ports.LogStatus;
import org.consulkv.server.Server;
import org.consulkv.simulator.cluster.AgentProcess;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.cluster.SimulatedCluster;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.workload.Caller;

/// Judges the agents, whatever the workload is. The methods that return a text describe what a
/// healthy cluster does not have, and return empty if there is nothing.
///
/// Threading: confined to the simulation's thread. The methods block a coroutine.
final class ClusterJudge {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int ALIVE = 1;

  private final long initialOutputBytes = OutputBudget.PROCESS.heldBytes();
  private final Caller operator;
  private final SimulatedCluster cluster;

  ClusterJudge(Caller operator) {
    this.operator = operator;
    cluster = operator.cluster();
  }

  /// All servers must be voters and follow one leader, and each agent must see all others alive.
  Optional<String> disagreement() {
    Optional<Server> leader = cluster.leader().flatMap(Node::server);
    if (leader.isEmpty()) {
      return Optional.of("there is no leader");
    }
    LogStatus status = leader.get().status();
    if (status.peers().stream().filter(LogStatus.Peer::voter).count() < cluster.servers().size()) {
      return Optional.of("the members are " + status.peers());
    }
    return first(
            cluster.servers(),
            node ->
                node.server().flatMap(Server::leader).equals(status.leader())
                    ? ""
                    : "does not follow the leader")
        .or(() -> first(cluster.nodes(), this::missingMembers));
  }

  private String missingMembers(Node node) {
    long alive =
        node.process().flatMap(AgentProcess::agent).stream()
            .flatMap(agent -> agent.members(false).stream())
            .filter(it -> it.status() == ALIVE && isNode(it.name()))
            .count();
    return alive == cluster.nodes().size() ? "" : "sees " + alive + " members alive";
  }

  /// False for a guest.
  private boolean isNode(String name) {
    return cluster.nodes().stream().anyMatch(node -> node.name().equals(name));
  }

  /// As [#disagreement]. Each agent must also accept a write, and list all nodes as passing.
  Optional<String> outage() {
    return disagreement().or(() -> first(cluster.nodes(), this::failedRequest));
  }

  private String failedRequest(Node node) {
    Reply write = operator.send(node, Request.put("/v1/kv/judge/" + node, ""), TIMEOUT);
    if (!write.isOk()) {
      return "answers a write with " + write;
    }
    Reply checks = operator.send(node, Request.get("/v1/health/state/passing"), TIMEOUT);
    return checks.isOk()
            && checks
                    .json()
                    .valueStream()
                    .filter(it ->
                        it.path("CheckID").asString().equals("serfHealth")
                            && isNode(it.path("Node").asString()))
                    .count()
                == cluster.nodes().size()
        ? ""
        : "lists the passing checks " + checks;
  }

  /// Without callers, every request must end and return its memory and permit, and every server
  /// must apply all entries.
  Optional<String> unfinishedWork() {
    return first(cluster.nodes(), this::unfinishedWork).or(this::unsentOutput);
  }

  /// All agents of the JVM share this budget, and one that is killed never returns its part.
  private Optional<String> unsentOutput() {
    long bytes = OutputBudget.PROCESS.heldBytes() - initialOutputBytes;
    return bytes <= 0 || cluster.nodes().stream().anyMatch(Node::hasRestarted)
        ? Optional.empty()
        : Optional.of("the agents count " + bytes + " bytes for responses");
  }

  private String unfinishedWork(Node node) {
    AgentProcess agent = node.process().orElseThrow();
    List<Request> open = agent.http().orElseThrow().openRequests();
    if (!open.isEmpty()) {
      return "has not ended " + open;
    }
    long bytes =
        agent.resources().openRequests().usedBytes() + agent.resources().input().heldBytes();
    if (bytes != 0) {
      return "counts " + bytes + " bytes for requests";
    }
    for (var queue : agent.admission().entrySet()) {
      if (queue.getValue().running() != 0 || queue.getValue().waiting() != 0) {
        return "has requests in its queue " + queue;
      }
    }
    long committed = cluster.logs().committedEntries();
    long applied = node.server().map(it -> it.status().appliedIndex()).orElse(committed);
    return applied == committed ? "" : "has applied " + applied + " of " + committed + " entries";
  }

  /// No fault is an overload, so only a storm may make an agent refuse requests.
  void requireNoRefusals() {
    for (Node node : cluster.nodes()) {
      operator
          .world()
          .check(node.refusals() == 0, "%s has refused %d requests", node, node.refusals());
    }
  }

  /// Call it while there is no [#unfinishedWork()].
  void requireEqualReplicas() {
    List<Bytes> states = cluster.servers().stream().map(ClusterJudge::state).toList();
    operator
        .world()
        .check(states.stream().distinct().count() == 1, "the servers have different states");
  }

  private static Bytes state(Node server) {
    var image = new ByteArrayOutputStream();
    try {
      server.server().orElseThrow().store().capture().writeTo(image);
    } catch (IOException e) {
      throw new UncheckedIOException("failed to write the state of " + server, e);
    }
    return Bytes.owning(image.toByteArray());
  }

  /// @param problem returns an empty text for none
  private static Optional<String> first(List<Node> nodes, Function<Node, String> problem) {
    for (Node node : nodes) {
      String found = problem.apply(node);
      if (!found.isEmpty()) {
        return Optional.of(node + " " + found);
      }
    }
    return Optional.empty();
  }
}
