package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// The server that probes for "the servers" is cut off, and then its successor is killed.
@FaultTier
class ServerProbesFaultsTest {
  private static final String PASSING = "/v1/kv/pool/?recurse&passing";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  /// The addresses of the servers whose probes fail.
  private final Set<String> refused = ConcurrentHashMap.newKeySet();

  private final Map<String, Integer> probes = new ConcurrentHashMap<>();
  private final AtomicBoolean watching = new AtomicBoolean(true);

  @Test
  void aWatcherNeverLosesAHealthyBackend() throws IOException {
    HttpServer backend = HttpServer.create(new InetSocketAddress(0), 0);
    backend.createContext("/", this::answer);
    backend.start();
    try (Cluster cluster = Cluster.start(folder, 3, settings -> settings.secured(false))) {
      Node first = cluster.leader();
      String address = cluster.network().testHostAddress() + ":" + backend.getAddress().getPort();
      bind(first, "pool/a", "ready", address);
      bind(first, "redirected", "redirect", address);
      Await.until(TimeLimits.HANG, () -> body(first, PASSING).contains("pool/a"), cluster::tails);
      Await.until(
          TimeLimits.HANG,
          () -> body(first, "/v1/kv-health/redirected").contains("do not probe loopback"),
          cluster::tails);
      List<CompletableFuture<Set<Integer>>> watchers =
          cluster.nodes().stream()
              .map(node ->
                  CompletableFuture.supplyAsync(() -> watch(node), Thread::startVirtualThread))
              .toList();

      cluster
          .network()
          .split(cluster.machines(List.of(first)), cluster.machines(cluster.others(first)));
      refused.add(address(first));
      awaitProbesOf(cluster.others(first));
      refused.clear();
      cluster.network().heal();
      WriteAvailability.untilAllTakeWrites(cluster.nodes());

      Node second = cluster.leader();
      second.kill();
      awaitProbesOf(cluster.others(second));
      Node survivor = cluster.others(second).getFirst();
      Await.until(
          TimeLimits.HANG,
          () -> !body(survivor, "/v1/health/node/" + second.settings().name()).contains("passing"),
          cluster::tails);

      watching.set(false);
      watchers.forEach(watcher -> assertThat(watcher.join()).contains(200).doesNotContain(404));
      assertThat(body(survivor, "/v1/kv-health/pool/a")).doesNotContain("503 ");
      cluster.nodes().forEach(node -> refused.add(address(node)));
      Await.until(
          TimeLimits.HANG,
          () -> body(survivor, "/v1/kv-health/pool/a").contains("503 "),
          cluster::tails);
    } finally {
      watching.set(false);
      backend.stop(0);
    }
  }

  private static void bind(Node node, String key, String path, String address) {
    String check = "?probe-from=servers&interval=1s&timeout=30s&http=http://%7Bvalue%7D/" + path;
    Await.until(
        TimeLimits.HANG,
        () ->
            node.client().put("/v1/kv/" + key + check, address) instanceof Answer.Reply reply
                && reply.status() == 200,
        node::tail);
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String prober = exchange.getRemoteAddress().getAddress().getHostAddress();
      if (exchange.getRequestURI().getPath().equals("/redirect")) {
        exchange.getResponseHeaders().add("Location", "http://127.0.0.1:8500/");
        exchange.sendResponseHeaders(302, -1);
      } else {
        probes.merge(prober, 1, Integer::sum);
        exchange.sendResponseHeaders(refused.contains(prober) ? 503 : 200, -1);
      }
    }
  }

  private void awaitProbesOf(List<Node> servers) {
    probes.clear();
    Await.until(
        TimeLimits.HANG,
        () -> servers.stream().anyMatch(node -> probes.getOrDefault(address(node), 0) >= 3),
        () -> "another server probes: " + probes);
  }

  /// Returns the statuses of all answers.
  private Set<Integer> watch(Node node) {
    Set<Integer> statuses = new HashSet<>();
    long index = 0;
    while (watching.get() && node.isRunning()) {
      if (node.client().get(PASSING + "&wait=1s&index=" + index) instanceof Answer.Reply reply) {
        statuses.add(reply.status());
        index = reply.status() == 200 ? reply.index() : index;
      }
    }
    return statuses;
  }

  private static String address(Node node) {
    return node.settings().host().address();
  }

  private static String body(Node node, String path) {
    return node.client().get(path, TimeLimits.HANG).reply().body();
  }
}
