package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@WithCluster
@Timeout(60)
@ProcessTier
class AgentlessTest {
  @BeforeAll
  static void registerBeforeTheCheckpoint(ConsulClient consul) {
    register(consul, "kept");
  }

  @Test
  void anInstanceRegistersThroughAnAgentWithoutTheSetting(ConsulClient consul) {
    var web = ServiceInstance.of("web", "10.0.0.7", 80);
    var options = Registration.Options.DEFAULT.withDrain(Duration.ZERO);
    try (Registration _ = consul.services().registerAgentless(web, options)) {
      assertThat(consul.services().healthy("web")).containsExactly(web);
      assertThat(consul.request("GET", "/v1/catalog/node/_agentless", "")).contains(web.id());
    }
    assertThat(consul.request("GET", "/v1/catalog/services", "")).doesNotContain("web");
  }

  /// The second run finds what the reset has left of the first.
  @RepeatedTest(2)
  void theClockAndTheResetCoverAgentlessInstances(TestCluster agent, ConsulClient consul) {
    assertThat(consul.request("GET", "/v1/catalog/services", "")).doesNotContain("added");
    register(consul, "added");

    agent.servers().advance(Duration.ofMinutes(9));
    assertThat(consul.services().healthy("kept")).hasSize(1);
    assertThat(consul.services().healthy("added")).hasSize(1);

    agent.servers().advance(Duration.ofMinutes(2));
    assertThat(consul.services().healthy("kept")).isEmpty();
    assertThat(consul.services().healthy("added")).isEmpty();
  }

  private static void register(ConsulClient consul, String name) {
    consul.request(
        "PUT",
        "/v1/agent/service/register?agentless",
        "{\"Name\":\"" + name + "\",\"Check\":{\"TTL\":\"10m\",\"Status\":\"passing\"}}");
  }
}
