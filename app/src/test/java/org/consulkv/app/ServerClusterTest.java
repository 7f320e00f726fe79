package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.consulkv.protocol.http.Response;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@ProcessTier
class ServerClusterTest {
  @TempDir Path folder;

  @SuppressWarnings("NullAway.Init") // by the method below
  private TestCluster cluster;

  @BeforeEach
  void start() throws IOException {
    cluster = new TestCluster(folder);
    for (String name : List.of("s1", "s2", "s3")) {
      cluster.start(name, TestCluster.SERVER);
    }
    cluster.start("c1", TestCluster.CLIENT);
    Await.until(cluster::allRead);
  }

  @AfterEach
  void close() throws IOException {
    cluster.close();
  }

  @Test
  void restoringASnapshotCompletesBlockingQueries() throws Exception {
    TestAgent client = cluster.agents().getLast();
    String archive = folder.resolve("backup.snap").toString();
    assertThat(client.put("/v1/kv/a", "saved")).isEqualTo("200 true");
    assertThat(client.consul("snapshot", "save", archive)).startsWith("Saved and verified");
    assertThat(client.put("/v1/kv/a", "later")).isEqualTo("200 true");

    List<CompletableFuture<String>> waiting = new ArrayList<>();
    for (TestAgent agent : cluster.agents()) {
      String index = indexOf(agent);
      waiting.add(
          CompletableFuture.supplyAsync(
              () -> agent.get("/v1/kv/a?raw&wait=100s&index=" + index),
              Thread::startVirtualThread));
    }
    assertThat(cluster.follower().consul("snapshot", "restore", archive))
        .startsWith("Restored snapshot");
    for (CompletableFuture<String> woken : waiting) {
      assertThat(woken.get(30, TimeUnit.SECONDS)).isEqualTo("200 saved");
    }
  }

  @Test
  void aServerCanLeaveAndJoinAgain() throws IOException {
    TestAgent leaving = cluster.follower();
    String name = leaving.agent.config().node().name();
    TestAgent staying = cluster.agents().getFirst();
    leaving.consul("leave");
    Await.until(() -> TestCluster.voters(staying) == 2);
    Await.until(() -> staying.get("/v1/catalog/node/" + name).equals("200 null"));
    Await.until(() -> isListed(staying, name + " .* left .*"));
    assertThat(staying.put("/v1/kv/a", "without")).isEqualTo("200 true");

    cluster.stop(leaving);
    TestAgent back = cluster.start(name, TestCluster.SERVER);
    Await.until(() -> TestCluster.voters(staying) == 3);
    Await.until(() -> back.get("/v1/kv/a?raw&stale").equals("200 without"));
    Await.until(() -> isListed(staying, name + " .* alive .*"));
  }

  @Test
  void reportsMetricsOfTheCluster() throws IOException {
    TestAgent first = cluster.agents().getFirst();
    first.awaitRegistered();
    assertThat(first.put("/v1/session/create", "{\"TTL\":\"1h\"}")).startsWith("200");
    // Any server, because the leader may change.
    Await.until(() -> servers().anyMatch(one -> gauge(one, "session_ttl.active") == 1));
    Await.until(() -> servers().allMatch(one -> gauge(one, "members.clients") == 1));
    Await.until(() ->
        servers()
            .flatMap(one -> one.agent.metrics().dump().samples().stream())
            .anyMatch(sample -> sample.name().endsWith("raft.leader.lastContact")));
  }

  private Stream<TestAgent> servers() {
    return cluster.agents().stream().limit(3);
  }

  private static boolean isListed(TestAgent asked, String line) {
    return asked.consul("members").lines().anyMatch(shown -> shown.matches(line));
  }

  private static double gauge(TestAgent agent, String name) {
    return agent.agent.metrics().dump().gauges().stream()
        .filter(gauge -> gauge.name().endsWith(name))
        .findFirst()
        .orElseThrow()
        .value();
  }

  private static String indexOf(TestAgent agent) {
    try (Response now = agent.client().get("/v1/kv/a").sendOk()) {
      return now.header("X-Consul-Index");
    }
  }
}
