package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.disk.FaultyDisk;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// The warning about a slow request names the phase in which a fault has delayed it.
@FaultTier
class SlowRequestTest {
  private static final Duration DELAY = Duration.ofMillis(800);
  private static final int WRITERS = 4;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void namesTheCauseOfTheDelay() {
    // The election timeout is well above the delay, so the leader stays.
    try (Cluster cluster =
        Cluster.start(
            folder,
            3,
            usual -> FaultyDisk.attach(usual.with("performance", "{ raft_multiplier = 10 }")))) {
      Node leader = cluster.leader();
      List<Node> followers = cluster.others(leader);
      Node follower = followers.getFirst();
      cluster.nodes().forEach(Node::awaitRegistered);
      assertThat(follower.client().put("/v1/kv/first", "").reply().status()).isEqualTo(200);

      // More than the log has entries in flight, so that some wait behind the others.
      whilePaused(followers, WRITERS, () -> leader.client().put("/v1/kv/paused", "value"));
      assertThat(warnings(leader, "url=/v1/kv/paused", WRITERS))
          .allMatch(line -> line.endsWith("slowest_phase=replication"), "waits for replication");

      whilePaused(followers, 1, () -> leader.client().get("/v1/kv/first?consistent"));
      assertThat(warnings(leader, "?consistent", 1).getFirst()).endsWith("=read_barrier");

      FaultyDisk.of(leader).delaySyncs(DELAY);
      assertThat(follower.client().put("/v1/kv/disk", "value").reply().status()).isEqualTo(200);
      String forwarded = warnings(follower, "url=/v1/kv/disk", 1).getFirst();
      String id = forwarded.replaceFirst(".*(request_id=\\w{32}).*", "$1");
      assertThat(forwarded).endsWith("slowest_phase=forwarding");
      assertThat(warnings(leader, id, 1).getFirst()).endsWith("slowest_phase=disk");

      FaultyDisk.of(leader).heal();

      awaitSlowAntiEntropy(cluster);
    }
  }

  /// Repeats the fault, because the writes of agents are logged only once a server has warmed up.
  private static void awaitSlowAntiEntropy(Cluster cluster) {
    var services = new AtomicInteger();
    Await.until(
        TimeLimits.HANG,
        () -> {
          Node leader = cluster.leader(); // the slow disk may have made the first one step down
          String service = "{\"Name\": \"web" + services.incrementAndGet() + "\"}";
          whilePaused(
              cluster.others(leader),
              1,
              () -> leader.client().put("/v1/agent/service/register", service));
          return warnings(leader, "method=catalog.change", 0).stream()
              .anyMatch(line -> line.endsWith("slowest_phase=replication"));
        },
        cluster::tails);
  }

  private static void whilePaused(List<Node> servers, int clients, Supplier<Answer> request) {
    servers.forEach(Node::pause);
    List<CompletableFuture<Answer>> answers =
        IntStream.range(0, clients)
            .mapToObj(_ -> CompletableFuture.supplyAsync(request, Thread::startVirtualThread))
            .toList();
    CompletableFuture.runAsync(
            () -> servers.forEach(Node::resume),
            CompletableFuture.delayedExecutor(DELAY.toMillis(), TimeUnit.MILLISECONDS))
        .join();
    answers.forEach(answer -> assertThat(answer.join().reply().status()).isEqualTo(200));
  }

  private static List<String> warnings(Node agent, String text, int atLeast) {
    Supplier<List<String>> found =
        () ->
            agent
                .log()
                .lines()
                .filter(line -> line.contains("[WARN]") && line.contains("slow request:"))
                .filter(line -> line.contains(text))
                .toList();
    Await.until(TimeLimits.HANG, () -> found.get().size() >= atLeast, agent::tail);
    return found.get();
  }
}
