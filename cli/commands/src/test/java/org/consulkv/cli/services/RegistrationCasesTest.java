package org.consulkv.cli.services;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import org.consulkv.cli.FakeAgent;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.cli.command.Terminal;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.presence.RegistrationMode;
import org.consulkv.protocol.presence.ServiceRegistration;
import org.consulkv.supervisor.SupervisedService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/// Runs the cases that the Java client passes too.
class RegistrationCasesTest {
  private static final String REGISTER =
      "PUT /v1/agent/service/register?replace-existing-checks=true";
  private static final String PASS = "PUT /v1/agent/check/pass/service:a";
  private static final Duration TTL = Duration.ofMinutes(1);

  private final FakeAgent agent = new FakeAgent().otherwise(200, "");
  private final Client client = new Client(ClientConfig.of(agent.address()));
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final Terminal terminal =
      new Terminal(Map.of(), InputStream.nullInputStream(), output, output);
  private final ServiceRegistration registration =
      new ServiceRegistration(
          client, new JsonObject().put("ID", "a"), TTL, RegistrationMode.DEFAULT, terminal::error);
  private final SupervisedService service =
      new SupervisedService(registration, client, "localhost", TTL, terminal);

  @AfterEach
  void close() {
    service.close();
    agent.close();
  }

  @ParameterizedTest
  @CsvFileSource(resources = "/registration-cases.csv", delimiter = '|', quoteCharacter = '\'')
  void reactsAsTheTableSays(String request, int status, String kind, String body, String reaction) {
    boolean isDefinition = request.equals("definition");
    String[] headers =
        kind.isEmpty() ? new String[0] : new String[] {"X-Consul-Error-Kind: " + kind};
    agent.on(isDefinition ? REGISTER : PASS, status, body, headers);

    assertThat(isDefinition ? afterDefinition() : afterHeartbeat()).isEqualTo(reaction);
  }

  private String afterDefinition() {
    try {
      service.register();
      return "retry";
    } catch (ClientError _) {
      return "fail";
    }
  }

  private String afterHeartbeat() {
    service.register();
    try {
      registration.heartbeat();
      assertThat(agent.requests().getLast()).startsWith(REGISTER);
      return "register";
    } catch (ClientError _) {
      assertThat(service.leave()).isTrue();
      return agent.requests().getLast().contains("/deregister/") ? "retry" : "give up";
    }
  }
}
