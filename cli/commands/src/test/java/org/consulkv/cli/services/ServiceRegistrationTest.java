package org.consulkv.cli.services;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.cli.FakeAgent;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.cli.client.Token;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.presence.RegistrationMode;
import org.consulkv.protocol.presence.ServiceRegistration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceRegistrationTest {
  private static final String AGENTLESS = "X-Consul-Agentless: true";
  private static final String REGISTER =
      "PUT /v1/agent/service/register?replace-existing-checks=true";
  private static final String DEFINITION = REGISTER + " {\"ID\":\"a\"}";
  private static final String PASS = "PUT /v1/agent/check/pass/service:a?agentless=true";
  private static final String DEREGISTER = "PUT /v1/agent/service/deregister/a?agentless=true";

  private final List<String> messages = new ArrayList<>();
  private final FakeAgent agent = new FakeAgent().on(REGISTER, 200, "", AGENTLESS);
  private final ServiceRegistration registration =
      new ServiceRegistration(
          new Client(ClientConfig.of(agent.address())),
          new JsonObject().put("ID", "a"),
          Duration.ofMinutes(1),
          RegistrationMode.DEFAULT,
          messages::add);

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void onlyHeartbeatsSayThatTheSettingMadeTheInstanceAgentless() {
    agent.on(PASS, 404, "Unknown check ID", AGENTLESS);
    registration.heartbeat();
    registration.heartbeat();
    assertThat(agent.requests()).containsExactly(DEFINITION, PASS, DEFINITION);
  }

  @Test
  void registersANewTokenWithoutEndingTheMaintenanceMode(@TempDir Path folder) throws IOException {
    agent.on(PASS, 200, "", AGENTLESS).otherwise(200, "");
    Path file = folder.resolve("token");
    var rotating =
        new ServiceRegistration(
            new Client(ClientConfig.of(agent.address()))
                .withToken(Token.inFile(file.toString(), "old")),
            new JsonObject().put("ID", "a"),
            Duration.ofMinutes(1),
            RegistrationMode.DEFAULT,
            messages::add);
    rotating.heartbeat();
    Files.writeString(file, "new");
    rotating.heartbeat();
    assertThat(agent.requests())
        .containsExactly(DEFINITION, PASS, "PUT /v1/agent/service/register {\"ID\":\"a\"}");
    assertThat(agent.lastHead()).contains("X-Consul-Token: new");
  }

  @Test
  void omitsTheGracePeriodForAnAgentOfConsul() {
    try (var consul =
        new FakeAgent()
            .on(REGISTER, 400, "Request decode failed: json: unknown field \"GracePeriod\"")
            .on(REGISTER, 200, "")) {
      var service =
          new JsonObject()
              .put("ID", "a")
              .put("Checks", List.of(new JsonObject().put("GracePeriod", "1m")));
      new ServiceRegistration(
              new Client(ClientConfig.of(consul.address())),
              service,
              Duration.ofMinutes(1),
              RegistrationMode.DEFAULT,
              messages::add)
          .heartbeat();

      assertThat(consul.requests()).last().isEqualTo(REGISTER + " {\"ID\":\"a\",\"Checks\":[{}]}");
    }
  }

  @Test
  void repeatsTheDeregistrationOfAnAgentlessInstance() {
    agent
        .onBytes(DEREGISTER, "")
        .on(DEREGISTER, 500, "No cluster leader")
        .on(DEREGISTER, 200, "", AGENTLESS);
    registration.heartbeat();
    registration.deregister();
    assertThat(agent.requests()).containsExactly(DEFINITION, DEREGISTER, DEREGISTER, DEREGISTER);
    assertThat(messages).isEmpty();
  }
}
