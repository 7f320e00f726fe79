package org.consulkv.faults;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.kv.KvJson;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Presence requests, heartbeats and registrations of plain HTTP clients wait in a frozen agent,
/// and their clients give up. All TTLs are an hour, so no expiry can cause a right status.
@FaultTier
class LateHeartbeatsTest {
  private static final String REGISTRANT = "X-Consul-Registrant: 1\r\n";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  /// @param heartbeat ends with a query string
  private record Subject(String heartbeat, String health) {
    static Subject instance(Node agent, String name) {
      String service = "{\"Name\":\"" + name + "\",\"Check\":{\"TTL\":\"1h\"}}";
      succeed(agent, "/v1/agent/service/register?agentless", service);
      return new Subject(
          "/v1/agent/check/pass/service:" + name + "?agentless",
          "/v1/health/checks/" + name + "?details");
    }

    static Subject key(Node agent, String name) {
      succeed(agent, "/v1/kv/" + name + "?check-ttl=1h", "");
      return new Subject("/v1/kv-heartbeat/" + name + "?status=passing", "/v1/kv-health/" + name);
    }

    String presence() {
      return heartbeat + "&presence";
    }

    /// The current status comes first, and the history of the check follows.
    List<String> statuses(Node agent) {
      return KvJson.tree(agent.client().get(health).reply().body()).findValuesAsString("Status");
    }

    void await(Node agent, String status) {
      Await.until(
          TimeLimits.HANG,
          () -> statuses(agent).getFirst().equals(status),
          () -> health + " is " + status + ": " + statuses(agent));
    }
  }

  @Test
  void aLateRequestNeitherReplacesALivingOneNorRevivesADeadClient() throws IOException {
    try (Cluster cluster = Cluster.start(folder, 1, it -> it)) {
      Node server = cluster.leader();
      Node frozen = cluster.startClientAgent(it -> it);
      frozen.awaitRegistered();
      List<Subject> living = List.of(Subject.instance(frozen, "a"), Subject.key(frozen, "a"));
      List<Subject> dead = List.of(Subject.instance(frozen, "b"), Subject.key(frozen, "b"));
      List<Subject> all = Stream.concat(living.stream(), dead.stream()).toList();

      frozen.pause();
      List<Socket> open = new ArrayList<>();
      for (Subject subject : all) {
        send(frozen, subject.presence(), "").close();
        send(frozen, subject.heartbeat(), "").close();
        open.add(established(send(server, subject.presence(), "")));
      }
      for (Socket socket : open.subList(living.size(), all.size())) {
        socket.close();
      }
      dead.forEach(subject -> subject.await(server, "critical"));
      List<List<String>> before = all.stream().map(it -> it.statuses(server)).toList();

      resume(frozen);

      assertThat(all.stream().map(it -> it.statuses(server))).isEqualTo(before);
      for (Socket socket : open) {
        socket.close();
      }
      living.forEach(subject -> subject.await(server, "critical"));
    }
  }

  @Test
  void aLateHeartbeatOfOurClientsDoesNotUndoTheirReportOfAFailure() throws IOException {
    try (Cluster cluster = Cluster.start(folder, 1, it -> it)) {
      Node server = cluster.leader();
      Node frozen = cluster.startClientAgent(it -> it);
      frozen.awaitRegistered();
      String service = "{\"Name\":\"a\",\"Check\":{\"TTL\":\"1h\"}}";
      Subject instance = Subject.instance(frozen, "a");
      established(send(server, "/v1/agent/service/register?agentless", REGISTRANT, service))
          .close();

      frozen.pause();
      send(frozen, instance.heartbeat(), REGISTRANT).close();
      succeed(server, "/v1/agent/check/fail/service:a?agentless&note=exited", "");
      resume(frozen);

      assertThat(instance.statuses(server)).containsOnly("critical");
    }
  }

  /// A balancer may keep its connection to the agent after the client has given up.
  @Test
  void aLateRequestThatIsStillOpenNeitherReplacesANewerOneNorUndoesItsLoss() throws IOException {
    try (Cluster cluster = Cluster.start(folder, 1, it -> it)) {
      Node server = cluster.leader();
      Node frozen = cluster.startClientAgent(it -> it);
      frozen.awaitRegistered();
      List<Subject> moved = List.of(Subject.instance(frozen, "a"), Subject.key(frozen, "a"));
      Subject patient = Subject.instance(frozen, "b");

      frozen.pause();
      List<Socket> late = new ArrayList<>();
      for (Subject subject : moved) {
        late.add(send(frozen, subject.presence(), ""));
      }
      List<Socket> open = new ArrayList<>(List.of(send(frozen, patient.presence(), "")));
      timeOut(frozen);
      for (Subject subject : moved) {
        open.add(established(send(server, subject.presence(), "")));
      }
      succeed(server, patient.heartbeat(), "");
      resume(frozen);

      established(open.getFirst());
      for (Socket socket : late) {
        assertThat(statusLine(socket)).contains("500");
      }

      frozen.pause();
      for (Subject subject : moved) {
        late.add(send(frozen, subject.heartbeat(), ""));
      }
      timeOut(frozen);
      for (Socket socket : open) {
        socket.close();
      }
      moved.forEach(subject -> subject.await(server, "critical"));
      resume(frozen);

      patient.await(server, "critical");
      moved.forEach(it -> assertThat(it.statuses(server)).startsWith("critical"));
      for (Socket socket : late) {
        socket.close();
      }
    }
  }

  @Test
  void aLateChangeOfAnInstanceDoesNotUndoANewerOne() throws IOException {
    try (Cluster cluster = Cluster.start(folder, 1, it -> it)) {
      Node server = cluster.leader();
      Node frozen = cluster.startClientAgent(it -> it);
      frozen.awaitRegistered();
      Subject living = Subject.instance(frozen, "a");
      Subject failed = Subject.instance(frozen, "b");
      succeed(server, failed.heartbeat(), "");

      frozen.pause();
      send(frozen, "/v1/agent/service/register?agentless", "", "{\"Name\":\"gone\"}").close();
      send(frozen, "/v1/agent/service/deregister/a?agentless", "").close();
      try (Socket reset = send(frozen, "/v1/agent/service/deregister/a?agentless", "")) {
        reset.setSoLinger(true, 0);
      }
      send(frozen, "/v1/agent/service/maintenance/a?agentless&enable=true", "").close();
      send(frozen, "/v1/agent/check/fail/service:a?agentless", "").close();
      send(frozen, "/v1/agent/check/fail/service:b?agentless", "").close();
      timeOut(frozen);
      Subject.instance(server, "a");
      succeed(server, living.heartbeat(), "");
      List<String> before = living.statuses(server);
      resume(frozen);

      assertThat(living.statuses(server)).isEqualTo(before);
      assertThat(server.client().get("/v1/catalog/services").reply().body()).doesNotContain("gone");
      failed.await(server, "critical");
    }
  }

  /// Programs deregister as they exit, and do not await the response.
  @Test
  void aLateDeregistrationRemovesWhatWasNotRegisteredAgain() throws IOException {
    try (Cluster cluster = Cluster.start(folder, 1, it -> it)) {
      Node server = cluster.leader();
      Node frozen = cluster.startClientAgent(it -> it);
      frozen.awaitRegistered();
      List.of("exited", "reset", "unchecked", "restarted")
          .forEach(name -> Subject.instance(frozen, name));

      frozen.pause();
      send(frozen, "/v1/agent/service/deregister/exited?agentless", "").close();
      try (Socket reset = send(frozen, "/v1/agent/service/deregister/reset?agentless", "")) {
        reset.setSoLinger(true, 0);
      }
      send(frozen, "/v1/agent/check/deregister/service:unchecked?agentless", "").close();
      try (Socket open = send(frozen, "/v1/agent/service/deregister/restarted?agentless", "")) {
        timeOut(frozen);
        Subject.instance(server, "restarted");
        resume(frozen);
        assertThat(statusLine(open)).contains("200");
      }

      Supplier<List<String>> checked =
          () ->
              KvJson.tree(server.client().get("/v1/agent/checks?agentless").reply().body())
                  .findValuesAsString("CheckID")
                  .stream()
                  .sorted()
                  .toList();
      Await.until(
          TimeLimits.HANG,
          () -> checked.get().equals(List.of("_implicit:unchecked", "service:restarted")),
          () -> "only the restarted instance has a check of its own: " + checked.get());
      assertThat(server.client().get("/v1/catalog/services").reply().body())
          .contains("unchecked", "restarted")
          .doesNotContain("exited", "reset");
    }
  }

  /// Waits for a frozen agent as a client does before it gives up.
  private static void timeOut(Node agent) throws IOException {
    try (Socket socket = send(agent, "/v1/kv/progress", "")) {
      socket.setSoTimeout(1_000);
      assertThatThrownBy(() -> statusLine(socket)).isInstanceOf(SocketTimeoutException.class);
    }
  }

  /// Returns after many more calls to the leader than the waiting requests would make.
  private static void resume(Node agent) {
    agent.resume();
    for (int i = 0; i < 50; i++) {
      succeed(agent, "/v1/kv/progress", "" + i);
    }
  }

  private static void succeed(Node agent, String target, String body) {
    assertThat(agent.client().put(target, body).reply().status()).isEqualTo(200);
  }

  private static Socket send(Node agent, String target, String headers) throws IOException {
    return send(agent, target, headers, "");
  }

  private static Socket send(Node agent, String target, String headers, String body)
      throws IOException {
    URI address = URI.create("http://" + agent.httpAddress());
    var socket = new Socket(address.getHost(), address.getPort());
    socket.setSoTimeout((int) TimeLimits.HANG.toMillis());
    String request =
        "PUT %s HTTP/1.1\r\nHost: test\r\n%sContent-Length: %d\r\n\r\n%s"
            .formatted(target, headers, body.length(), body);
    socket.getOutputStream().write(request.getBytes(US_ASCII));
    return socket;
  }

  private static Socket established(Socket socket) throws IOException {
    assertThat(statusLine(socket)).contains("200");
    return socket;
  }

  private static String statusLine(Socket socket) throws IOException {
    return new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII)).readLine();
  }
}
