package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.Replicas;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Distribution;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.workload.Load;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Three servers are upgraded to a release with a later state version, one after the other, while
/// clients write and read.
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@FaultTier
class RollingUpgradeTest {
  private static final int CLIENTS = 9;
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String ENTRY =
      "{\"Kind\": \"service-defaults\", \"Name\": \"web\", \"Protocol\": \"http\"}";

  private final TestScale scale = TestScale.ofThisRun();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void losesNoWriteAndRefusesNewFeaturesUntilAllServersSupportThem() {
    Distribution old = Distribution.supporting(1, folder);
    Distribution next = Distribution.supporting(2, folder);
    try (Cluster cluster =
            Cluster.start(folder, 3, settings -> settings.running(old).secured(false));
        Load load = Load.startOn(cluster.nodes(), CLIENTS, scale.seed())) {
      List<Node> servers = cluster.nodes();
      for (Node server : servers) {
        assertThat(writeEntry(servers.getFirst())).isNotEqualTo(200);
        replace(server, next, cluster, load);
      }

      // A downgrade is possible until a new feature was used.
      Node returning = servers.getFirst();
      replace(returning, old, cluster, load);
      assertThat(writeEntry(servers.getLast())).isNotEqualTo(200);
      replace(returning, next, cluster, load);

      Await.until(
          LIMIT,
          () -> writeEntry(returning) == 200,
          () -> "an entry is written once all servers are upgraded" + cluster.tails());
      load.stop();
      load.check();
      Replicas.assertAgree(servers);

      returning.terminate();
      returning.change(returning.settings().running(old));
      returning.launch();
      assertThat(returning.servesOrEnds()).as("the old release serves").isFalse();
      assertThat(returning.log()).contains("later release");
    }
  }

  private static void replace(Node server, Distribution by, Cluster cluster, Load load) {
    server.terminate();
    server.change(server.settings().running(by));
    server.start();
    WriteAvailability.untilAllTakeWrites(cluster.nodes(), LIMIT);
    long before = load.done();
    Await.until(LIMIT, () -> load.done() > before + 200, () -> "answers" + cluster.tails());
  }

  /// The status of the answer; 0 if there is none.
  private static int writeEntry(Node server) {
    return server.client().put("/v1/config", ENTRY) instanceof Answer.Reply reply
        ? reply.status()
        : 0;
  }
}
