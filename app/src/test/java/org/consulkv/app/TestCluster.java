package org.consulkv.app;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.testkit.machine.FreePort;

/// Agents of one datacenter with data directories, each of which joins the first one. A restarted
/// agent keeps its ports, unless [#move] was called.
///
/// Threading: confined to the thread of the test.
final class TestCluster implements AutoCloseable {
  /// A short stabilization time: on a busy machine, no server is healthy for the default of ten
  /// seconds.
  static final String SERVER =
      "server = true bootstrap_expect = 3 autopilot { server_stabilization_time = \"200ms\" }";

  /// The longest election timeout, so that short pauses of a busy machine cause no election. No
  /// test sends requests to a server that has left.
  static final String TIMINGS = "performance { raft_multiplier = 10 leave_drain_time = \"200ms\" }";

  static final String CLIENT = "server = false";
  static final String REPLICA = "server = true read_replica = true";

  private final List<TestAgent> agents = new ArrayList<>();
  private final Map<String, Ports> ports = new LinkedHashMap<>();
  private final Path folder;

  private record Ports(int lan, int wan, int server) {}

  /// @param folder of the data directories
  TestCluster(Path folder) {
    this.folder = folder;
  }

  /// Starts an agent, with the data directory of an earlier one with the same name.
  ///
  /// @param more settings in HCL, including its role
  TestAgent start(String name, String more) throws IOException {
    Ports own =
        ports.computeIfAbsent(
            name, _ -> new Ports(FreePort.next(), FreePort.next(), FreePort.next()));
    String others =
        agents.isEmpty()
            ? ""
            : "\"127.0.0.1:%d\"".formatted(agents.getFirst().agent.config().ports().serfLan());
    TestAgent started =
        new TestAgent(
            false,
            """
            node_name = "%s" data_dir = "%s" retry_join = [%s] retry_interval = "1s"
            ports { serf_lan = %d, serf_wan = %d, server = %d }
            bind_addr = "127.0.0.1" %s %s
            """
                .formatted(
                    name, data(name), others, own.lan(), own.wan(), own.server(), TIMINGS, more));
    agents.add(started);
    return started;
  }

  /// Gives an agent other ports at its next start.
  void move(String name) {
    ports.remove(name);
  }

  Path data(String name) {
    return folder.resolve(name);
  }

  /// All running agents, in the order of their start.
  List<TestAgent> agents() {
    return List.copyOf(agents);
  }

  /// Stops an agent without leaving.
  void stop(TestAgent agent) throws IOException {
    agents.remove(agent);
    agent.stop();
  }

  /// Stops an agent like SIGTERM.
  void terminate(TestAgent agent) throws IOException {
    agents.remove(agent);
    agent.terminate();
  }

  boolean allRead() {
    return agents.stream().allMatch(agent -> agent.get("/v1/kv/none").startsWith("404"));
  }

  /// A follower that is not the first agent.
  TestAgent follower() {
    return agents.stream()
        .skip(1)
        .filter(agent -> agent.agent.server().filter(server -> !server.leads()).isPresent())
        .findFirst()
        .orElseThrow();
  }

  /// Number of voters, according to this agent.
  static int voters(TestAgent asked) {
    return count(asked, true);
  }

  /// Number of non-voters, according to this agent.
  static int replicas(TestAgent asked) {
    return count(asked, false);
  }

  private static int count(TestAgent asked, boolean voter) {
    return asked
            .get("/v1/operator/raft/configuration?stale")
            .split("\"Voter\": *" + voter, -1)
            .length
        - 1;
  }

  @Override
  public void close() throws IOException {
    for (TestAgent agent : agents.reversed()) {
      agent.close();
    }
  }
}
