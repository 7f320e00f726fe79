package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.protocol.http.Response;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// The catalog follows the health of an instance whose registration token no longer works. Agents
/// have only the identity of their node, and applications only `service:write`.
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
@SuppressWarnings("NullAway.Init") // set before all tests
class RevokedRegistrationTokenTest {
  private static final String ROOT = "root";
  private static final String ACL =
      "acl { enabled = true default_policy = \"deny\" tokens { %s } }\n";
  private static final ObjectMapper JSON = new ObjectMapper();

  private TestAgent server;
  private TestAgent client;

  @BeforeAll
  void start() throws IOException {
    server = new TestAgent(ACL.formatted("initial_management = \"root\""));
    Await.until(() -> server.get("/v1/acl/token/self?token=root").startsWith("200"));
    put(server, ROOT, "agent/token/agent", "{'Token':'%s'}".formatted(secret(nodeToken("node1"))));
    client = new TestAgent(clientSettings("client", nodeToken("client")));
    Await.until(() -> read("health/node/client").toString().contains("serfHealth"));
  }

  private String clientSettings(String name, JsonNode token) {
    return ACL.formatted("agent = \"" + secret(token) + "\"")
        + "node_name = \"%s\" server = false retry_join = [\"127.0.0.1:%d\"]\n"
            .formatted(name, server.lanPort);
  }

  @AfterAll
  void stop() throws IOException {
    client.close();
    server.close();
  }

  /// A service whose check has the same name.
  private final class Instance {
    final String name = "s" + UUID.randomUUID();
    final TestAgent agent;
    final JsonNode registration = token();

    Instance(TestAgent agent, String check) {
      this.agent = agent;
      String checks = check.isEmpty() ? "" : "{'CheckID':'%s',%s}".formatted(name, check);
      put(
          agent,
          secret(registration),
          "agent/service/register",
          "{'Name':'%s','Checks':[%s]}".formatted(name, checks));
      await(true);
    }

    JsonNode token() {
      return serviceToken(name);
    }

    /// Returns the warnings of the response.
    List<String> heartbeat(JsonNode token, String verb) {
      try (Response response =
          agent
              .client()
              .withToken(secret(token))
              .put("/v1/agent/check/" + verb + "/" + name)
              .sendOk()) {
        return response.headers("X-Consul-Warning");
      }
    }

    void await(boolean listed) {
      Await.until(() -> read("health/service/" + name + "?passing").isEmpty() != listed);
    }

    JsonNode check() {
      return read("health/checks/" + name).path(0);
    }
  }

  private Instance withTtl(TestAgent agent) {
    return new Instance(agent, "'TTL':'1h','Status':'passing','Notes':'kept'");
  }

  private JsonNode serviceToken(String service) {
    return policyToken(service + UUID.randomUUID(), service);
  }

  private JsonNode policyToken(String policy, String service) {
    String rules = "service \\\"%s\\\" { policy = \\\"write\\\" }".formatted(service);
    put(server, ROOT, "acl/policy", "{'Name':'%s','Rules':'%s'}".formatted(policy, rules));
    return json(put(server, ROOT, "acl/token", "{'Policies':[{'Name':'%s'}]}".formatted(policy)));
  }

  private JsonNode nodeToken(String node) {
    String body = "{'NodeIdentities':[{'NodeName':'%s','Datacenter':'dc1'}]}".formatted(node);
    return json(put(server, ROOT, "acl/token", body));
  }

  private static String secret(JsonNode token) {
    return token.path("SecretID").asString();
  }

  private void delete(JsonNode token) {
    String path = "/v1/acl/token/" + token.path("AccessorID").asString() + "?token=root";
    assertThat(server.answer("DELETE", path, "")).startsWith("200");
  }

  private void setPolicies(JsonNode token, String policies) {
    put(
        server,
        ROOT,
        "acl/token/" + token.path("AccessorID").asString(),
        "{'Policies':" + policies + "}");
  }

  private static String put(TestAgent agent, String token, String target, String body) {
    byte[] bytes = body.replace('\'', '"').getBytes(UTF_8);
    try (Response response =
        agent.client().withToken(token).put("/v1/" + target).body(bytes).sendOk()) {
      return response.text();
    }
  }

  private JsonNode read(String target) {
    String answer = server.get("/v1/" + target + (target.contains("?") ? "&" : "?") + "token=root");
    return json(answer.substring("200 ".length()));
  }

  private static JsonNode json(String text) {
    return JSON.readTree(text);
  }

  /// The leader asks only after it has led for 30 s.
  @Test
  @Timeout(150)
  void gossipReportsAFailureIfTheAgentsTokenIsDeletedToo() throws IOException {
    JsonNode own = nodeToken("mute");
    try (var mute = new TestAgent(clientSettings("mute", own));
        var living = new ServerSocket(0, 1000, InetAddress.getLoopbackAddress())) {
      String probe = "'TCP':'127.0.0.1:%d','Interval':'1s'";
      Instance alive = new Instance(mute, probe.formatted(living.getLocalPort()));
      Instance dead;
      int port;
      try (var dying = new ServerSocket(0, 1000, InetAddress.getLoopbackAddress())) {
        port = dying.getLocalPort();
        dead = new Instance(mute, probe.formatted(port));
        List.of(own, alive.registration, dead.registration).forEach(this::delete);
      }

      Await.until(
          Duration.ofMinutes(1),
          () -> dead.check().path("Status").asString().equals("critical"),
          () -> "a critical check");
      assertThat(dead.check().path("Output").asString()).contains("in gossip", "consul doctor");
      assertThat(read("health/service/" + alive.name + "?passing")).hasSize(1);
      assertThat(read("agent/members").toString()).doesNotContain("ckv_fail");

      try (var _ = new ServerSocket(port, 1000, InetAddress.getLoopbackAddress())) {
        put(
            server,
            ROOT,
            "acl/token",
            "{'SecretID':'%s','NodeIdentities':[{'NodeName':'mute','Datacenter':'dc1'}]}"
                .formatted(secret(own)));
        dead.await(true);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyStatusIsWrittenWithTheTokenOfTheHeartbeats(boolean onServer) {
    Instance instance = withTtl(onServer ? server : client);
    JsonNode newer = instance.token();
    delete(instance.registration);

    assertThat(instance.heartbeat(newer, "warn")).isEmpty();
    Await.until(() -> instance.check().path("Status").asString().equals("warning"));
    assertThat(instance.heartbeat(newer, "pass")).isEmpty();
    instance.await(true);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailedProbeNeedsOnlyTheAgentToken(boolean onServer) throws IOException {
    Instance instance;
    try (var backend = new ServerSocket(0, 1000, InetAddress.getLoopbackAddress())) {
      String check = "'TCP':'127.0.0.1:%d','Interval':'1s'".formatted(backend.getLocalPort());
      instance = new Instance(onServer ? server : client, check);
      delete(instance.registration);
    }

    instance.await(false);
    assertThat(instance.check().path("Output").asString()).contains("refused");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aProbeThatRecoversIsListedAgain(boolean onServer) throws IOException {
    int port = FreePort.next();
    Instance instance;
    try (var _ = listen(port)) {
      instance = probed(onServer ? server : client, port);
      delete(instance.registration);
    }
    instance.await(false);

    try (var _ = listen(port)) {
      instance.await(true);
    }
  }

  @Test
  void aProbeThatRecoversDuringARestartOfItsAgentIsListedAgain(@TempDir Path data)
      throws IOException {
    int port = FreePort.next();
    String settings =
        clientSettings("restarted", nodeToken("restarted"))
            + "bind_addr = \"127.0.0.1\" data_dir = \"%s\"".formatted(data);
    Instance instance;
    try (var agent = new TestAgent(false, settings)) {
      Await.until(() -> read("health/node/restarted").toString().contains("serfHealth"));
      try (var _ = listen(port)) {
        instance = probed(agent, port);
        delete(instance.registration);
      }
      instance.await(false);
      agent.terminate();
    }

    try (var _ = listen(port);
        var _ = new TestAgent(false, settings)) {
      instance.await(true);
    }
  }

  private Instance probed(TestAgent agent, int port) {
    return new Instance(agent, "'TCP':'127.0.0.1:%d','Interval':'1s'".formatted(port));
  }

  private static ServerSocket listen(int port) throws IOException {
    return new ServerSocket(port, 1000, InetAddress.getLoopbackAddress());
  }

  /// The client agent still has the permissions of the deleted token in its cache.
  @Test
  void warnsUntilAValidTokenSendsAHeartbeat() throws IOException {
    try (var agent = new TestAgent(clientSettings("warned", nodeToken("warned")))) {
      Await.until(() -> read("health/node/warned").toString().contains("serfHealth"));
      Instance instance = withTtl(agent);
      delete(instance.registration);
      var _ = instance.heartbeat(instance.registration, "fail");
      instance.await(false);

      assertThat(instance.heartbeat(instance.registration, "pass")).hasSize(1);
      assertThat(instance.check().path("Status").asString()).isEqualTo("critical");
      assertThat(instance.check().path("Notes").asString()).isEqualTo("kept");
      assertThat(agent.get("/v1/internal/doctor?token=root")).contains("registration-refused");

      JsonNode newer = instance.token();
      Await.until(() -> instance.heartbeat(newer, "pass").isEmpty());
      instance.await(true);
      assertThat(agent.get("/v1/agent/vitals?token=root")).contains("\"RefusedRegistrations\": 0");
    }
  }

  @Test
  void anInstanceReturnsWhenItsTokenGetsItsPermissionBack() {
    Instance instance = withTtl(client);
    setPolicies(instance.registration, "[]");
    var _ = instance.heartbeat(instance.registration, "fail");
    instance.await(false);
    var _ = instance.heartbeat(instance.registration, "pass");

    setPolicies(instance.registration, instance.registration.path("Policies").toString());

    instance.await(true);
  }

  @Test
  void maintenanceWithARefusedTokenLastsUntilItIsEnded() {
    Instance instance = withTtl(client);
    JsonNode newer = instance.token();
    delete(instance.registration);
    var _ = instance.heartbeat(newer, "pass");
    String maintenance = "agent/service/maintenance/" + instance.name + "?enable=";

    put(client, secret(instance.registration), maintenance + "true", "");
    instance.await(false);
    var _ = instance.heartbeat(newer, "warn");
    assertThat(instance.check().path("Status").asString()).isEqualTo("critical");
    var _ = instance.heartbeat(newer, "pass");

    put(client, secret(newer), maintenance + "false", "");
    instance.await(true);
  }

  @Test
  void anInstanceWithoutChecksReturnsFromMaintenanceWithARefusedToken() {
    var instance = new Instance(client, "");
    delete(instance.registration);

    String maintenance = "agent/service/maintenance/" + instance.name + "?enable=";
    put(client, secret(instance.registration), maintenance + "true", "");
    instance.await(false);

    put(client, ROOT, maintenance + "false", "");
    instance.await(true);
  }

  @Test
  void maintenanceOfTheNodeNeedsOnlyTheAgentToken() {
    Instance instance = withTtl(client);
    JsonNode operator = nodeToken("client");
    put(client, secret(operator), "agent/maintenance?enable=false", "");
    delete(operator);

    put(client, secret(operator), "agent/maintenance?enable=true", "");

    try {
      instance.await(false);
    } finally {
      put(client, ROOT, "agent/maintenance?enable=false", "");
    }
    instance.await(true);
  }

  @Test
  void anAddressThatCannotBeUpdatedIsRemoved() {
    var instance = new Instance(client, "");
    delete(instance.registration);
    String moved = "{'Name':'%s','Port':81}".formatted(instance.name);

    put(client, secret(instance.registration), "agent/service/register", moved);
    instance.await(false);

    put(client, secret(instance.token()), "agent/service/register", moved);
    instance.await(true);
  }

  @Test
  void aDeregistrationSucceedsWithoutTheAgentTokenOrThatOfTheRegistration() throws IOException {
    JsonNode agentToken = nodeToken("rotating");
    try (var agent = new TestAgent(clientSettings("rotating", agentToken))) {
      Await.until(() -> read("health/node/rotating").toString().contains("serfHealth"));
      Instance first = withTtl(agent);
      Instance second = withTtl(agent);
      Instance third = withTtl(agent);

      delete(first.registration);
      put(agent, ROOT, "agent/service/deregister/" + first.name, "");
      first.await(false);

      delete(agentToken);
      put(agent, ROOT, "agent/service/deregister/" + second.name, "");
      second.await(false);

      delete(third.registration);
      put(agent, secret(third.token()), "agent/service/deregister/" + third.name, "");
      third.await(false);
    }
  }

  @Test
  void aServerNeedsNoAgentTokenToReportAFailure() {
    Instance instance = new Instance(server, "'TTL':'1h','Status':'passing'");
    put(server, ROOT, "agent/token/agent", "{'Token':''}");
    try {
      delete(instance.registration);

      assertThat(server.agent.registrations().heartbeat(instance.name, CheckStatus.CRITICAL, ""))
          .isTrue();

      instance.await(false);
    } finally {
      put(
          server,
          ROOT,
          "agent/token/agent",
          "{'Token':'%s'}".formatted(secret(nodeToken("node1"))));
    }
  }
}
