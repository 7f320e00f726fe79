package org.consulkv.cli.services;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.consulkv.net.MachineName;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServicesCommandsTest {
  private static final String AGENTLESS = "X-Consul-Agentless: true";
  private static final String PROBE = "GET /v1/agent/service/_agentless?agentless=true";

  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void registersServicesFromFlagsAndFiles() {
    agent.on("PUT /v1/agent/service/register", 200, "");
    assertThat(shell.run("services", "register", "-name=web", "-port=80", "-meta=a=b")).isZero();
    assertThat(shell.out()).isEqualTo("Registered service: web\n");
    assertThat(shell.run("services", "register", "db.hcl")).isZero();
    assertThat(agent.requests())
        .containsExactly(
            "PUT /v1/agent/service/register"
                + " {\"Name\":\"web\",\"Port\":80,\"Meta\":{\"a\":\"b\"}}",
            "PUT /v1/agent/service/register {\"Name\":\"db.hcl\"}");
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.1, 10.0.0.1, 80",
    "10.0.0.1:7, 10.0.0.1, 7",
    "db.example:7, db.example, 7",
    "fd00::1, fd00::1, 80",
    "[fd00::1], fd00::1, 80",
    "[fd00::1]:7, fd00::1, 7"
  })
  void registersTaggedAddressesWithAnOptionalPort(String text, String address, int port) {
    agent.on("PUT /v1/agent/service/register", 200, "");
    assertThat(
            shell.run("services", "register", "-name=a", "-port=80", "-tagged-address=lan=" + text))
        .isZero();
    assertThat(agent.requests().getLast())
        .contains("{\"lan\":{\"Address\":\"" + address + "\",\"Port\":" + port + "}}");
  }

  @Test
  void refusesATaggedAddressWithAnInvalidPort() {
    for (String port : new String[] {"x", "", "-1", "65536"}) {
      assertThat(
              shell.run("services", "register", "-name=a", "-tagged-address=lan=10.0.0.1:" + port))
          .isEqualTo(1);
      assertThat(shell.err())
          .startsWith("invalid value \"lan=10.0.0.1:" + port + "\" for flag -tagged-address: ");
    }
    assertThat(agent.requests()).isEmpty();
  }

  @Test
  void sendsThePortOfAServiceUnchanged() {
    agent.on("PUT /v1/agent/service/register", 200, "");
    for (String port : new String[] {"-1", "65536", "4294967376"}) {
      assertThat(shell.run("services", "register", "-name=a", "-port=" + port)).isZero();
      assertThat(agent.requests().getLast()).contains("\"Port\":" + port + "}");
    }
  }

  @Test
  void enablesMaintenanceMode() {
    agent
        .on("PUT /v1/agent/maintenance?enable=true&reason=disks", 200, "")
        .on("GET /v1/agent/self", 200, "{\"Config\":{\"NodeName\":\"n\"}}")
        .on("GET /v1/agent/service/_agentless", 404, "")
        .on(
            "GET /v1/agent/checks?filter=CheckID+contains+%22_maintenance%22",
            200, "{\"_node_maintenance\":{\"Notes\":\"disks\"}}");
    assertThat(shell.run("maint", "-enable", "-reason=disks")).isZero();
    assertThat(shell.out()).isEqualTo("Node maintenance is now enabled\n");
    assertThat(shell.run("maint")).isZero();
    assertThat(shell.out()).isEqualTo("Node:\n  Name:   n\n  Reason: disks\n\n");
  }

  @ParameterizedTest
  @CsvSource({
    "services register -agentless -name=db -id=db1, service/register?agentless=true",
    "services deregister -agentless -id=db, service/deregister/db?agentless=true",
    "maint -disable -agentless -service=db, service/maintenance/db?agentless=true&enable=false",
    "services register -agentless=false -name=db -id=db1, service/register?agentless=false",
    "services deregister -agentless=false -id=db, service/deregister/db?agentless=false"
  })
  void passesTheAgentlessOptionToTheAgent(String line, String target) {
    agent.on(PROBE, 404, "", AGENTLESS).on("PUT /v1/agent/" + target, 200, "", AGENTLESS);
    assertThat(shell.run(line.split(" "))).as(shell::err).isZero();
    assertThat(shell.err()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "services register -agentless -name=db",
        "services deregister -agentless -id=db",
        "services run -agentless -name=db -- no-such-program",
        "maint -enable -agentless -service=db"
      })
  void changesNothingOnAnAgentWithoutAgentlessRegistration(String line) {
    agent.on(PROBE, 404, "unknown service ID").otherwise(200, "");
    assertThat(shell.run(line.split(" "))).isEqualTo(1);
    assertThat(shell.err()).contains("does not support -agentless");
    assertThat(agent.requests()).containsExactly(PROBE);
  }

  @Test
  void undoesARegistrationThatABalancerHasSentToAnOlderAgent() {
    agent.on(PROBE, 404, "", AGENTLESS).otherwise(200, "");
    assertThat(shell.run("services", "register", "-agentless", "-name=db")).isEqualTo(1);
    assertThat(shell.out()).isEmpty();
    assertThat(agent.requests()).endsWith("PUT /v1/agent/service/deregister/db?agentless=false");
  }

  @Test
  void namesTheAgentlessOptionIfTheAgentDoesNotKnowAnInstance() {
    agent.otherwise(404, "Unknown service ID \"db\"");
    assertThat(shell.run("services", "deregister", "-id=db")).isEqualTo(1);
    assertThat(shell.err()).contains("give -agentless");
  }

  @Test
  void refusesAgentlessMaintenanceOfANode() {
    assertThat(shell.run("maint", "-enable", "-agentless")).isEqualTo(1);
    assertThat(shell.run("maint", "-enable", "-agentless", "-node=n", "-service=a")).isEqualTo(1);
    assertThat(agent.requests()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "-port=80 -address=10.0.0.1, web-10.0.0.1-80",
    "-port=80 -address=fd00::1, web-fd00::1-80",
    "-port=80, web-HOST-80",
    "-tag=a, web-HOST",
    "-port=80 -address=10.0.0.1 -id=mine, mine"
  })
  void theDefaultIdsOfARunningProgramNameItsHost(String options, String pattern) {
    agent.otherwise(400, "refused, so that no program starts");
    String line = "services run -name=web -await-port=false -tcp=a:1 " + options + " -- true";
    assertThat(shell.run(line.split(" "))).isEqualTo(1);
    String id = pattern.replace("HOST", MachineName.VALUE);
    assertThat(agent.requests().getFirst())
        .contains("\"ID\":\"" + id + "\"", "\"service:" + id + "\"", "\"service:" + id + ":tcp\"");
  }

  @Test
  @IntegrationTier
  void startsItsProgramWhileTheClusterHasNoLeader() {
    agent.otherwise(500, "No cluster leader");
    assertThat(shell.run("services", "run", "-name=web", "--", "/bin/sh", "-c", "exit 42"))
        .isEqualTo(42);
  }

  @Test
  @IntegrationTier
  void reportsNoOptionAsUnusedWhileTheAgentIsAway() {
    String line = "services run -name=web -http-addr=127.0.0.1:1 -token=secret -- true";
    assertThat(shell.run(line.split(" "))).isZero();
    assertThat(shell.err()).contains("will retry").doesNotContain("has no effect");
  }
}
