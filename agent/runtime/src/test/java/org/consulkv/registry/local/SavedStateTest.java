package org.consulkv.registry.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.check.RestartReason;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.config.definition.Definitions;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedStateTest {
  @TempDir Path directory;

  @Test
  void restoresServicesAndChecks() {
    SimulatedAgent before = agent();
    before.service(
        """
        {"ID":"w1","Name":"web","Port":80,"Tags":["a"],"Meta":{"k":"v"},"Address":"10.0.0.1",
         "Weights":{"Passing":3,"Warning":2},"EnableTagOverride":true,"Token":"secret",
         "Check":{"HTTP":"http://x/","Interval":"10s","Header":{"A":["b"]}}}
        """);
    before.check("{\"ID\":\"disk\",\"Name\":\"disk\",\"TTL\":\"30s\",\"Notes\":\"n\"}");
    SimulatedAgent after = restarted(Definitions.NONE);
    assertThat(after.state.services()).isEqualTo(before.state.services());
    assertThat(after.state.checks()).isEqualTo(before.state.checks());
  }

  @Test
  void restoresNothingThatWasDeregistered() {
    SimulatedAgent before = agent();
    before.service("{\"Name\":\"web\",\"Check\":{\"TTL\":\"30s\"}}");
    before.registrations.deregisterService("web");
    SimulatedAgent after = restarted(Definitions.NONE);
    assertThat(after.state.services()).isEmpty();
    assertThat(after.state.checks()).isEmpty();
  }

  @Test
  void savesOneFileForAllSpellingsOfAnId() {
    SimulatedAgent before = agent();
    before.service("{\"Name\":\"Web\",\"Check\":{\"TTL\":\"30s\"}}");
    before.service("{\"Name\":\"WEB\",\"Check\":{\"TTL\":\"30s\"}}");
    before.registrations.deregisterService("web");
    SimulatedAgent after = restarted(Definitions.NONE);
    assertThat(after.state.services()).isEmpty();
    assertThat(after.state.checks()).isEmpty();
  }

  @Test
  void restoresAValidHeartbeat() {
    SimulatedAgent before = agent();
    before.check("{\"ID\":\"ttl\",\"Name\":\"ttl\",\"TTL\":\"30s\"}");
    before.registrations.heartbeat("ttl", CheckStatus.PASSING, "fine");
    LocalCheck check = restarted(Definitions.NONE).state.check("ttl").orElseThrow();
    assertThat(check.check().status()).isEqualTo("passing");
    assertThat(check.check().output()).isEqualTo("fine");
  }

  @Test
  void ignoresAnExpiredHeartbeat() {
    SimulatedAgent before = agent();
    before.check("{\"ID\":\"ttl\",\"Name\":\"ttl\",\"TTL\":\"30s\"}");
    before.registrations.heartbeat("ttl", CheckStatus.PASSING, "fine");
    SimulatedAgent after = agent();
    after.time.advance(Duration.ofSeconds(31));
    after.registrations.restore(Definitions.NONE, after.time);
    assertThat(after.state.check("ttl").orElseThrow().check().status()).isEqualTo("critical");
  }

  @Test
  void ignoresAHeartbeatFromTheFuture() {
    SimulatedAgent before = agent();
    before.check("{\"ID\":\"ttl\",\"Name\":\"ttl\",\"TTL\":\"30s\"}");
    before.time.moveWallClock(Duration.ofDays(30));
    before.registrations.heartbeat("ttl", CheckStatus.PASSING, "fine");
    LocalCheck check = restarted(Definitions.NONE).state.check("ttl").orElseThrow();
    assertThat(check.check().status()).isEqualTo("critical");
  }

  @Test
  void aSavedCheckThatMayNotRunIsCriticalUntilItIsDeregistered() {
    SimulatedAgent before = agent();
    before.service("{\"Name\":\"web\"}");
    var script =
        SimulatedAgent.serviceOf(
            """
            {"Name":"web","Check":{"Args":["true"],"Interval":"1s","Status":"passing"}}
            """);
    // As an agent that allowed scripts has saved it.
    Service web = before.state.service("web").orElseThrow().service();
    new RegistrationFiles(directory, web.node())
        .save(LocalCheck.of(web.node(), script.checks().getFirst(), web, true, Origin.REMOTE));

    restarted(Definitions.NONE);
    SimulatedAgent after = restarted(Definitions.NONE);

    assertThat(after.state.checksOf("web"))
        .singleElement()
        .matches(it -> it.check().status().equals("critical"))
        .matches(it -> it.check().output().contains("Scripts are disabled"));
    after.registrations.deregisterCheck("service:web");
    assertThat(restarted(Definitions.NONE).state.checks()).isEmpty();
  }

  @Test
  void restoresMaintenanceMode() {
    agent().registrations.maintainNode(true, "new disks", "");
    LocalCheck check =
        restarted(Definitions.NONE).state.check(Check.NODE_MAINTENANCE).orElseThrow();
    assertThat(check.check().notes()).isEqualTo("new disks");
    assertThat(check.check().type()).isEqualTo("maintenance");
  }

  @Test
  void restoresTheMaintenanceModeOfARestartForAChange() {
    SimulatedAgent before = agent();
    before.service("{\"Name\":\"web\"}");
    before.registrations.maintainService("web", true, RestartReason.TEXT, "");

    LocalCheck check =
        restarted(Definitions.NONE).state.check(Check.SERVICE_MAINTENANCE + "web").orElseThrow();

    assertThat(check.check().type()).isEqualTo(Check.RESTART);
    assertThat(check.definition()).isNull();
  }

  @Test
  void theMaintenanceOfAnOperatorOutlastsThatOfARestart() {
    SimulatedAgent before = agent();
    String id = Check.SERVICE_MAINTENANCE + "web";
    before.service("{\"Name\":\"web\"}");
    before.registrations.maintainService("web", true, RestartReason.TEXT, "");
    before.registrations.maintainService("web", false, RestartReason.TEXT, "");
    assertThat(before.state.check(id)).isEmpty();

    before.registrations.maintainService("web", true, RestartReason.TEXT, "");
    before.registrations.maintainService("web", true, "repair", "");
    before.registrations.maintainService("web", true, RestartReason.TEXT, "");
    before.registrations.maintainService("web", false, RestartReason.TEXT, "");

    Check check = restarted(Definitions.NONE).state.check(id).orElseThrow().check();
    assertThat(check.notes()).isEqualTo("repair");
    assertThat(check.type()).isEqualTo("maintenance");
  }

  @Test
  void prefersTheConfigurationToSavedServices() {
    agent().service("{\"Name\":\"web\",\"Port\":1}");
    var definitions =
        new Definitions(
            List.of(SimulatedAgent.serviceOf("{\"Name\":\"web\",\"Port\":2}")), List.of());
    assertThat(restarted(definitions).state.service("web").orElseThrow().service().port())
        .isEqualTo(2);
    assertThat(restarted(Definitions.NONE).state.services()).isEmpty();
  }

  @Test
  void ignoresFilesThatItCannotRead() throws IOException {
    SimulatedAgent before = agent();
    before.service("{\"Name\":\"web\"}");
    before.service("{\"Name\":\"db\"}");
    try (var files = Files.list(directory.resolve("services"))) {
      Files.writeString(files.findFirst().orElseThrow(), "{\"Service\":");
    }
    assertThat(restarted(Definitions.NONE).state.services()).hasSize(1);
  }

  @Test
  void aServiceWhoseCheckCannotBeReadIsCriticalUntilItRegistersAgain() throws IOException {
    String web = "{\"Name\":\"web\",\"Check\":{\"TTL\":\"30s\"}}";
    agent().service(web);
    agent().service("{\"Name\":\"db\",\"Checks\":[{\"TTL\":\"30s\"},{\"TTL\":\"1m\"}]}");
    corruptChecks();

    SimulatedAgent after = restarted(Definitions.NONE);
    assertThat(after.state.checks())
        .allMatch(it -> it.check().status().equals("critical"))
        .extracting(LocalCheck::id)
        .containsExactlyInAnyOrder("service:web", "service:db:1", "service:db:2");
    after.service(web);
    assertThat(after.registrations.heartbeat("service:web", CheckStatus.PASSING, "")).isTrue();
  }

  @Test
  void anUnreadableCheckWithAnyIdIsCriticalUntilItIsDeregistered() throws IOException {
    var definitions =
        new Definitions(List.of(SimulatedAgent.serviceOf("{\"Name\":\"db\"}")), List.of());
    SimulatedAgent before = restarted(definitions);
    before.service("{\"Name\":\"web\",\"Check\":{\"CheckID\":\"alive\",\"TTL\":\"30s\"}}");
    before.check("{\"ID\":\"lag\",\"Name\":\"lag\",\"ServiceID\":\"db\",\"TTL\":\"30s\"}");
    before.check("{\"ID\":\"disk\",\"Name\":\"disk\",\"TTL\":\"30s\"}");
    before.registrations.maintainService("web", true, "", "");
    corruptChecks();

    SimulatedAgent after = restarted(definitions);
    assertThat(after.state.checks())
        .allMatch(it -> it.check().status().equals("critical"))
        .extracting(it -> it.serviceId() + "/" + it.id())
        .containsExactlyInAnyOrder("web/alive", "db/lag", "/disk", "web/_service_maintenance:web");

    after.registrations.deregisterService("web");
    after.registrations.deregisterCheck("lag");
    after.registrations.deregisterCheck("disk");
    assertThat(restarted(definitions).state.checks()).isEmpty();
    try (var files = Files.walk(directory.resolve("checks"))) {
      assertThat(files.filter(Files::isRegularFile)).isEmpty();
    }
  }

  private void corruptChecks() throws IOException {
    try (var files = Files.list(directory.resolve("checks"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.writeString(file, "{\"Check\":");
      }
    }
  }

  @Test
  void ignoresAChangedServiceUnlessItHasNoChecksum() throws IOException {
    agent().service("{\"Name\":\"web\",\"Port\":8080}");
    Path file;
    try (var files = Files.list(directory.resolve("services"))) {
      file = files.findFirst().orElseThrow();
    }
    String changed = Files.readString(file).replace(":8080", ":8081");
    Files.writeString(file, changed);
    assertThat(restarted(Definitions.NONE).state.services()).isEmpty();
    Files.writeString(file, changed.replaceFirst(",\"FileCRC32C\":\"\\w+\"", ""));
    assertThat(restarted(Definitions.NONE).state.services()).hasSize(1);
  }

  private SimulatedAgent agent() {
    return new SimulatedAgent(1, Duration.ZERO, Optional.of(directory));
  }

  private SimulatedAgent restarted(Definitions definitions) {
    SimulatedAgent agent = agent();
    agent.registrations.restore(definitions, agent.time);
    return agent;
  }
}
