package org.consulkv.cli.services;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.cli.FakeAgent;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.presence.RegistrationMode;
import org.consulkv.protocol.presence.ServiceRegistration;
import org.junit.jupiter.api.Test;

class HeartbeatsTest {
  private static final Duration TTL = Duration.ofMinutes(1);
  private static final String PASS = "PUT /v1/agent/check/pass/service:a";

  @Test
  void noHeartbeatMakesACheckPassBeforeItsPresenceRequest() {
    try (var agent = new FakeAgent().otherwise(200, "")) {
      var client = new Client(ClientConfig.of(agent.address()));
      var service = new JsonObject().put("ID", "a");
      List<String> messages = new ArrayList<>();
      var registration =
          new ServiceRegistration(client, service, TTL, RegistrationMode.DEFAULT, messages::add);
      agent.on(PASS, 409, "replaced", "X-Consul-Error-Kind: conflict"); // which ends the loop

      registration.heartbeats().run(Duration.ZERO);

      assertThat(agent.requests()).endsWith(PASS + "?presence=", PASS).hasSize(3);
      assertThat(messages).singleElement().asString().startsWith("The instance was replaced");
    }
  }
}
