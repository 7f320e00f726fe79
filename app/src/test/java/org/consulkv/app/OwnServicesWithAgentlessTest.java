package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A client agent with `agentless.enabled`, and a service of its own in a file. Its token has no
/// permission for the virtual node.
@ProcessTier
class OwnServicesWithAgentlessTest {
  private static final String TOKEN = "11111111-2222-4333-8444-555555555555";
  private static final String PASSING_TTL = "\"Check\":{\"TTL\":\"1h\",\"Status\":\"passing\"}}";

  private final TestAgent server =
      new TestAgent(
          """
          acl { enabled = true default_policy = "deny" tokens { initial_management = "root" } }
          """);
  private final TestAgent client;

  OwnServicesWithAgentlessTest() throws IOException {
    String token =
        """
        {"SecretID":"%s","NodeIdentities":[{"NodeName":"client","Datacenter":"dc1"}],
         "ServiceIdentities":[{"ServiceName":"own"},{"ServiceName":"front"},{"ServiceName":"back"}]}
        """
            .formatted(TOKEN);
    Await.until(() -> server.put("/v1/acl/token?token=root", token).startsWith("200"));
    client =
        new TestAgent(
            """
            node_name = "client" server = false retry_join = ["127.0.0.1:%d"]
            performance { rpc_hold_timeout = "3s" }
            acl { enabled = true default_policy = "deny" tokens { default = "%s" } }
            agentless { enabled = true }
            services = [
              { name = "own", check { ttl = "1h" status = "passing" } },
              { name = "front", check { alias_service = "back" } }
            ]
            """
                .formatted(server.lanPort, TOKEN));
    Await.until(() -> client.get("/v1/catalog/service/own").contains("client"));
    Await.until(() -> client.get("/v1/agent/service/own").startsWith("200")); // caches the token
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    server.close();
  }

  @Test
  void anAliasFollowsTheInstanceThatTheAgentAnswersForItsId() {
    awaitAlias("does not exist");
    put("service/register", "{\"Name\":\"back\"," + PASSING_TTL);
    awaitAlias("All checks passing");
    put("check/fail/service:back?note=agentless-down", "");
    awaitAlias("agentless-down");

    put("service/register?agentless=false", "{\"Name\":\"back\"," + PASSING_TTL);
    awaitAlias("All checks passing");
    put("service/deregister/back", "");
    awaitAlias("agentless-down");

    put("service/deregister/back", "");
    awaitAlias("does not exist");
    put("service/register", "{\"Name\":\"back\"}");
    awaitAlias("All checks passing"); // its implicit one
  }

  @Test
  void maintListsBothKindsOfInstancesAndOwnOnesWithoutServers() throws IOException {
    put("service/register", "{\"Name\":\"back\"," + PASSING_TTL);
    put("service/maintenance/back?enable=true", "");
    put("service/maintenance/own?enable=true", "");

    assertThat(client.consul("maint", "-token=root")).contains("ID:     own", "ID:     back");
    assertThat(client.consul("maint", "-token=root", "-agentless=false"))
        .contains("ID:     own")
        .doesNotContain("back");
    assertThat(server.consul("maint", "-token=root")).as("without the setting").isEmpty();

    server.stop();

    assertThat(client.consul("maint", "-token=root"))
        .contains("ID:     own", "Agentless instances are missing");
  }

  @Test
  void ownServicesAnswerWithoutServers() throws IOException {
    put("service/register", "{\"Name\":\"own\",\"ID\":\"elsewhere\"," + PASSING_TTL);
    assertThat(client.get("/v1/agent/health/service/name/own?agentless")).contains("elsewhere");
    assertThat(client.get("/v1/agent/health/service/name/own")).doesNotContain("elsewhere");

    server.stop();

    assertOwnServicesAnswer();
    assertThat(client.get("/v1/agent/health/service/name/back?agentless")).startsWith("500");
    assertThat(client.get("/v1/agent/services?agentless")).startsWith("500");
  }

  @Test
  void ownServicesAnswerBeforeAnyServerHasAnswered() throws IOException {
    server.stop();
    assertOwnServicesAnswer();
  }

  private void assertOwnServicesAnswer() {
    for (String list : List.of("health/service/name/own", "services", "checks")) {
      assertThat(client.get("/v1/agent/" + list)).as(list).startsWith("200").contains("\"own\"");
      try (var response =
          client.client().get("/v1/agent/" + list).header("X-Consul-Registrant", "1").sendOk()) {
        assertThat(response.header("X-Consul-Warning")).contains("Agentless");
      }
    }
    assertThat(client.get("/v1/agent/health/service/id/own")).startsWith("200");
    assertThat(client.get("/v1/agent/service/own")).startsWith("200");
    put(
        "check/register",
        "{\"Name\":\"c\",\"ID\":\"service:own\",\"ServiceID\":\"own\",\"TTL\":\"2h\"}");
    put("check/fail/service:own", "");
    put("service/maintenance/own?enable=true", "");
    assertThat(client.get("/v1/agent/health/service/name/own")).startsWith("503");
  }

  private void put(String path, String body) {
    assertThat(client.put("/v1/agent/" + path, body)).as(path).startsWith("200");
  }

  private void awaitAlias(String output) {
    String front = "/v1/agent/health/service/id/front";
    Await.until(
        Duration.ofSeconds(30),
        () -> client.get(front).contains(output),
        () -> output + " in " + client.get(front));
  }
}
