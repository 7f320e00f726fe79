package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three servers and a client agent that deny by default: whatever way a request takes, its token
/// decides.
@Timeout(120)
@ProcessTier
class AccessControlTest {
  private static final String ROOT = "3f0e8a52-7c1d-4b6e-9a2f-0c5d1e7b9a11";
  private static final String CLIENT = "3f0e8a52-7c1d-4b6e-9a2f-0c5d1e7b9a12";
  private static final String WEB = "3f0e8a52-7c1d-4b6e-9a2f-0c5d1e7b9a13";
  private static final String DNS = "3f0e8a52-7c1d-4b6e-9a2f-0c5d1e7b9a14";
  private static final String CONFIGURED = "3f0e8a52-7c1d-4b6e-9a2f-0c5d1e7b9a16";
  private static final String UNKNOWN = "3f0e8a52-7c1d-4b6e-9a2f-0c5d1e7b9a15";

  private static final String ACL =
      " acl { enabled = true default_policy = \"deny\" token_ttl = \"1s\" tokens { %s } }";

  private static final String DENIED = "403 Permission denied: ";

  @TempDir Path folder;

  @SuppressWarnings("NullAway.Init") // by the method below
  private TestCluster cluster;

  @SuppressWarnings("NullAway.Init") // by the method below
  private TestAgent client;

  @BeforeEach
  void start() throws IOException {
    cluster = new TestCluster(folder);
    String tokens = "initial_management = \"%s\" agent = \"%s\"".formatted(ROOT, ROOT);
    for (String name : List.of("s1", "s2", "s3")) {
      cluster.start(name, TestCluster.SERVER + ACL.formatted(tokens));
    }
    client =
        cluster.start(
            "c1",
            TestCluster.CLIENT
                + ACL.formatted("agent = \"" + CLIENT + "\"")
                + " service { name = \"configured\" port = 7 }");
    Await.until(() ->
        cluster.agents().stream()
            .allMatch(agent -> agent.get("/v1/kv/none?token=" + ROOT).startsWith("404")));
    token(CLIENT, "node \"c1\" { policy = \"write\" } service_prefix \"\" { policy = \"read\" }");
  }

  @AfterEach
  void close() throws IOException {
    cluster.close();
  }

  /// Creates a token with this secret and these rules, and a policy with the same name.
  private void token(String secret, String rules) {
    String policy =
        "{\"Name\":\"%s\",\"Rules\":\"%s\"}".formatted(secret, rules.replace("\"", "\\\""));
    assertThat(client.put("/v1/acl/policy?token=" + ROOT, policy)).startsWith("200");
    String token =
        "{\"AccessorID\":\"%s\",\"SecretID\":\"%s\",\"Policies\":[{\"Name\":\"%s\"}]}"
            .formatted(accessor(secret), secret, secret);
    assertThat(client.put("/v1/acl/token?token=" + ROOT, token)).startsWith("200");
  }

  private static String accessor(String secret) {
    return "a" + secret.substring(1);
  }

  private void revoke(String secret) {
    String target = "/v1/acl/token/" + accessor(secret) + "?token=" + ROOT;
    assertThat(client.answer("DELETE", target, "")).isEqualTo("200 true");
  }

  private void setToken(TestAgent agent, String kind, String secret) {
    String target = "/v1/agent/token/" + kind + "?token=" + ROOT;
    assertThat(agent.put(target, "{\"Token\":\"" + secret + "\"}")).startsWith("200");
  }

  @Test
  void aTokenAllowsTheSameOnEveryAgent() {
    token(WEB, "key_prefix \"web/\" { policy = \"write\" } agent \"c1\" { policy = \"read\" }");
    for (TestAgent agent : cluster.agents()) {
      assertThat(agent.put("/v1/kv/web/a?token=" + WEB, "1")).isEqualTo("200 true");
      assertThat(agent.get("/v1/kv/web/a?raw&token=" + WEB)).isEqualTo("200 1");
      assertThat(agent.put("/v1/kv/db?token=" + WEB, "1"))
          .matches(
              DENIED
                  + "token with AccessorID '[-0-9a-f]{36}' lacks permission 'key:write' on \"db\"");
      assertThat(agent.put("/v1/kv/web/a", "1"))
          .isEqualTo(DENIED + "anonymous token lacks permission 'key:write' on \"web/a\"");
      assertThat(agent.get("/v1/kv/web/a?token=" + UNKNOWN)).isEqualTo("403 ACL not found");
      assertThat(agent.get("/v1/agent/self?token=" + UNKNOWN)).isEqualTo("403 ACL not found");
      assertThat(agent.get("/v1/agent/self"))
          .startsWith(DENIED + "anonymous token lacks permission 'agent:read' on ");
      assertThat(agent.get("/v1/agent/self?token=" + ROOT)).startsWith("200");
      assertThat(agent.get("/v1/agent/self?token=" + WEB))
          .startsWith(agent == client ? "200" : DENIED);
    }
    revoke(WEB);
    Await.until(() -> client.get("/v1/kv/web/a?token=" + WEB).equals("403 ACL not found"));
    Await.until(() -> client.get("/v1/agent/self?token=" + WEB).equals("403 ACL not found"));
  }

  @Test
  void theCatalogHasWhatTheTokensOfServicesAndAgentsAllow() {
    token(WEB, "service \"web\" { policy = \"write\" }");
    String register = "/v1/agent/service/register?token=" + WEB;
    assertThat(client.put(register, "{\"Name\":\"db\"}"))
        .isEqualTo("403 Permission denied: Missing service:write on db");
    assertThat(client.put(register, "{\"Name\":\"web\",\"Port\":80}")).startsWith("200");
    Await.until(() -> inCatalog("web"));

    // Nothing allows the agent to write the service of its configuration.
    assertThat(inCatalog("configured")).isFalse();
    token(CONFIGURED, "service \"configured\" { policy = \"write\" }");
    setToken(client, "config_file_service_registration", CONFIGURED);
    Await.until(() -> inCatalog("configured"));
  }

  private boolean inCatalog(String service) {
    return client
        .get("/v1/catalog/service/" + service + "?token=" + ROOT)
        .contains("\"ServiceName\"");
  }

  @Test
  void dnsKnowsWhatTheAgentsTokenAllows() {
    String node =
        "{\"Node\":\"n\",\"Address\":\"10.0.0.9\",\"Service\":{\"Service\":\"web\",\"Port\":80}}";
    assertThat(client.put("/v1/catalog/register?token=" + ROOT, node)).isEqualTo("200 true");
    token(DNS, "node_prefix \"\" { policy = \"read\" } service \"web\" { policy = \"read\" }");
    for (TestAgent agent : List.of(cluster.agents().getFirst(), cluster.follower(), client)) {
      assertThat(agent.dns("web.service.consul", "A").toString()).contains("not found");
      setToken(agent, "dns", DNS);
      Await.until(() -> agent.dns("web.service.consul", "A").equals(List.of("10.0.0.9")));
      assertThat(agent.dns("consul.service.consul", "A").toString()).contains("not found");
    }
    revoke(DNS);
    for (TestAgent agent : List.of(cluster.agents().getFirst(), cluster.follower(), client)) {
      Await.until(() -> !agent.dns("web.service.consul", "A").contains("10.0.0.9"));
    }
  }
}
