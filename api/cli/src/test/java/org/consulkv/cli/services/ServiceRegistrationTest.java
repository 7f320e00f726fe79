package org.consulkv.cli.services;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.cli.FakeAgent;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.cli.json.JsonObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ServiceRegistrationTest {
  private static final String AGENTLESS = "X-Consul-Agentless: true";
  private static final String REGISTER =
      "PUT /v1/agent/service/register?replace-existing-checks=true";
  private static final String DEFINITION = REGISTER + " {\"ID\":\"a\"}";
  private static final String PASS = "PUT /v1/agent/check/pass/service:a?agentless=true";
  private static final String DEREGISTER = "PUT /v1/agent/service/deregister/a?agentless=true";

  private final FakeAgent agent = new FakeAgent().on(REGISTER, 200, "", AGENTLESS);
  private final ServiceRegistration registration =
      new ServiceRegistration(
          new Client(ClientConfig.of(agent.address())),
          new JsonObject().put("ID", "a"),
          Duration.ofMinutes(1),
          Placement.DEFAULT);

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void onlyHeartbeatsSayThatTheSettingMadeTheInstanceAgentless() {
    agent.on(PASS, 404, "Unknown check ID", AGENTLESS);
    registration.register();
    registration.heartbeat();
    assertThat(agent.requests()).containsExactly(DEFINITION, PASS, DEFINITION);
  }

  @Test
  void repeatsTheDeregistrationOfAnAgentlessInstance() {
    agent.onBytes(DEREGISTER, "").on(DEREGISTER, 500, "No cluster leader").on(DEREGISTER, 200, "");
    var failures = new AtomicInteger();
    registration.register();
    registration.deregister(failures::incrementAndGet);
    assertThat(agent.requests()).containsExactly(DEFINITION, DEREGISTER, DEREGISTER, DEREGISTER);
    assertThat(failures).hasValue(2);
  }
}
