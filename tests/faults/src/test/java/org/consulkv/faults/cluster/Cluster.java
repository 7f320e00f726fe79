package org.consulkv.faults.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.faults.network.Machine;
import org.consulkv.faults.network.Network;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;

/// A cluster of servers, each on a host of its own.
///
/// Threading: confined to its creator.
public final class Cluster implements AutoCloseable {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);

  private final Path folder;
  private final Network network;
  private final int bootstrapExpect;
  private final UnaryOperator<NodeSettings> settings;
  private final List<Node> nodes = new ArrayList<>();
  private final List<Node> clients = new ArrayList<>();

  private Cluster(
      Path folder, Network network, int bootstrapExpect, UnaryOperator<NodeSettings> settings) {
    this.folder = folder;
    this.network = network;
    this.bootstrapExpect = bootstrapExpect;
    this.settings = settings;
  }

  /// Starts the servers and returns when all of them serve requests.
  ///
  /// @param folder for their data and logs
  /// @param settings changes the settings of each server
  public static Cluster start(Path folder, int servers, UnaryOperator<NodeSettings> settings) {
    return start(folder, servers, List.of(), settings);
  }

  /// The same with client agents, each on a host of its own.
  public static Cluster start(
      Path folder, int servers, List<ClientAgent> agents, UnaryOperator<NodeSettings> settings) {
    // Additional hosts: for a server that joins later and for client agents.
    Cluster cluster =
        new Cluster(
            folder,
            Network.of(servers + 1 + Math.max(1, agents.size())),
            servers,
            agents.contains(ClientAgent.CONSUL)
                ? server -> settings.apply(server).servingConsulAgents()
                : settings);
    try {
      for (int i = 0; i < servers; i++) {
        cluster.nodes.add(cluster.server(cluster.network.machines().get(i)));
      }
      cluster.nodes.forEach(Node::launch);
      cluster.nodes.forEach(Node::awaitServing);
      agents.forEach(cluster::startClientAgent);
      return cluster;
    } catch (AssertionError | RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /// The servers.
  public List<Node> nodes() {
    return List.copyOf(nodes);
  }

  public List<Node> clientAgents() {
    return List.copyOf(clients);
  }

  /// These servers, followed by the client agents.
  public List<Node> withClientAgents(List<Node> servers) {
    return Stream.concat(servers.stream(), clients.stream()).toList();
  }

  public Network network() {
    return network;
  }

  /// The host on which a node runs.
  public Machine machine(Node node) {
    return network.machines().stream()
        .filter(machine -> machine.name().equals(node.settings().name()))
        .findFirst()
        .orElseThrow();
  }

  public List<Machine> machines(List<Node> of) {
    return of.stream().map(this::machine).toList();
  }

  /// The server that a majority reports as the leader.
  public Node leader() {
    List<Node> found = new ArrayList<>();
    Await.until(
        TimeLimits.HANG,
        () -> {
          reportedByMajority().ifPresent(found::add);
          return !found.isEmpty();
        },
        () -> "there is a leader" + tails());
    return found.getFirst();
  }

  private Optional<Node> reportedByMajority() {
    Map<Node, Long> votes =
        nodes.stream()
            .flatMap(node -> reportedBy(node).stream())
            .collect(Collectors.groupingBy(node -> node, Collectors.counting()));
    return votes.entrySet().stream()
        .filter(entry -> entry.getValue() > nodes.size() / 2)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private Optional<Node> reportedBy(Node asked) {
    return asked.client().get("/v1/status/leader", RESPONSE_TIMEOUT) instanceof Answer.Reply reply
        ? nodes.stream()
            .filter(node -> reply.body().contains(node.settings().host().address() + ":"))
            .findFirst()
        : Optional.empty();
  }

  /// All servers except these.
  public List<Node> others(Node... without) {
    return nodes.stream().filter(node -> !List.of(without).contains(node)).toList();
  }

  private void startClientAgent(ClientAgent kind) {
    startClientAgent(client -> kind == ClientAgent.CONSUL ? client.runningConsul() : client)
        .awaitRegistered();
  }

  /// Starts a client agent with changed settings on a host of its own.
  public Node startClientAgent(UnaryOperator<NodeSettings> change) {
    Machine machine = network.machines().get(bootstrapExpect + 1 + clients.size());
    Node node =
        new Node(
            change.apply(
                NodeSettings.client(machine.name(), machine.host(), folder, addresses())
                    .secured(nodes.getFirst().settings().isSecured())));
    clients.add(node);
    return node.start();
  }

  /// Waits for `consul operator autopilot state` to report a healthy cluster, as an operator does
  /// before the next restart.
  public void awaitHealthy(Node asked) {
    Await.until(
        TimeLimits.HANG,
        () ->
            asked.client().get("/v1/operator/autopilot/health") instanceof Answer.Reply reply
                && reply.status() == 200,
        () -> "all servers are healthy" + tails());
    Voters.awaitAllSee(nodes());
  }

  /// Launches a further server on a host of its own, without waiting for it. May be called once.
  public Node launchAdditionalServer() {
    Node node = server(network.machines().get(bootstrapExpect));
    nodes.add(node);
    node.launch();
    return node;
  }

  private Node server(Machine machine) {
    return new Node(
            settings.apply(
                NodeSettings.member(
                    machine.name(), machine.host(), folder, bootstrapExpect, addresses())))
        .withFaultyClock();
  }

  /// Kills a server and removes it from the list of servers.
  public void removeServer(Node node) {
    nodes.remove(node);
    node.close();
  }

  /// Changes the addresses of all servers, which must not be running.
  public void changeAddresses() {
    network.changeAddresses();
    for (Node node : nodes) {
      node.change(node.settings().at(machine(node).host(), addresses()));
    }
  }

  private List<String> addresses() {
    return network.machines().stream().map(Machine::address).toList();
  }

  /// The last lines of all logs, for failure messages.
  public String tails() {
    return nodes.stream()
        .map(node -> node.settings().name() + node.tail())
        .collect(Collectors.joining("\n"));
  }

  @Override
  public void close() {
    clients.forEach(Node::close);
    nodes.forEach(Node::close);
    network.close();
  }
}
