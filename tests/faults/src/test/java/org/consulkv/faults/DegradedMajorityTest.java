package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.Replicas;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.disk.DataFile;
import org.consulkv.faults.disk.DiskFault;
import org.consulkv.faults.disk.PowerCut;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.RandomDelays;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Disk faults that leave no majority of healthy servers.
@FaultTier
class DegradedMajorityTest {
  /// Longer than it takes to detect a slow disk, to elect a leader or to start a repair.
  private static final Duration OBSERVATION = Duration.ofSeconds(TestScale.isLong() ? 45 : 10);

  private final long seed = TestScale.ofThisRun().seed();
  private final Random random = new Random(seed);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private DiskCluster servers;
  private Cluster cluster;

  @BeforeEach
  void start() {
    servers = new DiskCluster(folder, List.of());
    cluster = servers.cluster();
    servers.awaitRecovered();
  }

  @AfterEach
  void stop() {
    if (servers != null) {
      servers.close();
    }
  }

  @Test
  void keepsTheLeaderIfAllDisksAreEquallySlow() {
    long term = DiskCluster.term(cluster);
    for (DiskFault fault : List.of(DiskFault.SLOW, DiskFault.VERY_SLOW)) {
      cluster.nodes().forEach(server -> fault.inject(server, random));
      cluster.nodes().forEach(fault::awaitReached);

      observe(() -> WriteAvailability.untilAllTakeWrites(cluster.nodes()));

      assertThat(DiskCluster.term(cluster))
          .as("term with %s: %s", fault, cluster.tails())
          .isEqualTo(term);
    }
  }

  @Test
  void recoversFromAPowerCutThatTearsTheLastWriteOfAllServers() {
    servers.underLoad(
        seed,
        () -> {
          for (int round : TimeSlice.ofThisRun().repetitions(2, TestScale.isLong() ? 8 : 2)) {
            PowerCut cut = round % 2 == 0 ? PowerCut.TEARS_WRITES : PowerCut.REORDERS_WRITES;
            cut.inject(cluster.nodes(), random);
            cluster.nodes().forEach(Node::launch);
            servers.awaitRecovered();
          }
        });
  }

  @Test
  void waitsForTheOnlyIntactCopyOfAnAcknowledgedWrite() {
    Node leader = cluster.leader();
    Node damaged = cluster.others(leader).getFirst();
    Node behind = cluster.others(leader).getLast();
    behind.kill();
    assertThat(new Kv(leader.client()).put("key", "acknowledged").get()).isTrue();
    leader.kill();
    damaged.kill();
    DataFile.LOG_END.flipBit(damaged, random);

    launchAndAwaitHttp(List.of(damaged, behind));
    observe(() -> assertRefuseReads(List.of(damaged, behind), "key"));
    leader.launch();

    servers.awaitRecovered();
    for (Node server : cluster.nodes()) {
      assertThat(new Kv(server.client()).get("key", Kv.ReadConsistency.STALE).get().value())
          .contains("acknowledged");
    }
    Replicas.assertAgree(cluster.nodes());
  }

  @Test
  void twoDamagedServersWaitAndKeepTheirFiles() throws IOException {
    Node leader = cluster.leader();
    assertThat(new Kv(leader.client()).put("key", "acknowledged").get()).isTrue();
    servers.awaitRecovered();
    List<Node> damaged = cluster.others(leader);
    damaged.forEach(Node::kill);
    Map<Path, byte[]> files = new HashMap<>();
    for (Node server : damaged) {
      DataFile.LOG_MIDDLE.flipBit(server, random);
      for (Path file : server.files("raft/.*/(log_|snapshot).*")) {
        files.put(file, Files.readAllBytes(file));
      }
    }

    launchAndAwaitHttp(damaged);
    observe(() -> {
      assertRefuseReads(cluster.nodes(), "key?consistent");
      for (Node server : damaged) {
        Answer stale = server.client().get("/v1/kv/key?stale", Duration.ofSeconds(1));
        assertThat(stale instanceof Answer.Reply reply && reply.status() == 404)
            .as("%s", stale)
            .isFalse();
      }
    });

    files.forEach((file, content) -> assertThat(file).hasBinaryContent(content));
    assertThat(damaged).allMatch(Node::isRunning).noneMatch(DiskCluster::isReady);
  }

  private static void launchAndAwaitHttp(List<Node> nodes) {
    nodes.forEach(Node::launch);
    for (Node node : nodes) {
      Await.until(
          TimeLimits.HANG,
          () -> !node.isRunning() || node.client().get("/v1/agent/ready") instanceof Answer.Reply,
          () -> "the server answers" + node.tail());
      assertThat(node.isRunning()).as("the server runs%s", node.tail()).isTrue();
    }
  }

  private static void assertRefuseReads(List<Node> nodes, String query) {
    for (Node node : nodes) {
      if (node.client().get("/v1/kv/" + query, Duration.ofSeconds(1))
          instanceof Answer.Reply reply) {
        assertThat(reply.status()).as("%s%s", reply, node.tail()).isGreaterThanOrEqualTo(500);
      }
    }
  }

  private void observe(Runnable check) {
    try (Repeater checks = new Repeater()) {
      checks.repeat(Duration.ofMillis(100), check);
      new RandomDelays(seed).pause(OBSERVATION, OBSERVATION.plusSeconds(1));
    }
  }
}
