package org.consulkv.faults.bounds;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublisher;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consulkv.faults.Repeater;
import org.consulkv.faults.node.Host;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.Ports;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// One token sends every kind of costly request at once, through a server with a heap of 256 MB and
/// through a client agent. Another token uses both as an application would.
///
/// The test counts instead of measuring times. With one FIFO queue, a costly request of the modest
/// token would wait for the whole backlog of the noisy one. Then either that backlog completes
/// meanwhile, or the request exceeds the queue's maximum wait and is rejected. With fair queuing,
/// it succeeds, and only a few noisy requests complete meanwhile.
@Isolated
@FaultTier
class NoisyClientTest {
  private static final String RULES =
      """
      key_prefix "" { policy = "write" }
      node_prefix "" { policy = "write" }
      service_prefix "" { policy = "write" }
      session_prefix "" { policy = "write" }
      """;

  /// Twice the time after which the leader ends a session that is not renewed.
  private static final Duration LOAD_TIME = Duration.ofSeconds(40);

  /// The flood also lasts until the modest token has sent each kind of request this often.
  private static final int MIN_ROUNDS = 5;

  /// Noisy clients at each agent that repeat a long query, and that repeat a costly write.
  private static final int LIST_CLIENTS = 20;

  private static final int ENTRY_CLIENTS = 30;

  private static final int TREE_KEYS = 2_000;
  private static final BodyPublisher LARGE_VALUE = Traffic.body("x".repeat(400_000));
  private static final String LONG_QUERY = "kv/load/?recurse";

  private final List<Socket> stalled = new ArrayList<>();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @AfterEach
  void closeStalledUploads() throws IOException {
    for (Socket socket : stalled) {
      socket.close();
    }
  }

  @Test
  void anotherTokenKeepsItsSessionsAndDoesNotWaitForTheBacklog() throws IOException {
    try (var server = new LoadedServer(folder);
        Node agent = clientAgentOf(server.node())) {
      agent.start().awaitRegistered();
      String noisy = server.token(RULES);
      String modest = server.token(RULES);
      assertAcceptedWithoutLoad(server.node(), noisy);
      try (var noisyAtServer = new Traffic(server.node(), noisy);
          var noisyAtAgent = new Traffic(agent, noisy);
          var modestAtServer = new Traffic(server.node(), modest);
          var modestAtAgent = new Traffic(agent, modest)) {
        String first = holdLock(modestAtServer, "first");
        String second = holdLock(modestAtAgent, "second");
        stallSyncs(server.node(), noisy);
        stallSyncs(agent, noisy);
        flood(noisyAtServer, "a");
        flood(noisyAtAgent, "b");
        var lists = new Overtaking("list", List.of(noisyAtServer, noisyAtAgent));
        var entries = new Overtaking("entry", List.of(noisyAtServer, noisyAtAgent));
        repeatDuringLoad(
            List.of(
                () -> renew(modestAtServer, first),
                () -> renew(modestAtAgent, second),
                () -> behave(modestAtServer, first, lists, entries),
                () -> behave(modestAtAgent, second, lists, entries)));

        System.out.println(lists + "\n" + entries);
        System.out.println("noisy, server: " + noisyAtServer + "\nnoisy, agent: " + noisyAtAgent);
        System.out.println(
            "modest, server: " + modestAtServer + "\nmodest, agent: " + modestAtAgent);
        assertThat(server.node().log() + agent.log()).doesNotContain("OutOfMemoryError");
        assertThat(server.get("/v1/kv/modest/first").findPath("Session").asString())
            .isEqualTo(first);
        assertThat(server.get("/v1/kv/modest/second").findPath("Session").asString())
            .isEqualTo(second);
        List.of(modestAtServer, modestAtAgent).forEach(NoisyClientTest::assertServed);
        assertThat(lists.median()).as("%s", lists).isLessThan(LIST_CLIENTS);
        assertThat(entries.median()).as("%s", entries).isLessThan(ENTRY_CLIENTS);
        List.of(noisyAtServer, noisyAtAgent).forEach(NoisyClientTest::assertSlowedDown);
      }
    }
  }

  private Node clientAgentOf(Node server) {
    List<String> join = List.of("127.0.0.1:" + server.settings().ports().serfLan());
    return new Node(
        NodeSettings.client("agent", Host.LOOPBACK, folder, join)
            .on(Ports.free())
            .secured(true)
            .withJavaOptions("-Xmx256m"));
  }

  private static void assertServed(Traffic modest) {
    assertThat(modest.statuses())
        .allSatisfy((kind, statuses) -> assertThat(statuses).as(kind).containsExactly(200));
  }

  private static void assertSlowedDown(Traffic noisy) {
    assertThat(noisy.statuses().values().stream().flatMap(List::stream))
        .contains(200, 429)
        .doesNotContain(Traffic.NO_TIME_TO_RETRY, 403, 404);
  }

  /// Sends each kind of costly request alone.
  private static void assertAcceptedWithoutLoad(Node server, String token) {
    try (var alone = new Traffic(server, token)) {
      syncAndDelete(alone, "noisy/alone/");
      lockManyKeys(alone, "noisy/alone/");
      registerManyChecks(alone, "alone");
      alone.get("list", LONG_QUERY);
      assertThat(alone.statuses().values()).containsOnly(List.of(200));
    }
  }

  /// Uses about 190 connections; by default, an address may have 200.
  private static void flood(Traffic noisy, String name) {
    String prefix = "noisy/" + name;
    BodyPublisher transaction =
        Traffic.body(json(128, i -> operation("set", prefix + "/txn/" + i, "")));
    noisy.repeat(8, i -> syncAndDelete(noisy, prefix + "/tree" + i + "/"));
    noisy.repeat(
        30, _ -> noisy.send("rollback", "PUT", "kv-rollback/" + prefix + "/?recurse&at=1s", ""));
    noisy.repeat(2, i -> lockManyKeys(noisy, "locks/" + name + i + "/"));
    noisy.repeat(2, i -> registerManyChecks(noisy, "noisy-" + name + i));
    noisy.repeat(30, _ -> noisy.send("transaction", "PUT", "txn", transaction));
    noisy.repeat(30, _ -> noisy.send("large value", "PUT", "kv/load/1?cas=1", LARGE_VALUE));
    noisy.repeat(
        ENTRY_CLIENTS,
        i ->
            noisy.send(
                "entry", "PUT", "config", "{'Kind':'service-resolver','Name':'r" + i + "'}"));
    noisy.repeat(LIST_CLIENTS, _ -> noisy.get("list", LONG_QUERY));
    noisy.repeat(10, _ -> noisy.get("blocking list", "kv/?keys&index=1"));
    noisy.repeat(
        20,
        i ->
            noisy.get(
                "filter",
                "health/service/web?filter=Node.Node+matches+%22(.*a)%7B9%7D" + i + "%22"));
  }

  private static void syncAndDelete(Traffic noisy, String prefix) {
    String keys = json(TREE_KEYS, i -> "{'Key':'" + prefix + i + "'}");
    noisy.send("sync", "PUT", "kv-sync/" + prefix, "{'Set':" + keys + "}");
    noisy.send("delete tree", "DELETE", "kv/" + prefix + "?recurse", "");
  }

  private static void lockManyKeys(Traffic noisy, String prefix) {
    String session = createSession(noisy, "{'Behavior':'delete','LockDelay':'0s'}");
    for (int part = 0; part < 10 && !session.isEmpty(); part++) {
      String keys = prefix + part + "/";
      noisy.send("locks", "PUT", "txn", json(128, i -> operation("lock", keys + i, session)));
    }
    if (!session.isEmpty()) {
      noisy.send("end of session", "PUT", "session/destroy/" + session, "");
    }
  }

  private static void registerManyChecks(Traffic noisy, String node) {
    String checks = json(1024, i -> "{'CheckID':'c" + i + "','Name':'c','Status':'passing'}");
    String name = "'Node':'" + node + "'";
    noisy.send(
        "register",
        "PUT",
        "catalog/register",
        "{" + name + ",'Address':'10.0.0.1','Checks':" + checks + "}");
    noisy.send("deregister", "PUT", "catalog/deregister", "{" + name + "}");
  }

  /// Starts as many uploads as leave the token one place on a client agent, and never ends them.
  private void stallSyncs(Node agent, String token) throws IOException {
    String start =
        "PUT /v1/kv-sync/stalled/ HTTP/1.1\r\nHost: localhost\r\nX-Consul-Token: %s\r\nContent-Length: 9\r\n\r\n{"
            .formatted(token);
    for (int i = 0; i < 7; i++) {
      stalled.add(new Socket(InetAddress.getLoopbackAddress(), agent.settings().ports().http()));
      stalled.getLast().getOutputStream().write(start.getBytes(UTF_8));
    }
  }

  private static String holdLock(Traffic modest, String name) {
    String session = createSession(modest, "{'TTL':'10s'}");
    assertThat(modest.send("lock", "PUT", "kv/modest/" + name + "?acquire=" + session, ""))
        .startsWith("true");
    return session;
  }

  private static void renew(Traffic modest, String session) {
    modest.send("renew", "PUT", "session/renew/" + session, "");
  }

  private static void behave(Traffic modest, String session, Overtaking lists, Overtaking entries) {
    String prefix = "modest/" + session + "/";
    modest.send("put", "PUT", "kv/" + prefix + "a", "value");
    modest.get("get", "kv/" + prefix + "a");
    modest.get("health", "health/service/service-9999");
    lists.count(() -> modest.get("long query", "kv/load/?recurse&count"));
    modest.send("sync", "PUT", "kv-sync/" + prefix, "{'Set':[{'Key':'" + prefix + "b'}]}");
    entries.count(() ->
        modest.send(
            "costly write", "PUT", "config", "{'Kind':'service-resolver','Name':'modest'}"));
    modest.send("delete tree", "DELETE", "kv/" + prefix + "?recurse", "");
  }

  /// Repeats each client until the load time has passed and all have had enough rounds.
  private static void repeatDuringLoad(List<Runnable> clients) {
    long startNanos = System.nanoTime();
    List<AtomicInteger> rounds = new ArrayList<>();
    try (var threads = new Repeater()) {
      for (Runnable client : clients) {
        var count = new AtomicInteger();
        rounds.add(count);
        threads.repeat(
            Duration.ofMillis(100),
            () -> {
              client.run();
              count.incrementAndGet();
            });
      }
      for (int round = 1; round <= MIN_ROUNDS; round++) {
        int required = round;
        Await.until(
            TimeLimits.HANG,
            () -> rounds.stream().allMatch(count -> count.get() >= required),
            () -> "the modest clients complete round " + required + ": " + rounds);
      }
      Await.until(() -> System.nanoTime() - startNanos >= LOAD_TIME.toNanos());
    }
  }

  /// Counts the noisy requests of one kind that succeed during each modest request. A single count
  /// can be high because the test's own thread was not scheduled, so the test uses the median.
  ///
  /// Threading: thread-safe.
  private static final class Overtaking {
    private final String kind;
    private final List<Traffic> noisy;
    private final Queue<Integer> counts = new ConcurrentLinkedQueue<>();

    Overtaking(String kind, List<Traffic> noisy) {
      this.kind = kind;
      this.noisy = noisy;
    }

    void count(Runnable modestRequest) {
      int before = successes();
      modestRequest.run();
      counts.add(successes() - before);
    }

    private int successes() {
      return noisy.stream().mapToInt(traffic -> traffic.successes(kind)).sum();
    }

    int median() {
      List<Integer> sorted = counts.stream().sorted().toList();
      return sorted.get(sorted.size() / 2);
    }

    @Override
    public String toString() {
      return "noisy requests of the kind '" + kind + "' during each modest one: " + counts;
    }
  }

  /// Returns an empty ID if the request is refused.
  private static String createSession(Traffic traffic, String body) {
    String created = traffic.send("session", "PUT", "session/create", body);
    return created.isEmpty() ? "" : LoadedServer.parse(created).get("ID").asString();
  }

  private static String operation(String verb, String key, String session) {
    return "{'KV':{'Verb':'" + verb + "','Key':'" + key + "','Session':'" + session + "'}}";
  }

  private static String json(int count, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(",", "[", "]"));
  }
}
