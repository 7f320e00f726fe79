package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.consulkv.base.check.PresenceOutput;
import org.consulkv.http.listener.RawHttp2Client;
import org.consulkv.protocol.http.Response;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Presence requests to a client agent, for the checks of services and of keys. Outputs are
/// discarded, which must not hide why a check is critical.
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
@SuppressWarnings("NullAway.Init") // set before all tests
class PresenceTest {
  private static final String ROOT = "root";
  private static final ObjectMapper JSON = new ObjectMapper();

  private TestAgent server;
  private TestAgent client;

  enum Kind {
    SERVICE,
    KEY
  }

  @BeforeAll
  void start() throws IOException {
    server = new TestAgent(acl("initial_management = \"root\" agent = \"root\""));
    client = clientAgent("client", "");
  }

  private static String acl(String tokens) {
    return "acl { enabled = true default_policy = \"deny\" tokens { " + tokens + " } }\n";
  }

  private TestAgent clientAgent(String name, String more) throws IOException {
    var agent =
        new TestAgent(
            acl("agent = \"root\"")
                + """
                node_name = "%s" server = false retry_join = ["127.0.0.1:%d"] %s
                discard_check_output = true
                checks = [{ id = "configured", name = "configured", ttl = "1h" }]
                """
                    .formatted(name, server.lanPort, more));
    Await.until(() -> agent.get("/v1/health/node/" + name + "?token=root").contains("serfHealth"));
    return agent;
  }

  @AfterAll
  void stop() throws IOException {
    client.close();
    server.close();
  }

  /// A service or a key with a TTL check.
  private final class Subject {
    final String name = "s" + UUID.randomUUID();
    final Kind kind;
    final TestAgent agent;

    Subject(Kind kind, TestAgent agent, String ttl) {
      this.kind = kind;
      this.agent = agent;
      register(ttl);
    }

    void remove() {
      if (kind == Kind.KEY) {
        assertThat(agent.answer("DELETE", "/v1/kv/" + name + "?token=root", "")).startsWith("200");
      } else {
        put(agent, "agent/service/deregister/" + name + "?", "");
      }
    }

    void register(String ttl) {
      if (kind == Kind.KEY) {
        put(agent, "kv/" + name + "?check-ttl=" + ttl + "&delete-after=1s&", "value");
      } else {
        put(
            agent,
            "agent/service/register?",
            "{'Name':'%s','Check':{'CheckID':'%1$s','TTL':'%s'}}".formatted(name, ttl));
      }
    }

    Subject(Kind kind) {
      this(kind, client, "1h");
    }

    String heartbeat() {
      return (kind == Kind.KEY ? "kv-heartbeat/" : "agent/check/pass/") + name + "?";
    }

    Response open(String token, String parameters) {
      return agent
          .client()
          .withToken(token)
          .put("/v1/" + heartbeat() + "presence" + parameters)
          .send();
    }

    Response open() {
      Response response = open(ROOT, "");
      assertThat(response.status()).isEqualTo(200);
      assertThat(line(response.body())).isEqualTo("{\"Type\":\"heartbeat\"}");
      return response;
    }

    JsonNode check() {
      return kind == Kind.KEY
          ? get("kv-health/" + name + "?").at("/0/Checks/0")
          : get("health/checks/" + name + "?details&").path(0);
    }

    String status() {
      return check().path("Status").asString();
    }

    int changes() {
      return check().path("Changes").size();
    }

    void awaitLoss() {
      Await.until(() -> status().equals("critical"));
      assertThat(check().path("Output").asString()).isEqualTo(PresenceOutput.LOST);
    }
  }

  private static String put(TestAgent agent, String target, String body) {
    String answer = agent.put("/v1/" + target + "token=root", body.replace('\'', '"'));
    assertThat(answer).startsWith("200");
    return answer.substring("200 ".length());
  }

  private JsonNode get(String target) {
    return json(server.get("/v1/" + target + "token=root").substring("200 ".length()));
  }

  private static JsonNode json(String text) {
    return JSON.readTree(text);
  }

  private static String line(InputStream in) {
    var line = new StringBuilder();
    try {
      for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
        line.append((char) next);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return line.toString();
  }

  @ParameterizedTest
  @EnumSource
  void isPassingUntilTheClientCloses(Kind kind) {
    for (TestAgent agent : new TestAgent[] {client, server}) {
      var subject = new Subject(kind, agent, "1h");
      try (Response _ = subject.open()) {
        assertThat(subject.status()).isEqualTo("passing");
      }
      subject.awaitLoss();

      put(agent, subject.heartbeat(), "");
      assertThat(subject.status()).isEqualTo("passing");
    }
  }

  @ParameterizedTest
  @EnumSource
  void noticesAConnectionThatIsReset(Kind kind) throws IOException {
    var subject = new Subject(kind);
    try (var socket = new Socket("localhost", client.port)) {
      String head = "PUT /v1/" + subject.heartbeat() + "presence&token=root HTTP/1.1\r\n";
      socket.getOutputStream().write((head + "Host: a\r\n\r\n").getBytes(StandardCharsets.UTF_8));
      assertThat(line(socket.getInputStream())).contains("200");
      socket.setSoLinger(true, 0);
    }
    subject.awaitLoss();
  }

  @ParameterizedTest
  @EnumSource
  void noticesTheEndOfAnHttp2StreamAndOfItsConnection(Kind kind) throws Exception {
    var reset = new Subject(kind);
    var closed = new Subject(kind);
    try (var http = new RawHttp2Client(client.http.addresses().getFirst(), 65_535)) {
      var stream = http.request("PUT", "/v1/" + reset.heartbeat() + "presence&token=root", true);
      var other = http.request("PUT", "/v1/" + closed.heartbeat() + "presence&token=root", true);
      http.readUntil(() -> !stream.text().isEmpty() && !other.text().isEmpty());

      stream.reset();
      reset.awaitLoss();
      assertThat(closed.status()).isEqualTo("passing");
    }
    closed.awaitLoss();
  }

  @ParameterizedTest
  @EnumSource
  void onlyTheLastRequestOfACheckCounts(Kind kind) {
    var subject = new Subject(kind);
    Response older = subject.open();
    int changes = subject.changes();
    for (int i = 0; i < 3; i++) {
      Response newer = subject.open();
      older.close();
      older = newer;
    }
    older.close();

    subject.awaitLoss();
    assertThat(subject.changes()).isEqualTo(changes + 1);
  }

  @ParameterizedTest
  @EnumSource
  void aRequestThatIsRefusedChangesNothing(Kind kind) {
    var subject = new Subject(kind);
    put(client, subject.heartbeat(), "");
    int changes = subject.changes();

    assertThat(subject.open("", "").unexpected().text()).contains("403");
    assertThat(subject.open(ROOT, "=maybe").unexpected().text()).contains("presence", "maybe");
    assertThat(subject.open(ROOT, "&wait=soon").unexpected().text()).contains("400", "wait");
    assertThat(client.put("/v1/" + subject.heartbeat() + "presence=false&token=root", ""))
        .isIn("200 ", "200 true");
    assertThat(client.put("/v1/" + subject.heartbeat().replace("?", "-no?presence&token=root"), ""))
        .startsWith("404");

    try (Response _ = subject.open()) {
      assertThat(subject.changes()).isEqualTo(changes);
    }
  }

  @ParameterizedTest
  @EnumSource
  void endsWhenItsTokenIsDeleted(Kind kind) {
    var subject = new Subject(kind);
    JsonNode token = json(put(server, "acl/token?", "{'Policies':[{'Name':'global-management'}]}"));
    try (Response response = subject.open(token.path("SecretID").asString(), "&wait=1s")) {
      assertThat(response.status()).isEqualTo(200);
      int changes = subject.changes();
      String accessor = token.path("AccessorID").asString();
      assertThat(client.answer("DELETE", "/v1/acl/token/" + accessor + "?token=root", ""))
          .startsWith("200");

      assertThat(response.text()).contains("{\"Type\":\"error\",\"Status\":403");
      try (Response _ = subject.open()) {
        assertThat(subject.changes()).isEqualTo(changes);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void endsWhenItsCheckIsRemovedOrReplaced(Kind kind) {
    for (TestAgent agent : new TestAgent[] {client, server}) {
      var subject = new Subject(kind, agent, "1h");
      try (Response response = subject.open()) {
        subject.register("2h");
        assertEndsAsRemoved(response);
      }
      try (Response response = subject.open()) {
        subject.remove();
        assertEndsAsRemoved(response);
      }
    }
  }

  private static void assertEndsAsRemoved(Response response) {
    assertThat(line(response.body())).startsWith("{\"Type\":\"error\",\"Status\":404");
  }

  @Test
  void endsWhenItsKeyIsRemovedWithATreeOrInATransaction() {
    var subject = new Subject(Kind.KEY);
    try (Response response = subject.open()) {
      assertThat(server.answer("DELETE", "/v1/kv/" + subject.name + "?recurse&token=root", ""))
          .startsWith("200");
      subject.register("1h");
      assertEndsAsRemoved(response);
    }
    try (Response response = subject.open()) {
      put(server, "txn?", "[{'KV':{'Verb':'delete','Key':'%s'}}]".formatted(subject.name));
      assertEndsAsRemoved(response);
    }
  }

  @ParameterizedTest
  @EnumSource
  void theRequestOfAFormerCheckNeitherFailsNorProtectsItsSuccessor(Kind kind) {
    var subject = new Subject(kind);
    Response first = subject.open();
    subject.remove();
    subject.register("1h");
    put(client, subject.heartbeat(), "");
    int changes = subject.changes();
    first.close();

    try (Response _ = subject.open()) { // runs after the end of the first
      assertThat(subject.changes()).isEqualTo(changes);
      subject.remove();
      subject.register("1h");
      subject.open().close();
      subject.awaitLoss();
    }
  }

  @Test
  void outlastsAChangeOfTheValue() {
    var subject = new Subject(Kind.KEY);
    try (Response _ = subject.open()) {
      put(client, "kv/" + subject.name + "?check-ttl=1h&delete-after=1s&", "another value");
    }
    subject.awaitLoss();
  }

  @Test
  void reachesAKeyInAnotherDatacenter() throws IOException {
    String settings =
        """
        node_name = "remote" datacenter = "dc2" retry_join_wan = ["127.0.0.1:%d"]
        retry_interval_wan = "1s"
        """
            .formatted(server.wanPort);
    try (var remote = new TestAgent(settings)) {
      Await.until(() -> remote.put("/v1/kv/far?check-ttl=1h", "").startsWith("200"));
      Await.until(() -> client.get("/v1/kv/far?dc=dc2&token=root").startsWith("200"));
      for (TestAgent agent : new TestAgent[] {client, server}) {
        String target = "/v1/kv-heartbeat/far?presence&token=root&dc=";
        try (Response _ = agent.client().put(target + "dc2").sendOk()) {
          assertThat(remote.get("/v1/kv/far?passing")).startsWith("200");
        }
        Await.until(() -> remote.get("/v1/kv/far?passing").startsWith("404"));
        assertThat(agent.put(target + "nowhere", "")).isEqualTo("500 No path to datacenter");

        try (Response response = agent.client().put(target + "dc2").sendOk()) {
          assertThat(line(response.body())).contains("heartbeat");
          assertThat(remote.answer("DELETE", "/v1/kv/far", "")).startsWith("200");
          assertEndsAsRemoved(response);
        }
        assertThat(remote.put("/v1/kv/far?check-ttl=1h", "")).startsWith("200");
      }
    }
  }

  @Test
  void theStatusStaysIfTheAgentEndsTheRequest() throws IOException {
    try (TestAgent agent = clientAgent("impatient", "http_config { write_timeout = \"1s\" }")) {
      var service = new Subject(Kind.SERVICE, agent, "1h");
      var key = new Subject(Kind.KEY, agent, "1h");
      try (Response first = service.open();
          Response second = key.open()) {
        int changes = service.changes() + key.changes();
        assertThatThrownBy(first::text).hasMessageContaining("EOF");
        assertThatThrownBy(second::text).hasMessageContaining("EOF");

        // These run after the ends of the earlier requests.
        try (Response _ = service.open();
            Response last = key.open()) {
          assertThat(service.changes() + key.changes()).isEqualTo(changes);

          agent.http.stop(Duration.ofSeconds(10));
          assertThat(last.text()).contains("\"Status\":503");
          agent.agent.synced().join();
          assertThat(List.of(service.status(), key.status())).containsOnly("passing");
        }
      }
    }
  }

  @Test
  void leavesConnectionsForHeartbeats() throws IOException {
    List<Response> open = new ArrayList<>();
    try (TestAgent agent = clientAgent("small", "limits { http_max_conns_per_client = 20 }")) {
      var subject = new Subject(Kind.SERVICE, agent, "1h");
      do {
        open.add(subject.open(ROOT, ""));
      } while (open.getLast().status() == 200);

      assertThat(open.getLast().unexpected().text()).contains("429", "?presence is refused");
      put(agent, subject.heartbeat(), "");
    } finally {
      open.forEach(Response::close);
    }
  }

  @Test
  void aSessionEndsOnlyWithTheTtlAlsoThroughAnAlias() {
    put(
        client,
        "agent/check/pass/configured?",
        ""); // the alias also mirrors the checks of the node
    var subject = new Subject(Kind.SERVICE, client, "1h");
    Response presence = subject.open();
    String alias = "alias-" + subject.name;
    put(
        server,
        "agent/check/register?",
        "{'Name':'%s','AliasNode':'client','AliasService':'%s'}".formatted(alias, subject.name));
    Await.until(() -> statusOnServer(alias).equals("passing"));
    List<String> locks = List.of(lock("client", subject.name), lock("node1", alias));

    presence.close();
    subject.awaitLoss();
    Await.until(() -> statusOnServer(alias).equals("critical"));
    assertThat(locks).allMatch(this::isLocked);

    put(
        client,
        "agent/check/register?",
        "{'Name':'%s','ServiceID':'%1$s','TTL':'100ms'}".formatted(subject.name));
    Await.until(() -> locks.stream().noneMatch(this::isLocked));
  }

  /// Such a check has no type in the catalog.
  @Test
  void aSessionSurvivesWithACheckOfTheConfiguration() {
    String key;
    try (Response _ =
        client.client().put("/v1/agent/check/pass/configured?presence&token=root").sendOk()) {
      key = lock("client", "configured");
    }

    Await.until(() ->
        get("health/node/client?filter=CheckID==configured&")
            .at("/0/Status")
            .asString()
            .equals("critical"));
    assertThat(isLocked(key)).isTrue();
  }

  private String statusOnServer(String check) {
    return get("health/node/node1?filter=CheckID==%22" + check + "%22&").at("/0/Status").asString();
  }

  private String lock(String node, String check) {
    String body = "{'Node':'%s','Checks':['%s']}".formatted(node, check);
    String session = json(put(server, "session/create?", body)).path("ID").asString();
    assertThat(put(server, "kv/lock-" + check + "?acquire=" + session + "&", "")).isEqualTo("true");
    return "lock-" + check;
  }

  private boolean isLocked(String key) {
    return get("kv/" + key + "?").path(0).has("Session");
  }

  @Test
  void aKeyIsDeletedOnlyAfterItsTtl() {
    var kept = new Subject(Kind.KEY, client, "1h");
    kept.open().close();
    kept.awaitLoss();
    var deleted = new Subject(Kind.KEY, client, "2s");
    deleted.open().close();

    Await.until(() -> server.get("/v1/kv/" + deleted.name + "?token=root").startsWith("404"));
    assertThat(kept.status()).isEqualTo("critical");
  }
}
