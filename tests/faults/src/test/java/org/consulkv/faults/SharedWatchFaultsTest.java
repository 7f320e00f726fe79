package org.consulkv.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.faults.node.Retry.succeed;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.kv.KvJson;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.consulkv.testkit.tier.LongFaultsOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Three secure servers share the watch that `consul alert setup` has written, and post to a real
/// receiver while they are killed, frozen and restarted.
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@FaultTier
@LongFaultsOnly
class SharedWatchFaultsTest {
  private static final String SECRET = "s3cr3t";
  private static final int FAILURES_PER_PHASE = 40;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private final List<JsonNode> received = new CopyOnWriteArrayList<>();
  private final AtomicInteger heartbeats = new AtomicInteger();
  private volatile boolean isAway;
  private int failures;

  @Test
  void deliversEachRecordedFailure() throws IOException {
    Path config = Files.createDirectory(folder.resolve("config"));
    try (Cluster cluster = Cluster.start(folder, 3, it -> it.secured(true))) {
      HttpServer receiver = listen(cluster.network().testHostAddress());
      try {
        String url =
            "http://%s:%d/"
                .formatted(cluster.network().testHostAddress(), receiver.getAddress().getPort());
        Node first = cluster.nodes().getFirst();
        run(
            first,
            "alert",
            "setup",
            "-url=" + url + "hooks/" + SECRET,
            "-heartbeat-url=" + url + "ping/" + SECRET,
            "-text",
            config + "/alerts.hcl");
        for (Node server : cluster.nodes()) {
          server.terminate();
          start(server, config);
        }
        assertThat(run(first, "alert", "test")).contains("The test alert was delivered by ");
        await("a heartbeat", () -> heartbeats.get() > 0);

        withoutFaults(first);
        whileSendersFail(cluster, config);
        whileTheReceiverIsAway(cluster);
        assertThat(kinds()).doesNotContain("gap");
        withoutALeader(cluster);
        assertThat(cluster.nodes()).noneMatch(server -> server.log().contains(SECRET));
      } finally {
        receiver.stop(0);
      }
    }
  }

  private void withoutFaults(Node server) {
    fail(server);
    awaitAll(server);
    assertThat(received)
        .filteredOn(row -> row.path("Node").asString().equals("alerting"))
        .hasSize(failures);
  }

  private void whileSendersFail(Cluster cluster, Path config) {
    Node killed = sender(cluster);
    killed.kill();
    fail(cluster.others(killed).getFirst());
    awaitAll(cluster.others(killed).getFirst());
    start(killed, config);

    Node frozen = sender(cluster);
    frozen.pause();
    fail(cluster.others(frozen).getFirst());
    awaitAll(cluster.others(frozen).getFirst());
    frozen.resume();

    Node restarted = sender(cluster);
    restarted.terminate();
    fail(cluster.others(restarted).getFirst());
    start(restarted, config);
    awaitAll(restarted);
  }

  private void whileTheReceiverIsAway(Cluster cluster) {
    Node server = cluster.nodes().getFirst();
    isAway = true;
    fail(server);
    await("a lag of a minute", () -> watch(server).path("LagMillis").asLong() > 60_000);
    assertThat(run(server, "doctor"))
        .contains("[alerts-not-delivered]", "Shared watch alerts: ", " s behind")
        .doesNotContain(SECRET);
    assertThat(server.client().get("/v1/agent/metrics").reply().body())
        .contains("consul.watch.lag")
        .doesNotContain(SECRET);
    isAway = false;
    awaitAll(server);
  }

  private void withoutALeader(Cluster cluster) {
    Node survivor = cluster.leader();
    received.clear();
    cluster.others(survivor).forEach(Node::kill);
    await("the notice", () -> kinds().contains("no-leader"));
  }

  private HttpServer listen(String address) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress(address, 0), 0);
    server.createContext(
        "/hooks/" + SECRET,
        exchange -> {
          try (exchange) {
            JsonNode body =
                KvJson.tree(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            if (!isAway && !body.path("text").asString().isEmpty()) {
              body.path("rows").forEach(received::add);
              exchange.sendResponseHeaders(200, -1);
            }
          }
        });
    server.createContext(
        "/ping/" + SECRET,
        exchange -> {
          try (exchange) {
            heartbeats.incrementAndGet();
            exchange.sendResponseHeaders(200, -1);
          }
        });
    server.start();
    return server;
  }

  private static void start(Node server, Path config) {
    server.launchWith("-config-dir=" + config);
    server.awaitServing();
    await(
        "its return",
        () ->
            server.client().get("/v1/agent/ready") instanceof Answer.Reply it
                && it.status() == 200);
  }

  private void fail(Node server) {
    for (int i = 0; i < FAILURES_PER_PHASE; i++) {
      String body =
          """
          {"Node":"alerting","Address":"10.1.0.9","Check":{"Name":"c%d","Status":"critical","Output":"down"}}
          """
              .formatted(failures++);
      succeed("fail a check", () -> server.client().put("/v1/catalog/register", body));
    }
  }

  private void awaitAll(Node server) {
    List<String> recorded =
        KvJson.tree(
                succeed(
                    "read the log",
                    () -> server.client().get("/v1/activity?node=alerting&filter=Failure==true")))
            .findValuesAsString("ID");
    assertThat(recorded).hasSize(failures);
    await("all failures", () -> ids().containsAll(recorded));
    assertThat(ids().stream().distinct().filter(recorded::contains))
        .containsExactlyElementsOf(recorded);
  }

  private List<String> ids() {
    return received.stream().map(row -> row.path("ID").asString()).toList();
  }

  private List<String> kinds() {
    return received.stream().map(row -> row.path("Kind").asString()).toList();
  }

  private static JsonNode watch(Node server) {
    return KvJson.tree(succeed("read the vitals", () -> server.client().get("/v1/agent/vitals")))
        .at("/Watches/0/Delivery");
  }

  private static Node sender(Cluster cluster) {
    Supplier<Optional<Node>> sender =
        () ->
            cluster.nodes().stream()
                .filter(it -> watch(it).path("Sender").asString().equals(it.settings().name()))
                .findFirst();
    await("a sender", () -> sender.get().isPresent());
    return sender.get().orElseThrow();
  }

  private static String run(Node agent, String... arguments) {
    try {
      return new String(agent.command(arguments).start().getInputStream().readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void await(String goal, BooleanSupplier condition) {
    Await.until(Duration.ofMinutes(3), condition, () -> goal);
  }
}
