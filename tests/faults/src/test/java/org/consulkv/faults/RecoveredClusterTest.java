package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.Replicas;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.Shell;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Two of three servers are lost and the third one is recovered as described in
/// `docs/guides/operations.md`. Then the lost servers start again with their old data.
@FaultTier
class RecoveredClusterTest {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  /// State of the recovered server while the lost ones start.
  enum Survivor {
    RUNS,
    /// The lost servers cannot learn of the recovery, so they elect a leader and accept writes.
    IS_PAUSED
  }

  @ParameterizedTest
  @EnumSource
  void theRecoveredServerKeepsItsDataWhenLostServersReturn(Survivor how) throws IOException {
    try (Cluster cluster = Cluster.start(folder, 3, RecoveredClusterTest::withShortStabilization)) {
      Node survivor = cluster.nodes().getLast();
      List<Node> lost = cluster.others(survivor);
      put(survivor, "before");
      Replicas.assertAgree(cluster.nodes());
      cluster.nodes().forEach(Node::kill);
      recover(survivor);
      put(survivor, "after");

      if (how == Survivor.IS_PAUSED) {
        survivor.pause();
        lost.forEach(Node::launch);
        WriteAvailability.untilAllTakeWrites(lost);
        put(lost.getFirst(), "outdated");
        survivor.resume();
        lost.forEach(RecoveredClusterTest::assertStops);
      }
      // A service manager would start them again.
      for (int starts = TestScale.isLong() ? 2 : 1; starts > 0; starts--) {
        lost.forEach(Node::launch);
        for (Node node : lost) {
          // Until it has stopped, it may forward a read, but never answer it from its own data.
          if (node.servesOrEnds()
              && node.client().get("/v1/kv/key?raw") instanceof Answer.Reply read
              && read.status() == 200) {
            assertThat(read.body()).as(node.settings().name() + " answers").isEqualTo("after");
          }
          assertStops(node);
        }
      }
      assertThat(survivor.client().get("/v1/kv/key?raw&consistent").reply().body())
          .isEqualTo("after");
      for (Node node : lost) {
        Path data = node.settings().dataDir();
        Files.move(data.resolve("raft"), data.resolve("outdated"));
        Files.delete(data.resolve("server_metadata.json"));
        node.start();
      }
      WriteAvailability.untilAllTakeWrites(cluster.nodes());
      Replicas.assertAgree(cluster.nodes());
    }
  }

  private static NodeSettings withShortStabilization(NodeSettings settings) {
    return settings.with("autopilot", "{ server_stabilization_time = \"200ms\" }");
  }

  private static void recover(Node survivor) {
    String data = "-data-dir=" + survivor.settings().dataDir();
    assertThat(Shell.failure(survivor.command("operator", "raft", "recover", data, "-write")))
        .isEmpty();
    survivor.start();
  }

  private static void put(Node node, String value) {
    Await.until(
        TimeLimits.HANG,
        () ->
            node.client().put("/v1/kv/key", value) instanceof Answer.Reply reply
                && reply.status() == 200,
        () -> node.settings().name() + " takes a write" + node.tail());
  }

  private static void assertStops(Node node) {
    assertThat(node.awaitExit()).as(node.settings().name() + node.tail()).isOne();
    assertThat(node.tail()).contains("recovered without this server");
  }
}
