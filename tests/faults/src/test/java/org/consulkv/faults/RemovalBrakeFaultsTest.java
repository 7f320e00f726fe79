package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.consulkv.faults.cluster.ClientAgent;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// A whole service and a whole folder fail, and then the leader that holds back their removal.
@FaultTier
class RemovalBrakeFaultsTest {
  /// Adds a new leader's grace period, and two rounds of an agent.
  private static final Duration LIMIT = Duration.ofMinutes(3).plus(TimeLimits.HANG);

  private static final String BRAKE = "/v1/health/removal-brake";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void removesSingleFailuresAndKeepsWhatFailsAsAWhole() {
    try (Cluster cluster =
        Cluster.start(folder, 3, List.of(ClientAgent.OWN), RemovalBrakeFaultsTest::withBrake)) {
      Node agent = cluster.clientAgents().getFirst();
      for (int i = 0; i < 8; i++) {
        register(agent, "db", "db-" + i, "passing");
      }
      for (int i = 0; i < 3; i++) {
        register(agent, "web", "web-" + i, "passing");
        put(agent, "/v1/kv/pool/" + i + "?check=service:web-" + i + "&delete-after=10s", "");
      }
      for (int i = 0; i < 3; i++) {
        put(agent, "/v1/agent/check/fail/service:web-" + i + "?note=broken", "");
      }

      assertOnlyASingleFailureIsRemoved(cluster, agent);
      cluster.leader().kill();
      assertOnlyASingleFailureIsRemoved(cluster, agent);
    }
  }

  private static NodeSettings withBrake(NodeSettings settings) {
    return "false".equals(settings.options().get("server"))
        ? settings
        : settings.with("removal_brake", "{ failing_percent = 50 }");
  }

  private static void assertOnlyASingleFailureIsRemoved(Cluster cluster, Node agent) {
    register(agent, "db", "db-dead", "critical");
    Await.until(
        LIMIT, () -> !body(agent, "/v1/agent/services").contains("db-dead"), cluster::tails);
    Await.until(
        LIMIT,
        () -> body(agent, BRAKE).contains("\"web\"") && body(agent, BRAKE).contains("\"pool/\""),
        cluster::tails);
    assertThat(body(agent, "/v1/catalog/service/web")).contains("web-0", "web-1", "web-2");
    assertThat(body(agent, "/v1/kv/pool/?keys")).contains("pool/0", "pool/1", "pool/2");
    Node leader = cluster.leader();
    Await.until(
        LIMIT,
        () -> body(leader, "/v1/agent/metrics").contains("removal_brake.holds\",\"Value\":1"),
        leader::tail);
  }

  private static void register(Node agent, String service, String id, String status) {
    put(
        agent,
        "/v1/agent/service/register",
        """
        {"Name": "%s", "ID": "%s",
         "Check": {"TTL": "1h", "Status": "%s", "DeregisterCriticalServiceAfter": "10s"}}
        """
            .formatted(service, id, status));
  }

  private static void put(Node node, String path, String body) {
    Await.until(
        LIMIT,
        () -> node.client().put(path, body) instanceof Answer.Reply reply && reply.status() == 200,
        node::tail);
  }

  private static String body(Node node, String path) {
    return node.client().get(path, LIMIT).reply().body();
  }
}
