package org.consulkv.faults.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.faults.node.Retry.succeed;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.kv.KvJson;
import org.consulkv.faults.node.Credentials;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.PresenceRequest;
import org.consulkv.faults.node.Retry;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Faults of servers never make a living agentless instance critical, not even for a moment, and
/// release no lock of the virtual node. The discovery checker would tolerate a short failure.
///
/// All requests go through a [Balancer], with a token that has the least permissions.
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@FaultTier
class AgentlessFaultsTest {
  private static final String TTL = "15s";
  private static final String RULES =
      """
      service_prefix "app-" { policy = "write" } key_prefix "app-" { policy = "write" }
      node "_agentless" { policy = "write" } session "_agentless" { policy = "write" }
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private final List<AutoCloseable> resources = new ArrayList<>();

  /// The addresses of the servers whose probes fail.
  private final Set<String> refused = ConcurrentHashMap.newKeySet();

  /// For each check that must stay passing, how often it was critical before the faults.
  private final Map<Checked, Integer> healthy = new HashMap<>();

  /// The session that holds each lock.
  private final Map<String, String> locks = new HashMap<>();

  private Cluster cluster;
  private Balancer balancer;
  private String token;

  /// An instance or a key, by the paths of its heartbeat and of its health.
  private record Checked(String heartbeat, String health) {}

  @BeforeEach
  void startCluster() {
    cluster =
        Cluster.start(
            folder, 3, it -> it.withAccessControl().with("agentless", "{ enabled = true }"));
    resources.add(cluster);
    balancer = new Balancer(cluster.nodes(), 1);
    Retry.createPolicy(cluster::leader, "app", RULES);
    String created = put(Credentials.TOKEN, "/v1/acl/token", "{\"Policies\":[{\"Name\":\"app\"}]}");
    token = KvJson.tree(created).path("SecretID").asString();
  }

  @AfterEach
  void stopAll() throws Exception {
    for (AutoCloseable resource : resources.reversed()) {
      resource.close();
    }
  }

  @Test
  void faultsOfServersFailNoInstanceAndReleaseNoLock() throws IOException {
    Checked beating = instance("app-beating", ttl(TTL));
    backend(beating.heartbeat()).sendHeartbeats();
    Checked present = instance("app-present", ttl("1h"));
    Backend presence = backend(present.heartbeat());
    presence.holdPresence();
    Checked probed = instance("app-probed", startProbeTarget());
    expectHealthy(List.of(beating, present, probed));
    String renewed = lock("app-renewed", "{\"TTL\":\"" + TTL + "\"}");
    backend("/v1/session/renew/" + renewed).sendHeartbeats();
    lock("app-checked", "{\"ServiceChecks\":[{\"ID\":\"service:app-beating\"}]}");

    for (Node server : cluster.nodes()) {
      balancer.setReady(cluster.others(server));
      server.terminate();
      server.start();
      rejoin();
    }
    assertUnharmed("a rolling restart");

    Node isolated = cluster.leader();
    isolate(isolated);
    refused.add(address(isolated));
    awaitExpiryOfOneTtl();
    refused.clear();
    rejoin();
    assertUnharmed("a partition of the leader");

    // When it resumes, it still considers itself the leader, and all its timers are due.
    Node suspended = cluster.leader();
    balancer.setReady(cluster.others(suspended));
    suspended.pause();
    awaitExpiryOfOneTtl();
    suspended.resume();
    rejoin();
    assertUnharmed("a suspension of the leader");

    Node killed = cluster.leader();
    killed.kill();
    balancer.setReady(cluster.others(killed));
    awaitExpiryOfOneTtl();
    assertUnharmed("a kill of the leader");

    // The new leader probes, and accepts the loss of a presence that began before it.
    cluster.nodes().forEach(server -> refused.add(address(server)));
    presence.awaitPresence();
    presence.close();
    awaitStatus(List.of(probed, present), "critical");
    refused.clear();
    awaitStatus(List.of(probed), "passing");
  }

  /// The TTLs are an hour and there are no other heartbeats, so nothing corrects a wrong status.
  @Test
  void ignoresALossOfPresenceThatArrivesAfterTheReconnection() throws IOException {
    reconnectDuringPartition("app-follower", cluster.others(cluster.leader()).getFirst(), false);
    reconnectDuringPartition("app-leader", cluster.leader(), false);
    reconnectDuringPartition("app-election", cluster.others(cluster.leader()).getFirst(), true);

    // A client replaces its request without a gap, and the leader changes in between.
    List<Node> followers = cluster.others(cluster.leader());
    List<Checked> moved = instanceAndKey("app-moved");
    List<PresenceRequest> former = open(followers.getFirst(), moved);
    List<PresenceRequest> latest = open(followers.getLast(), moved);
    expectHealthy(moved);
    transferLeadership(followers.getLast());
    former.forEach(PresenceRequest::close);

    awaitExpiryOfOneTtl(); // agents repeat a report every few seconds
    assertUnharmed("late losses of presence");
    latest.forEach(PresenceRequest::close);
    awaitStatus(moved, "critical");
  }

  /// Closes presence requests at a server that cannot report it, and opens some of them elsewhere.
  /// The others show that the server does report its losses once the partition has healed.
  ///
  /// @param withElection whether the losses reach a leader that has not seen the reconnection
  private void reconnectDuringPartition(String name, Node server, boolean withElection)
      throws IOException {
    List<Checked> living = instanceAndKey(name);
    List<Checked> dead = instanceAndKey(name + "-dead");
    var requests = new ArrayList<>(open(server, living));
    requests.addAll(open(server, dead));
    expectHealthy(living);
    awaitStatus(dead, "passing");

    isolate(server);
    requests.forEach(PresenceRequest::close);
    WriteAvailability.untilAllTakeWrites(cluster.others(server));
    open(cluster.others(server).getFirst(), living);
    if (withElection) {
      transferLeadership(cluster.others(server, cluster.leader()).getFirst());
    }
    rejoin();

    awaitStatus(dead, "critical");
    assertUnharmed("the reconnection of " + name);
  }

  private void isolate(Node server) {
    balancer.setReady(cluster.others(server));
    cluster
        .network()
        .split(cluster.machines(List.of(server)), cluster.machines(cluster.others(server)));
  }

  private void rejoin() {
    cluster.network().heal();
    WriteAvailability.untilAllTakeWrites(cluster.nodes());
    balancer.setReady(cluster.nodes());
  }

  private void transferLeadership(Node to) {
    String id =
        KvJson.tree(to.client().get("/v1/agent/self").reply().body())
            .at("/Config/NodeID")
            .asString();
    Await.until(
        TimeLimits.HANG,
        () -> {
          cluster.leader().client().post("/v1/operator/raft/transfer-leader?id=" + id, "");
          return cluster.leader().equals(to);
        },
        () -> Deployment.name(to) + " is the leader" + cluster.tails());
  }

  /// Lets more than a TTL pass on the present leader, and shows that its timers run.
  private void awaitExpiryOfOneTtl() {
    Checked silent = instance("app-silent", ttl(TTL));
    put(token, silent.heartbeat(), "");
    awaitStatus(List.of(silent), "critical");
  }

  private static String ttl(String duration) {
    return "{\"TTL\":\"" + duration + "\"}";
  }

  private Checked instance(String name, String check) {
    put(
        token,
        "/v1/agent/service/register",
        "{\"Name\":\"%s\",\"Check\":%s}".formatted(name, check));
    return new Checked(
        "/v1/agent/check/pass/service:" + name, "/v1/health/checks/" + name + "?details");
  }

  private List<Checked> instanceAndKey(String name) {
    put(Credentials.TOKEN, "/v1/kv/" + name + "?check-ttl=1h", "");
    return List.of(
        instance(name, ttl("1h")),
        new Checked("/v1/kv-heartbeat/" + name, "/v1/kv-health/" + name));
  }

  private Backend backend(String heartbeatPath) {
    var backend = new Backend(balancer::next, heartbeatPath, () -> token);
    resources.add(backend);
    return backend;
  }

  private List<PresenceRequest> open(Node server, List<Checked> all) throws IOException {
    List<PresenceRequest> requests = new ArrayList<>();
    for (Checked checked : all) {
      var request = new PresenceRequest();
      resources.add(request);
      request.open(server, checked.heartbeat() + "?presence", token);
      requests.add(request);
    }
    return requests;
  }

  /// Returns the definition of its check.
  private String startProbeTarget() throws IOException {
    String address = cluster.network().testHostAddress();
    HttpServer target = HttpServer.create(new InetSocketAddress(address, 0), 0);
    target.createContext("/", this::answerProbe);
    target.start();
    resources.add(() -> target.stop(0));
    return "{\"HTTP\":\"http://%s:%d/\",\"Interval\":\"1s\",\"Timeout\":\"10s\"}"
        .formatted(address, target.getAddress().getPort());
  }

  private void answerProbe(HttpExchange exchange) throws IOException {
    try (exchange) {
      String prober = exchange.getRemoteAddress().getAddress().getHostAddress();
      exchange.sendResponseHeaders(refused.contains(prober) ? 503 : 200, -1);
    }
  }

  /// Acquires a key with a new session, and returns the session's ID.
  private String lock(String key, String definition) {
    String session =
        KvJson.tree(put(token, "/v1/session/create", definition)).path("ID").asString();
    assertThat(get("/v1/session/info/" + session).findValuesAsString("Node"))
        .containsExactly(Deployment.VIRTUAL_NODE);
    assertThat(put(token, "/v1/kv/" + key + "?acquire=" + session, "")).contains("true");
    locks.put(key, session);
    return session;
  }

  private void expectHealthy(List<Checked> all) {
    awaitStatus(all, "passing");
    all.forEach(checked -> healthy.put(checked, timesCritical(get(checked.health()))));
  }

  private void assertUnharmed(String fault) {
    healthy.forEach((checked, before) -> {
      JsonNode health = get(checked.health());
      assertThat(timesCritical(health))
          .as("failures after %s: %s", fault, health)
          .isEqualTo(before);
    });
    locks.forEach((key, session) ->
        assertThat(get("/v1/kv/" + key).findValuesAsString("Session"))
            .as("the holder of %s after %s", key, fault)
            .containsExactly(session));
  }

  /// Counts the present status, and those in the history of the check.
  private static int timesCritical(JsonNode health) {
    assertThat(health.findValues("Changes")).as("the history in %s", health).isNotEmpty();
    return (int) health.findValuesAsString("Status").stream().filter("critical"::equals).count();
  }

  private void awaitStatus(List<Checked> all, String status) {
    for (Checked checked : all) {
      Await.until(
          TimeLimits.HANG,
          () -> {
            LockSupport.parkNanos(Deployment.RETRY_DELAY.toNanos());
            return get(checked.health()).findPath("Status").asString().equals(status);
          },
          () ->
              checked.health() + " is " + status + ": " + get(checked.health()) + cluster.tails());
    }
  }

  private String put(String secret, String path, String body) {
    return succeed("PUT " + path, () -> balancer.next().put(secret, path, body));
  }

  private JsonNode get(String path) {
    return KvJson.tree(succeed("GET " + path, () -> balancer.next().agent().client().get(path)));
  }

  private static String address(Node server) {
    return server.settings().host().address();
  }
}
