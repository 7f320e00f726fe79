package org.consulkv.registry.local;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.discovery.removal.BrakeSettings;
import org.consulkv.server.discovery.removal.RemovalBrake;
import org.consulkv.server.discovery.removal.RemovalOperations.HeldServices;
import org.consulkv.server.discovery.removal.Removals;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.permission.Caller;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CriticalServiceReaperTest {
  private static final String WEB =
      "{\"Name\":\"web\",\"Check\":{\"TTL\":\"9h\",\"DeregisterCriticalServiceAfter\":\"1m\"}}";

  private final SimulatedAgent agent = new SimulatedAgent().started();
  private final Removals removals = agent.server.capability(Removals.class);

  @BeforeEach
  void register() {
    agent.service(WEB);
  }

  @Test
  void deregistersAServiceThatIsCriticalForTooLong() {
    agent.time.advance(ofSeconds(60));
    assertThat(agent.catalogIds()).contains("web");
    agent.time.advance(ofSeconds(31));
    assertThat(agent.catalogIds()).isEmpty();
    assertThat(agent.state.services()).isEmpty();
  }

  @Test
  void keepsAServiceInMaintenanceAndRestartsTheTimeAfterwards() {
    assertKeptDuring(enable -> agent.registrations.maintainService("web", enable, "", ""));
  }

  @Test
  void keepsTheServicesOfANodeInMaintenanceAndRestartsTheTimeAfterwards() {
    assertKeptDuring(enable -> agent.registrations.maintainNode(enable, "", ""));
  }

  private void assertKeptDuring(Consumer<Boolean> maintenance) {
    maintenance.accept(true);
    agent.time.advance(ofMinutes(10));
    maintenance.accept(false);
    agent.time.advance(ofSeconds(59));
    assertThat(agent.catalogIds()).contains("web");
    agent.time.advance(ofSeconds(32));
    assertThat(agent.catalogIds()).isEmpty();
  }

  @Test
  void restartsTheTimeWhenTheCheckRecovers() {
    agent.time.advance(ofSeconds(50));
    agent.result("service:web", CheckStatus.WARNING, "");
    agent.result("service:web", CheckStatus.CRITICAL, "");
    agent.time.advance(ofSeconds(50));
    assertThat(agent.catalogIds()).contains("web");
    agent.time.advance(ofSeconds(45));
    assertThat(agent.catalogIds()).isEmpty();
  }

  @Test
  void startsTheTimeAfterTheGracePeriodAndOnlyOnce() {
    String slow = WEB.replace("\"TTL\"", "\"GracePeriod\":\"5m\",\"TTL\"");
    for (int minute = 0; minute < 6; minute++) {
      agent.service(slow);
      agent.time.advance(ofSeconds(60));
      assertThat(agent.catalogIds()).contains("web");
    }
    agent.time.advance(ofSeconds(31));
    assertThat(agent.catalogIds()).isEmpty();
  }

  @Test
  void isNotStartedByAFailureInTheGracePeriod() {
    agent.result("service:web", CheckStatus.PASSING, "");
    var definition = agent.state.check("service:web").map(LocalCheck::definition).orElseThrow();
    agent.state.reportInGracePeriod(definition, "refused");
    agent.time.advance(Duration.ofMinutes(10));
    var check = agent.state.check("service:web").orElseThrow().check();
    assertThat(check.status()).isEqualTo("passing");
    assertThat(check.output()).isEqualTo("refused");
  }

  @Test
  void retriesIfTheFileOfTheServiceCannotBeDeleted(@TempDir Path directory) throws IOException {
    var saving = new SimulatedAgent(1, Duration.ofMinutes(5), Optional.of(directory)).started();
    saving.service(WEB);
    Path file;
    try (Stream<Path> files = Files.list(directory.resolve("services"))) {
      file = files.findFirst().orElseThrow();
    }
    Files.delete(file);
    Path obstacle = Files.createDirectories(file.resolve("obstacle"));
    saving.time.advance(ofSeconds(95));
    assertThat(saving.state.services()).hasSize(1);
    Files.delete(obstacle);
    saving.time.advance(ofSeconds(31));
    assertThat(saving.state.services()).isEmpty();
  }

  @Test
  void deregistersNothingWithoutALeaderAndThenStartsTheTimeAgain() {
    agent.time.advance(ofSeconds(40));
    agent.log.lead(false);
    agent.time.advance(Duration.ofMinutes(10));
    agent.log.lead(true);
    agent.time.advance(ofSeconds(60));
    assertThat(agent.state.services()).hasSize(1);

    agent.time.advance(ofSeconds(61));
    assertThat(agent.state.services()).isEmpty();
  }

  @Test
  void keepsAServiceWhoseCheckRecoversSoonAfterTheOutage() {
    agent.log.lead(false);
    agent.time.advance(Duration.ofMinutes(10));
    agent.log.lead(true);
    agent.time.advance(ofSeconds(59));
    agent.result("service:web", CheckStatus.PASSING, "");
    agent.time.advance(Duration.ofMinutes(10));
    assertThat(agent.catalogIds()).contains("web");
  }

  @Test
  void keepsAServiceForTheLongestHoldAlthoughAnotherCallerHasAskedBefore() {
    agent.service(WEB.replace("1m", "2h"));
    removals.stop(); // so that the counts below stay
    removals.configure(new BrakeSettings(50, 3, Duration.ofHours(1)));
    removals
        .brake()
        .update(RemovalBrake.Kind.INSTANCES, List.of(new RemovalBrake.Group("web", 9, 10)));
    agent.time.advance(Duration.ofMinutes(2));
    Envelope anonymous = Envelope.of(Caller.unauthenticated(AuditTrail.NONE), Runnable::run);
    assertThat(agent.server.gateway().execute(anonymous, new HeldServices(List.of("web"))))
        .isCompleted();

    agent.time.advance(Duration.ofMinutes(177));
    assertThat(agent.catalogIds()).contains("web");

    agent.time.advance(Duration.ofMinutes(2));
    assertThat(agent.catalogIds()).isEmpty();
  }

  @Test
  void keepsOnlyTheServicesThatTheLeaderHoldsBack() {
    for (int i = 0; i < 40; i++) { // more than one call can name
      agent.service(WEB.replace("web", "other" + i));
    }
    removals.stop(); // so that the counts below stay
    removals.configure(new BrakeSettings(50, 3, Duration.ofHours(1)));
    removals
        .brake()
        .update(RemovalBrake.Kind.INSTANCES, List.of(new RemovalBrake.Group("web", 9, 10)));
    agent.time.advance(Duration.ofMinutes(10));
    assertThat(agent.state.services()).map(LocalService::id).containsExactly("web");

    removals.configure(BrakeSettings.OFF);
    agent.time.advance(ofSeconds(30));
    assertThat(agent.state.services()).isEmpty();
  }
}
