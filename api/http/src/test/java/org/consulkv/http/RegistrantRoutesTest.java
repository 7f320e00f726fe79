package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.consulkv.http.listener.RawClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Two processes with one service ID. Each rule holds for local and for agentless instances.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RegistrantRoutesTest {
  private static final String OLD = "1000";
  private static final String NEW = "2000";
  private static final String TAKEOVER = "; takeover";
  private static final String UNNAMED = "";

  private final RunningApi api = RunningApi.secured();
  private final String web = api.token("service \"web\" { policy = \"write\" }");

  @AfterAll
  void close() {
    api.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theOldProcessCannotChangeItsSuccessor(boolean agentless) {
    var instance = new Instance("replaced", agentless);
    assertThat(instance.register(OLD + TAKEOVER, 80)).isEqualTo(200);
    assertThat(instance.pass(OLD)).isEqualTo(200);

    assertThat(instance.register(NEW + TAKEOVER, 80)).isEqualTo(200);

    assertThat(instance.pass(OLD)).isEqualTo(409);
    assertThat(instance.put(OLD, "check/pass/service:" + instance.id + "?presence&", ""))
        .isEqualTo(409);
    assertThat(instance.register(OLD, 80)).isEqualTo(409);
    assertThat(instance.deregister(OLD)).isEqualTo(409);
    assertThat(instance.health()).as("without the old status").isEqualTo(503);
    assertThat(instance.pass(NEW)).isEqualTo(200);
    assertThat(instance.register(NEW, 80)).isEqualTo(200);
    assertThat(instance.health()).isEqualTo(200);
    assertThat(instance.deregister(NEW)).isEqualTo(200);
    assertThat(instance.health()).isEqualTo(404);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLaterProcessWinsIfTheOldOneRestoresTheInstanceFirst(boolean agentless) {
    var instance = new Instance("restored", agentless);
    assertThat(instance.register(OLD, 80)).isEqualTo(200);

    assertThat(instance.pass(NEW)).isEqualTo(404);
    assertThat(instance.register(NEW, 80)).isEqualTo(200);

    assertThat(instance.pass(OLD)).isEqualTo(409);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFirstAttemptWinsAlsoIfItsClockIsBehind(boolean agentless) {
    var instance = new Instance("skewed", agentless);
    assertThat(instance.register("9000" + TAKEOVER, 80)).isEqualTo(200);

    assertThat(instance.register("5" + TAKEOVER, 80)).isEqualTo(200);

    assertThat(instance.pass("9000")).isEqualTo(409);
    assertThat(instance.register("9000", 80)).isEqualTo(409);
    assertThat(instance.pass("5")).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anotherClientReplacesTheProcessOnlyByMovingTheInstance(boolean agentless) {
    var instance = new Instance("edited", agentless);
    assertThat(instance.register(OLD + TAKEOVER, 80)).isEqualTo(200);

    assertThat(instance.register(UNNAMED, 80)).isEqualTo(200);
    assertThat(instance.pass(OLD)).isEqualTo(200);

    assertThat(instance.register(UNNAMED, 81)).isEqualTo(200);
    assertThat(instance.pass(OLD)).isEqualTo(409);
    assertThat(instance.pass(UNNAMED)).isEqualTo(200);
    assertThat(instance.deregister(UNNAMED)).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSuccessorDropsTheOldChecksButKeepsMaintenanceMode(boolean agentless) {
    var instance = new Instance("checked", agentless);
    assertThat(instance.register(OLD + TAKEOVER, 80)).isEqualTo(200);
    String check =
        "{\"Name\":\"extra-%s\",\"ServiceID\":\"%<s\",\"TTL\":\"1h\"}".formatted(instance.id);
    assertThat(instance.put(UNNAMED, "check/register?", check)).isEqualTo(200);
    String maintenance = "service/maintenance/" + instance.id + "?enable=";
    assertThat(instance.put(UNNAMED, maintenance + "true&", "")).isEqualTo(200);

    assertThat(instance.register(NEW + TAKEOVER, 80)).isEqualTo(200);
    assertThat(instance.pass(NEW)).isEqualTo(200);

    assertThat(instance.health()).isEqualTo(503);
    assertThat(instance.put(UNNAMED, maintenance + "false&", "")).isEqualTo(200);
    assertThat(instance.health()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSuccessorThatReplacesTheChecksKeepsMaintenanceMode(boolean agentless) {
    var instance = new Instance("maintained", agentless);
    String maintenance = "service/maintenance/" + instance.id + "?enable=";
    String definition =
        "{\"Name\":\"web\",\"ID\":\"%s\",\"Port\":80,\"Check\":{\"TTL\":\"1h\"}}"
            .formatted(instance.id);
    assertThat(instance.register(OLD + TAKEOVER, 80)).isEqualTo(200);
    assertThat(instance.put(UNNAMED, maintenance + "true&", "")).isEqualTo(200);

    assertThat(
            instance.put(
                NEW + TAKEOVER, "service/register?replace-existing-checks=true&", definition))
        .isEqualTo(200);
    assertThat(instance.pass(NEW)).isEqualTo(200);

    assertThat(instance.health()).isEqualTo(503);
    assertThat(instance.put(UNNAMED, maintenance + "false&", "")).isEqualTo(200);
    assertThat(instance.health()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1", "web", "1; other", "9999999999999999999"})
  void refusesAMalformedHeader(String registrant) {
    assertThat(new Instance("malformed", false).register(registrant, 80)).isEqualTo(400);
  }

  private final class Instance {
    private final String id;
    private final String placement;

    Instance(String name, boolean agentless) {
      id = name + "-" + agentless;
      placement = "agentless=" + agentless;
    }

    int register(String registrant, int port) {
      return put(
          registrant,
          "service/register?",
          "{\"Name\":\"web\",\"ID\":\"%s\",\"Port\":%d,\"Check\":{\"TTL\":\"1h\"}}"
              .formatted(id, port));
    }

    int pass(String registrant) {
      return put(registrant, "check/pass/service:" + id + "?", "");
    }

    int deregister(String registrant) {
      return put(registrant, "service/deregister/" + id + "?", "");
    }

    int health() {
      return api.send(MANAGEMENT, "GET", "/v1/agent/health/service/id/" + id + "?" + placement, "")
          .status();
    }

    int put(String registrant, String target, String body) {
      String request =
          "PUT /v1/agent/%s%s HTTP/1.1\r\nHost: a\r\nX-Consul-Token: %s\r\n%sContent-Length: %d\r\n\r\n%s"
              .formatted(
                  target,
                  placement,
                  web,
                  registrant.isEmpty() ? "" : "X-Consul-Registrant: " + registrant + "\r\n",
                  body.length(),
                  body);
      try (RawClient client = api.client()) {
        return client.send(request).answer().status();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
