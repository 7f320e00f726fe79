package org.consulkv.faults.discovery;

import static org.consulkv.faults.node.Retry.succeed;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.consulkv.faults.kv.KvJson;
import org.consulkv.faults.network.Machine;
import org.consulkv.faults.network.Network;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Credentials;
import org.consulkv.faults.node.Distribution;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.Ports;
import org.consulkv.faults.node.Retry;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;

/// Two datacenters with ACLs: `dc1` has three servers and two client agents, and `dc2` has one
/// server. Every agent has a host of its own, and tokens with the least permissions. The servers of
/// `dc1` have the setting for agentless registration, as with the Helm chart.
///
/// Threading: one thread changes it; any thread may call [#starts] and [#datacenter].
final class Deployment implements AutoCloseable {
  static final int SERVER_PORT = 8300;
  static final String VIRTUAL_NODE = "_agentless";
  static final Duration RETRY_DELAY = Duration.ofMillis(200);

  private static final Ports PORTS = new Ports(8500, SERVER_PORT, 8301, 8302, 8600);
  private static final List<String> NAMES =
      List.of("server1", "server2", "server3", "client1", "client2", "remote");
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);

  private final Path folder;
  private final Network network = Network.of(NAMES.size());
  private final List<Node> agents = new ArrayList<>();
  private final Map<Node, Integer> starts = new ConcurrentHashMap<>();
  private final Set<Node> down = ConcurrentHashMap.newKeySet();
  private final Map<Node, List<Token>> agentTokens = new HashMap<>();

  record Token(String accessor, String secret) {}

  private Deployment(Path folder) {
    this.folder = folder;
  }

  /// Starts the agents, and returns when all of them serve requests and have their tokens.
  static Deployment start(Path folder) {
    Distribution distribution = Distribution.withRareFullSyncs(folder);
    return start(folder, false, settings -> settings.running(distribution));
  }

  /// The same with the previous release, TLS and gossip encryption.
  ///
  /// @param change changes the settings of each agent
  static Deployment startForUpgrade(Path folder, UnaryOperator<NodeSettings> change) {
    return start(folder, true, it -> change.apply(it.running(Distribution.previous())));
  }

  private static Deployment start(
      Path folder, boolean isForUpgrade, UnaryOperator<NodeSettings> change) {
    var deployment = new Deployment(folder);
    try {
      deployment.startAgents(/* tls= */ isForUpgrade, change);
      return deployment;
    } catch (AssertionError | RuntimeException e) {
      deployment.close();
      throw e;
    }
  }

  /// Changes only the settings of the servers of `dc1`.
  private static NodeSettings withAgentlessSetting(NodeSettings settings) {
    return settings.name().startsWith("server")
        ? settings.with("agentless", "{ enabled = true }")
        : settings;
  }

  private void startAgents(boolean tls, UnaryOperator<NodeSettings> change) {
    for (int i = 0; i < NAMES.size(); i++) {
      NodeSettings settings = settings(NAMES.get(i), network.machines().get(i), tls);
      agents.add(new Node(change.apply(withAgentlessSetting(settings))));
    }
    start(agents);
    createPolicy(
        "discover",
        """
        node_prefix "" { policy = "read" } service_prefix "" { policy = "read" }
        key_prefix "backends/" { policy = "read" } query "web" { policy = "read" }
        """);
    for (Node agent : agents) {
      createPolicy(name(agent), "node \"%s\" { policy = \"write\" }".formatted(name(agent)));
      rotateTokens(agent);
    }
    for (Node server : List.of(servers().getFirst(), remote())) {
      String query = "{\"Name\":\"web\",\"Service\":{\"Service\":\"web\",\"OnlyPassing\":true}}";
      succeed("create the prepared query", () -> server.client().post("/v1/query", query));
    }
  }

  private NodeSettings settings(String name, Machine machine, boolean tls) {
    List<String> servers = network.machines().stream().limit(3).map(Machine::address).toList();
    String tokens = "initial_management = \"%s\"".formatted(Credentials.TOKEN);
    NodeSettings settings;
    if (name.startsWith("server")) {
      settings = NodeSettings.member(name, machine.host(), folder, 3, servers).secured(tls);
    } else if (name.startsWith("client")) {
      settings = NodeSettings.client(name, machine.host(), folder, servers).secured(tls);
      if (tls) {
        // It needs a token for its first certificate. The one that it saves later takes precedence.
        tokens += " agent = \"%s\"".formatted(Credentials.TOKEN);
      }
    } else {
      tokens = "replication = \"%s\"".formatted(Credentials.TOKEN);
      settings =
          NodeSettings.member(name, machine.host(), folder, 1, List.of())
              .with("datacenter", "\"dc2\"")
              .with("retry_join_wan", "[\"" + String.join("\", \"", servers) + "\"]")
              .with("retry_interval_wan", "\"1s\"")
              .secured(tls);
      if (tls) {
        settings = settings.with("tls", Credentials.tlsOfRemoteServer());
      }
    }
    return settings
        .on(PORTS)
        .with("primary_datacenter", "\"dc1\"")
        .with(
            "acl",
            """
            { enabled = true default_policy = "deny" enable_token_persistence = true
              enable_token_replication = true tokens { %s } }
            """
                .formatted(tokens));
  }

  List<Node> agents() {
    return List.copyOf(agents);
  }

  /// The servers of `dc1`.
  List<Node> servers() {
    return agents().subList(0, 3);
  }

  List<Node> clients() {
    return agents().subList(3, 5);
  }

  /// The server of `dc2`.
  Node remote() {
    return agents.getLast();
  }

  static String name(Node agent) {
    return agent.settings().name();
  }

  static String datacenter(Node agent) {
    return name(agent).equals("remote") ? "dc2" : "dc1";
  }

  /// Returns a Java client that fails over between these agents.
  ///
  /// @param datacenter whose catalog it reads
  JavaClient javaClient(List<Node> through, String datacenter, String token) {
    return new JavaClient(through, datacenter, token, folder);
  }

  Path folder() {
    return folder;
  }

  Network network() {
    return network;
  }

  Machine machine(Node agent) {
    return network.machines().get(agents.indexOf(agent));
  }

  /// The directory from which the agent loads definitions of services.
  Path configDirectory(Node agent) {
    try {
      return Files.createDirectories(folder.resolve(name(agent) + ".d"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Starts agents that are not running, and waits until they serve requests.
  void start(List<Node> stopped) {
    for (Node agent : stopped) {
      starts.merge(agent, 1, Integer::sum);
      agent.launchWith("-config-dir=" + configDirectory(agent));
    }
    stopped.forEach(Node::awaitServing);
    stopped.forEach(down::remove);
  }

  void kill(Node agent) {
    down.add(agent);
    agent.kill();
  }

  void terminate(Node agent) {
    down.add(agent);
    agent.terminate();
  }

  void stopForRestart(Node agent) {
    down.add(agent);
    agent.stopForRestart();
  }

  void pause(Node agent) {
    down.add(agent);
    agent.pause();
  }

  void resume(Node agent) {
    agent.resume();
    down.remove(agent);
  }

  /// Whether the agent has ended or is suspended.
  boolean isDown(Node agent) {
    return down.contains(agent);
  }

  /// How often the agent was started.
  int starts(Node agent) {
    return starts.getOrDefault(agent, 0);
  }

  /// Returns the leader of `dc1`, once the servers that are connected to it agree. Empty if the
  /// faults leave no majority.
  Optional<Node> awaitLeader() {
    if (servers().stream().allMatch(server -> peers(server).size() < 2)) {
      return Optional.empty();
    }
    var leader = new AtomicReference<Optional<Node>>(Optional.empty());
    Await.until(
        TimeLimits.HANG,
        () -> {
          leader.set(agreedLeader());
          return leader.get().isPresent();
        },
        () -> "dc1 has a leader");
    return leader.get();
  }

  private Optional<Node> agreedLeader() {
    List<Node> reported =
        servers().stream()
            .filter(server -> peers(server).size() >= 2)
            .flatMap(server -> reportedLeader(server).filter(peers(server)::contains).stream())
            .toList();
    return reported.stream().filter(node -> Collections.frequency(reported, node) >= 2).findAny();
  }

  private Optional<Node> reportedLeader(Node asked) {
    return asked.client().get("/v1/status/leader", STATUS_TIMEOUT) instanceof Answer.Reply reply
        ? servers().stream()
            .filter(server -> reply.body().contains(machine(server).address() + ":"))
            .findAny()
        : Optional.empty();
  }

  /// The servers of `dc1` that this agent can call, including itself.
  List<Node> peers(Node agent) {
    return servers().stream().filter(server -> connects(agent, server)).toList();
  }

  boolean connects(Node one, Node other) {
    return !isDown(one)
        && !isDown(other)
        && network.connects(machine(one), machine(other), SERVER_PORT);
  }

  void createPolicy(String name, String rules) {
    Retry.createPolicy(this::leader, name, rules);
  }

  Token createToken(String... policies) {
    String links = String.join("\"},{\"Name\":\"", policies);
    String request = "{\"Policies\":[{\"Name\":\"%s\"}]}".formatted(links);
    var token =
        KvJson.tree(
            succeed("create a token", () -> leader().client().put("/v1/acl/token", request)));
    return new Token(token.path("AccessorID").asString(), token.path("SecretID").asString());
  }

  void deleteToken(Token token) {
    String path = "/v1/acl/token/" + token.accessor();
    succeed(
        "delete a token",
        () -> {
          Answer answer = leader().client().delete(path);
          return answer instanceof Answer.Reply reply && reply.status() == 404
              ? new Answer.Reply(200, 0, "deleted by an earlier attempt")
              : answer;
        });
  }

  /// Gives the agent new tokens for its own requests and for DNS, and deletes the former ones.
  void rotateTokens(Node agent) {
    List<Token> fresh = List.of(createToken(name(agent)), createToken("discover"));
    setToken(agent, "agent", fresh.getFirst());
    setToken(agent, "dns", fresh.getLast());
    agentTokens.getOrDefault(agent, List.of()).forEach(this::deleteToken);
    agentTokens.put(agent, fresh);
  }

  private static void setToken(Node agent, String kind, Token token) {
    String body = "{\"Token\":\"%s\"}".formatted(token.secret());
    succeed(
        "set a token of " + name(agent), () -> agent.client().put("/v1/agent/token/" + kind, body));
  }

  private Node leader() {
    return awaitLeader().orElseThrow();
  }

  @Override
  public void close() {
    agents.forEach(Node::close);
    network.close();
  }
}
