package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.consulkv.faults.cluster.ClientAgent;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.Shell;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.faults.workload.StrictClients;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// All servers are stopped gracefully and started again, one after the other, while clients use a
/// client agent or a server that is not being restarted.
@Timeout(value = 1, unit = TimeUnit.HOURS)
@FaultTier
class RollingRestartTest {

  /// An agent of Consul fails some calls that it sends to a stopped server, or over its old
  /// connection to a restarted one. It does so with Consul's servers, too.
  private static final Pattern DEAD_CONNECTION =
      Pattern.compile(
          "body=rpc error (getting client: |making call: (stream closed|session shutdown|EOF),)");

  private static final int CALLS_PER_DEAD_CONNECTION = 10;

  private final TestScale scale = TestScale.ofThisRun();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  /// Ways to stop a server.
  enum Stop {
    /// The other servers see it as failed; it remains a member of the Raft group.
    SIGTERM {
      @Override
      void stop(Node server) {
        server.terminate();
      }
    },
    /// `consul leave` removes it from the Raft group; it is added again when it returns.
    LEAVE {
      @Override
      void stop(Node server) {
        assertThat(Shell.failure(server.command("leave"))).isEmpty();
        server.awaitExit();
      }
    };

    abstract void stop(Node server);
  }

  static List<ClientAgent> clientAgents() {
    return TestScale.ofThisRun().restartAgents();
  }

  @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
  @MethodSource("clientAgents")
  void failsNoRequest(ClientAgent kind) {
    try (Cluster cluster = Cluster.start(folder, 3, List.of(kind), RollingRestartTest::timings)) {
      Node agent = cluster.clientAgents().getFirst();
      List<Node> servers = cluster.nodes();
      try (StrictClients clients =
          StrictClients.start(agent.client(), servers.getLast().client())) {
        clients.awaitProgress(200);
        for (int round : TimeSlice.ofThisRun().repetitions(1, scale.restarts())) {
          for (Stop way : Stop.values()) {
            restartAll(way, round + 1, cluster, clients);
          }
        }
      }
    }
  }

  /// The default election timeout: with the shortest, a pause of a busy machine deposes the leader.
  private static NodeSettings timings(NodeSettings settings) {
    return settings
        .with("performance", "{ raft_multiplier = 5 }")
        .with("autopilot", "{ server_stabilization_time = \"2s\" }");
  }

  private static void restartAll(Stop way, int round, Cluster cluster, StrictClients clients) {
    int before = clients.failures().size();
    for (Node server : cluster.nodes()) {
      restart(way, server, cluster, clients);
    }
    List<String> failures = clients.failures();
    boolean own = cluster.clientAgents().getFirst().hasAdditions();
    assertThat(failures)
        .as("round %d, %s%s", round, way, cluster.tails())
        .allMatch(DEAD_CONNECTION.asPredicate())
        .hasSizeLessThanOrEqualTo(
            own ? 0 : before + cluster.nodes().size() * CALLS_PER_DEAD_CONNECTION);
    System.out.printf(
        Locale.ROOT,
        "all servers restarted by %s, round %d: %d requests so far, %d failed, longest write %d"
            + " ms%n",
        way,
        round,
        clients.done(),
        failures.size(),
        clients.longestWrite().toMillis());
  }

  private static void restart(Stop way, Node server, Cluster cluster, StrictClients clients) {
    Node other = cluster.others(server).getFirst();
    clients.readFrom(other.client());
    way.stop(server);
    clients.awaitProgress(100);
    server.start();
    cluster.awaitHealthy(other);
    clients.awaitProgress(100);
  }
}
