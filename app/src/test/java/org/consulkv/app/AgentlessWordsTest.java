package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Commands warn of agentless instances without a check and of unknown names, and never need the
/// name of the virtual node.
@Timeout(60)
@ProcessTier
class AgentlessWordsTest {
  private static final String UNCHECKED = "no agent and no health check";

  private final TestAgent agent = new TestAgent("node_name = \"n\"");

  AgentlessWordsTest() throws IOException {
    Await.until(() -> agent.get("/v1/catalog/service/consul").contains("ServiceID"));
  }

  @AfterEach
  void stop() throws IOException {
    agent.close();
  }

  private void registerWithCheck(String id, String status) {
    String body =
        "{'Name':'web','ID':'%s','Address':'10.0.0.5','Check':{'TTL':'1h','Status':'%s'}}"
            .formatted(id, status);
    assertThat(agent.put("/v1/agent/service/register?agentless", body.replace('\'', '"')))
        .startsWith("200");
  }

  private String register(String id, String placement) {
    return agent.consul(
        "services", "register", placement, "-name=web", "-id=" + id, "-address=10.0.0.5");
  }

  @Test
  void warnsOfAnAgentlessInstanceOnlyWhileItHasNoCheck() {
    registerWithCheck("checked", "passing");
    assertThat(register("checked", "-agentless")).as("keeps its check").doesNotContain("Warning");
    assertThat(register("local", "-agentless=false")).doesNotContain("Warning");
    assertThat(agent.consul("health")).doesNotContain("Warning");

    assertThat(register("bare", "-agentless")).startsWith("Registered").contains(UNCHECKED);
    for (String command : List.of("health", "health -all", "health web")) {
      assertThat(agent.consul(command.split(" ")))
          .startsWith("Warning: 1 instance has " + UNCHECKED)
          .contains(": bare of web. ");
    }
    assertThat(agent.consul("health", "consul")).doesNotContain("Warning");

    registerWithCheck("bare", "passing");
    assertThat(agent.consul("health")).doesNotContain("Warning");
  }

  @Test
  void registerReplacesAPassingInstanceOfAnotherHostOnlyWithTakeover() {
    registerWithCheck("web-1", "passing");
    String command = "services register -agentless -name=web -id=web-1 -address=10.0.0.6";

    assertThat(agent.consul(command.split(" ")))
        .contains("passing instance at \"10.0.0.5\"", "-takeover");
    assertThat(agent.consul((command + " -takeover").split(" "))).startsWith("Registered");
    assertThat(agent.get("/v1/catalog/service/web")).contains("10.0.0.6");
  }

  @Test
  void healthNamesAFewInstancesWithoutACheckAndCountsTheRest() {
    for (int i = 0; i < 7; i++) {
      assertThat(register("bare-" + i, "-agentless")).startsWith("Registered");
    }
    assertThat(agent.consul("maint", "-enable", "-agentless", "-service=bare-0"))
        .contains("enabled");
    assertThat(agent.consul("health")).contains("7 instances have", "and 2 more");
  }

  @Test
  void textSaysThatAnInstanceHasNoAgentAndJsonKeepsTheName() {
    registerWithCheck("web-1", "critical");
    assertThat(agent.consul("kv", "put", "-agentless-check=service:web-1", "k", "v"))
        .startsWith("Success");
    for (String command :
        List.of(
            "health",
            "health web",
            "catalog service web",
            "catalog nodes -service=web",
            "catalog nodes -detailed -service=web",
            "kv health k")) {
      assertThat(agent.consul(command.split(" ")))
          .as(command)
          .contains("(no agent)")
          .doesNotContain("_agentless");
    }
    assertThat(agent.consul("catalog", "nodes").lines()).hasSize(2);
    assertThat(agent.consul("catalog", "nodes", "-format=json")).contains("_agentless");
    assertThat(agent.consul("catalog", "services", "-agentless").strip()).isEqualTo("web");
    assertThat(agent.consul("activity")).doesNotContain("_agentless");
    assertThat(agent.consul("activity", "-agentless")).contains("web-1").doesNotContain("leader");
    assertThat(agent.consul("operator", "usage", "instances")).containsPattern("\nTotal +1\n");
    assertThat(agent.consul("operator", "usage", "instances", "-format=json"))
        .contains("\"Nodes\": 2");
  }

  @Test
  void activityWarnsOfANameWithoutAnInstanceOrARow() {
    registerWithCheck("web-1", "passing");
    assertThat(agent.consul("activity", "-service=wbe"))
        .startsWith("No activity")
        .contains("no activity of the service \"wbe\"", "Did you mean \"web\"?");
    assertThat(agent.consul("activity", "-node=nowhere")).contains("sees no node \"nowhere\"");
    assertThat(agent.consul("activity", "-failures", "-service=WEB"))
        .doesNotContain("Warning", "Failed");
    assertThat(agent.consul("activity", "-failures", "-node=n"))
        .doesNotContain("Warning", "Failed");

    assertThat(agent.consul("services", "deregister", "-agentless", "-id=web-1"))
        .startsWith("Deregistered");
    assertThat(agent.consul("activity", "-failures", "-service=web"))
        .doesNotContain("Warning", "Failed");
  }
}
