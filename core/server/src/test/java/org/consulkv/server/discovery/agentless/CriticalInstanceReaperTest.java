package org.consulkv.server.discovery.agentless;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.state.catalog.Check.CRITICAL;
import static org.consulkv.state.catalog.Check.PASSING;

import java.time.Duration;
import java.util.List;
import org.consulkv.server.TestServer;
import org.consulkv.server.discovery.catalog.Maintenance;
import org.consulkv.server.discovery.checks.Beat;
import org.consulkv.server.discovery.removal.BrakeSettings;
import org.consulkv.server.discovery.removal.RemovalOperations;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.agentless.CheckFailure;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.Test;

class CriticalInstanceReaperTest {
  private static final Duration LIMIT = ofMinutes(2);

  private final AgentlessServer web = new AgentlessServer();
  private final TestServer node = web.node;

  private void assertRemovedAfter(Duration time) {
    node.time.advance(time.minusSeconds(1));
    assertThat(web.status("a")).isPresent();
    node.time.advance(ofSeconds(4));
    assertThat(web.state().rows(AgentlessCheck.TABLE).toList()).isEmpty();
    assertThat(web.state().all(CatalogTables.SERVICE_NAME, "web", WatchSet.NONE).toList())
        .isEmpty();
  }

  @Test
  void removesAnInstanceAfterTheTimeOfItsCheck() {
    web.start("a", LIMIT);
    assertRemovedAfter(AgentlessServer.TTL.plus(LIMIT));
  }

  @Test
  void appliesTheDefaultToACheckWithoutATime() {
    web.start("a", ZERO);
    node.server.configureAgentlessRemoval(LIMIT);
    assertRemovedAfter(AgentlessServer.TTL.plus(LIMIT));
  }

  @Test
  void maintenanceKeepsAnInstanceAndItsEndRestartsTheTime() {
    web.start("a", LIMIT);
    node.time.advance(LIMIT);
    maintain(true);
    node.time.advance(ofMinutes(10));
    maintain(false);
    assertRemovedAfter(LIMIT);
  }

  @Test
  void maintenanceAlsoStopsARemovalThatWasAlreadyDecided() {
    web.start("a", LIMIT);
    web.report("a", CRITICAL);
    Check check =
        web.state()
            .first(CatalogTables.CHECK_ID, AgentlessNode.scoped("a"), WatchSet.NONE)
            .orElseThrow();
    CheckFailure failure = CheckFailure.of(web.state(), check).orElseThrow();
    maintain(true);
    node.server.writes().propose(new AgentlessCommand.RemoveFailed(List.of(failure))).join();
    assertThat(web.status("a")).contains(CRITICAL);
  }

  private void maintain(boolean enable) {
    node.run(new Maintenance.Switch(AgentlessNode.NAME, "a", enable, "")).join();
  }

  @Test
  void aRecoveryRestartsTheTime() {
    web.start("a", LIMIT);
    node.time.advance(LIMIT);
    web.send("a", Beat.of(PASSING, ""));
    web.send("a", Beat.of(CRITICAL, "failed"));
    assertRemovedAfter(LIMIT);
  }

  @Test
  void registeringAgainRestartsTheTimeOfATtlCheck() {
    web.start("a", ZERO);
    assertRegisteringAgainRestartsTheTime(AgentlessServer.ttl("a", ZERO));
  }

  @Test
  void registeringAgainRestartsTheTimeOfAProbe() {
    web.register(AgentlessServer.probe("a", LIMIT), "10.0.0.1");
    assertRegisteringAgainRestartsTheTime(AgentlessServer.probe("a", LIMIT));
  }

  @Test
  void theDefaultKeepsAProbedInstanceSoThatItCanRecover() {
    node.server.configureAgentlessRemoval(LIMIT);
    web.register(AgentlessServer.probe("a"), "10.0.0.1");
    web.report("a", CRITICAL);

    node.time.advance(ofMinutes(10));

    assertThat(web.status("a")).contains(CRITICAL);
  }

  private void assertRegisteringAgainRestartsTheTime(AgentlessCheck.Definition check) {
    node.server.configureAgentlessRemoval(LIMIT);
    web.report("a", CRITICAL);
    node.time.advance(LIMIT.minusSeconds(1));
    web.register(check, "10.0.0.1");
    node.time.advance(LIMIT.minusSeconds(1));
    assertThat(web.status("a")).contains(CRITICAL);
    node.time.advance(ofSeconds(35));
    assertThat(web.status("a")).isEmpty();
  }

  @Test
  void aLossOfPresenceCountsOnlyFromTheExpiry() {
    web.start("a", LIMIT);
    web.send("a", Beat.loss("", ZERO));
    assertRemovedAfter(AgentlessServer.TTL.plus(LIMIT));
  }

  @Test
  void aNewLeaderWaitsForTheGracePeriodAndTheWholeTime() {
    web.start("a", LIMIT);
    node.time.advance(LIMIT);
    node.log.lead(false);
    node.log.lead(true);
    assertRemovedAfter(ofMinutes(1).plus(LIMIT));
  }

  @Test
  void keepsAProbeThatHasNoResultYet() {
    web.register(AgentlessServer.probe("a", LIMIT), "10.0.0.1");

    node.time.advance(ofMinutes(10));
    assertThat(web.status("a")).contains(CRITICAL);
  }

  @Test
  void theBrakeHoldsAMassFailureUntilItsLimit() {
    node.server.configureRemovalBrake(new BrakeSettings(50, 3, ofMinutes(3)));
    List.of("a", "b", "c").forEach(id -> web.start(id, LIMIT));
    node.time.advance(ofSeconds(20));
    // The brake counts on another thread, and then starts its next pause.
    Await.until(() -> {
      node.time.advance(Duration.ofMillis(10));
      return !node.run(new RemovalOperations.HeldServices(List.of("web")))
          .join()
          .services()
          .isEmpty();
    });
    node.time.advance(LIMIT.plusMinutes(1));
    assertThat(web.status("a")).isPresent();
    node.time.advance(ofMinutes(3));
    assertThat(web.status("a")).isEmpty();
  }
}
