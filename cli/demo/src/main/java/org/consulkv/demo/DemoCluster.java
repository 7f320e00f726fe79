package org.consulkv.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import org.consulkv.base.text.Quoting;
import org.consulkv.demo.Topology.Node;
import org.consulkv.demo.Topology.Role;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.api.HealthCalls;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.presence.Registrant;
import org.consulkv.rollout.Instance;
import org.consulkv.rollout.InstanceList;

/// Brings up the cluster of the demo, causes faults in it, and describes their effect.
///
/// Threading: thread-safe after [#start]. A fault is rejected while another one is in progress.
public final class DemoCluster {
  private static final String PEERS = "/v1/operator/raft/configuration";

  private final Topology topology;
  private final Supervisor supervisor;
  private final IntFunction<Transport> transports;
  private final String program;
  private final Transport agent;
  private final AtomicBoolean inFault = new AtomicBoolean();

  /// @param transports returns one to a port of this machine
  /// @param program the word with which the user runs `consul`
  public DemoCluster(
      Topology topology, Supervisor supervisor, IntFunction<Transport> transports, String program) {
    this.transports = transports;
    this.program = program;
    this.topology = topology;
    this.supervisor = supervisor;
    agent = clientOf(topology.httpPort());
  }

  private Transport clientOf(int port) {
    return transports.apply(port).withTimeout(Traffic.TIMEOUT);
  }

  /// Returns when the cluster survives the loss of any server, and has its service and its keys.
  public void start() throws InterruptedException {
    List<Node> all = supervisor.nodes();
    all.forEach(supervisor::start);
    for (Node node : all) {
      supervisor.await(node.name(), all, () -> isReady(node, true));
    }
    supervisor.await("the first keys", all, this::writeKeys);
    supervisor.await("the settings of web", all, this::haveLoadedSettings);
  }

  private boolean haveLoadedSettings() {
    return InstanceList.read(agent, "web").instances().stream()
        .map(Instance::publication)
        .allMatch(published -> published != null && !published.loaded().version().isEmpty());
  }

  private boolean writeKeys() {
    put("app/color", "blue");
    put("app/max-connections", "100");
    put(DemoSettings.PREFIX + DemoSettings.WORKERS, "4");
    for (Node web : supervisor.nodes(Role.WEB)) {
      String check = Registrant.checkId(web.name());
      byte[] address = (Topology.HOST + ":" + web.port()).getBytes(UTF_8);
      KvCalls.put(agent, "backends/" + web.name(), address, 0)
          .param("check", check)
          .sendOk()
          .close();
    }
    return true;
  }

  private void put(String key, String value) {
    KvCalls.put(agent, key, value.getBytes(UTF_8), 0).sendOk().close();
  }

  /// @param inCluster whether it must also have its place in the cluster, besides answering
  private boolean isReady(Node node, boolean inCluster) {
    Transport own = clientOf(node.port());
    try (Response answer = own.get(node.role() == Role.WEB ? "/" : "/v1/agent/self").send()) {
      if (node.role() == Role.WEB && answer.status() == DemoInstance.NO_WORKERS) {
        return true; // it will not pass before somebody corrects the value
      }
      answer.expect(200);
    }
    if (!inCluster) {
      return true;
    }
    return switch (node.role()) {
      case SERVER -> {
        own.get("/v1/agent/ready").sendOk().close();
        yield isAliveForClient(node);
      }
      case CLIENT -> own.get(PEERS).sendOk().json() != null; // only a leader answers that
      case WEB -> passesOwnChecks(node);
    };
  }

  /// The client agent can fail over only to servers that gossip has reported as alive.
  private boolean isAliveForClient(Node server) {
    return agent.get("/v1/agent/members").sendOk().objects().stream()
        .anyMatch(it -> it.text("Name").equals(server.name()) && it.number("Status") == 1);
  }

  /// Ignores other checks, such as maintenance mode, which a restart does not end.
  private boolean passesOwnChecks(Node web) {
    String own = Registrant.checkId(web.name());
    return agent.get("/v1/health/checks/web").sendOk().objects().stream()
        .filter(check -> check.text("CheckID").matches(own + "(:http)?"))
        .map(check -> check.text("Status"))
        .toList()
        .equals(List.of("passing", "passing"));
  }

  private List<Integer> healthyPorts() {
    Request query = HealthCalls.service(agent, "web").param("passing", "").param("stale", "");
    return query.sendOk().objects().stream()
        .map(entry -> (int) entry.object("Service").number("Port"))
        .sorted()
        .toList();
  }

  /// Sends SIGKILL, and returns the report for the user.
  String kill(String name) throws InterruptedException {
    Node node = find(name);
    if (!supervisor.isRunning(node)) {
      throw new CommandError(
          "Error: " + node.name() + " is not running. To start it: " + restartCommand(node));
    }
    return report("Killed ", node, () -> supervisor.kill(node));
  }

  /// Stops a process gracefully if it runs, starts it with its data, and returns the report.
  String restart(String name) throws InterruptedException {
    Node node = find(name);
    return report(
        "Restarted ",
        node,
        () -> {
          supervisor.stop(node);
          supervisor.start(node);
          supervisor.await(node.name(), List.of(node), () -> isReady(node, canWrite()));
        });
  }

  private String report(String verb, Node node, Traffic.Fault fault) throws InterruptedException {
    if (inFault.getAndSet(true)) {
      throw new CommandError("Error: another kill or restart is in progress. Try again after it");
    }
    try {
      return describe(verb, node, fault);
    } finally {
      inFault.set(false);
    }
  }

  private String describe(String verb, Node node, Traffic.Fault fault) throws InterruptedException {
    Optional<Node> leader = leader();
    boolean leads = leader.equals(Optional.of(node));
    List<String> lines = new ArrayList<>();
    lines.add(verb + node.name() + (leads ? ", the leader." : "."));
    lines.add(node.role() == Role.WEB ? effectOnCalls(fault) : effectOnWrites(fault));
    leader()
        .filter(now -> !leader.equals(Optional.of(now)))
        .ifPresent(now -> lines.add("The new leader is " + now.name() + "."));
    if (!hasQuorum()) {
      lines.add("The cluster has lost its quorum: a majority of the servers must be running.");
    }
    for (Node other : supervisor.nodes()) {
      if (!supervisor.isRunning(other)) {
        lines.add("To bring " + other.name() + " back: " + restartCommand(other));
      }
    }
    return String.join("\n", lines);
  }

  private String effectOnWrites(Traffic.Fault fault) throws InterruptedException {
    Traffic writes = Traffic.measure(agent.clock(), n -> put("demo/writes", "" + n), fault);
    if (!writes.hasRecovered()) {
      return "Writes fail: " + writes.lastError();
    }
    return String.format(
        Locale.ROOT, "Writes paused for %d ms (%s).", writes.longestGapMillis(), writes.counts());
  }

  private String effectOnCalls(Traffic.Fault fault) throws InterruptedException {
    IntConsumer call =
        n -> {
          List<Integer> ports = healthyPorts();
          if (ports.isEmpty()) {
            throw new ClientError("no instance is healthy");
          }
          clientOf(ports.get(n % ports.size())).get("/").sendOk().close();
        };
    Traffic calls = Traffic.measure(agent.clock(), call, fault);
    if (!calls.hasRecovered()) {
      return "Calls to web fail: " + calls.lastError();
    }
    return String.format(
        Locale.ROOT,
        "Calls to web were disturbed for %d ms (%s).",
        calls.hasFailures() ? calls.lastFailureMillis() : 0,
        calls.counts());
  }

  private String restartCommand(Node node) {
    return program + " demo restart" + topology.option() + " " + node.name();
  }

  private Node find(String name) {
    if (name.equals("leader")) {
      return leader()
          .orElseThrow(
              () -> new CommandError("Error: there is no leader. Name a server, such as server-1"));
    }
    return supervisor.nodes().stream()
        .filter(node -> node.name().equals(name))
        .findAny()
        .orElseThrow(() ->
            new CommandError(
                "Error: the demo has no "
                    + Quoting.go(name)
                    + ". The names are leader, "
                    + supervisor.nodes().stream().map(Node::name).collect(joining(", "))));
  }

  private List<Node> running(Role role) {
    return supervisor.nodes(role).stream().filter(supervisor::isRunning).toList();
  }

  private boolean canWrite() {
    return hasQuorum() && !running(Role.CLIENT).isEmpty();
  }

  /// Counts the voters of the Raft group, which `consul leave` can make smaller than three.
  private boolean hasQuorum() {
    List<JsonObject> voters = peers().stream().filter(peer -> peer.isTrue("Voter")).toList();
    return 2 * voters.stream().flatMap(peer -> runningNode(peer).stream()).count() > voters.size();
  }

  private Optional<Node> leader() {
    return peers().stream().filter(it -> it.isTrue("Leader")).findAny().flatMap(this::runningNode);
  }

  private Optional<Node> runningNode(JsonObject peer) {
    return running(Role.SERVER).stream()
        .filter(it -> it.name().equals(peer.text("Node")))
        .findAny();
  }

  /// Returns the Raft group as a running server sees it, preferably one that knows a leader.
  private List<JsonObject> peers() {
    List<JsonObject> peers = List.of();
    for (Node server : running(Role.SERVER)) {
      try {
        Object group = clientOf(server.port()).get(PEERS).param("stale", "").sendOk().json();
        peers = group instanceof JsonObject it ? it.objects("Servers") : peers;
      } catch (ClientError _) {
        // It is starting, so the next one is asked.
      }
      if (peers.stream().anyMatch(it -> it.isTrue("Leader") && runningNode(it).isPresent())) {
        break;
      }
    }
    return peers;
  }
}
