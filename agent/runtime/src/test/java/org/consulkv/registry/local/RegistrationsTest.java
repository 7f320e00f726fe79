package org.consulkv.registry.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.config.definition.Definitions;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.discovery.catalog.Maintenance;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.state.catalog.Check;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RegistrationsTest {
  private static final String WEB =
      "{\"Name\":\"web\",\"Check\":{\"CheckID\":\"up\",\"TTL\":\"1h\"}}";

  @TempDir Path directory;
  private SimulatedAgent agent;

  @BeforeEach
  void register() {
    agent = new SimulatedAgent(1, Duration.ofMinutes(5), Optional.of(directory)).started();
    agent.service(WEB);
    agent.registrations.heartbeat("up", CheckStatus.PASSING, "");
  }

  @Test
  void aLostPresenceFailsTheCheckAlsoAfterARestart() {
    agent.registrations.presenceLost(definition());
    agent.time.advance(Duration.ofSeconds(1)); // heartbeats are saved in batches

    assertThat(agent.catalogCheck("up").status()).isEqualTo(Check.CRITICAL);
    assertThat(check(restarted(), "up").check().status()).isEqualTo(Check.CRITICAL);
  }

  /// The output decides whether the failure ends sessions.
  @Test
  void doesNotDeferTheOutputThatFollowsALostPresence() {
    agent.registrations.presenceLost(definition());

    agent.registrations.heartbeat("up", CheckStatus.CRITICAL, "failed");

    assertThat(agent.catalogCheck("up").output()).isEqualTo("failed");
  }

  @Test
  void lateResultsOfARemovedCheckDoNotReachItsSuccessor() {
    CheckDefinition removed = definition();
    agent.registrations.deregisterService("web");
    agent.state.report(removed, CheckStatus.PASSING, "late");
    assertThat(agent.catalogIds()).isEmpty();

    agent.service(WEB);
    agent.state.report(removed, CheckStatus.PASSING, "late");
    assertThat(agent.catalogCheck("up").status()).isEqualTo(Check.CRITICAL);

    agent.registrations.heartbeat("up", CheckStatus.PASSING, "");
    agent.registrations.presenceLost(removed);
    assertThat(agent.catalogCheck("up").status()).isEqualTo(Check.PASSING);
  }

  @Test
  void theLeaderStartsAndEndsMaintenanceOfAnInstance() {
    agent.registrations.maintain(new Maintenance.Change("node1", "web", "web", true, "upgrade"));
    assertThat(health()).isEqualTo(LocalHealth.Status.MAINTENANCE);
    assertThat(agent.catalogChecks()).extracting(Check::status).contains(Check.CRITICAL);

    agent.registrations.maintain(new Maintenance.Change("node1", "web", "web", false, ""));
    assertThat(health()).isEqualTo(LocalHealth.Status.PASSING);
    assertThat(agent.catalogIds()).containsExactly("web", "up");
  }

  @Test
  void refusesMaintenanceThatWasAuthorizedForAnotherServiceWithTheSameId() {
    var change = new Maintenance.Change("node1", "web", "db", true, "");

    assertThatThrownBy(() -> agent.registrations.maintain(change)).isInstanceOf(ApiException.class);
    assertThat(health()).isEqualTo(LocalHealth.Status.PASSING);
  }

  @Test
  void anInstanceHasTheWorstStatusOfItsChecksAndThoseOfItsNode() {
    agent.check("{\"ID\":\"disk\",\"Name\":\"disk\",\"TTL\":\"1h\",\"Status\":\"warning\"}");
    assertThat(health()).isEqualTo(LocalHealth.Status.WARNING);

    agent.registrations.heartbeat("up", CheckStatus.CRITICAL, "");
    assertThat(health()).isEqualTo(LocalHealth.Status.CRITICAL);

    agent.registrations.maintain(new Maintenance.Change("node1", "", "", true, ""));
    assertThat(health()).isEqualTo(LocalHealth.Status.MAINTENANCE);
  }

  @Test
  void savesTheNewTokenOfAServiceOnlyForChecksThatSharedTheOldOne() {
    agent.service("{\"Name\":\"db\",\"Token\":\"old\"}");
    agent.check(
        "{\"ID\":\"shared\",\"Name\":\"shared\",\"ServiceID\":\"db\",\"TTL\":\"1h\",\"Token\":\"old\"}");
    agent.check(
        "{\"ID\":\"own\",\"Name\":\"own\",\"ServiceID\":\"db\",\"TTL\":\"1h\",\"Token\":\"own\"}");

    agent.service("{\"Name\":\"db\",\"Token\":\"new\"}");

    SimulatedAgent after = restarted();
    assertThat(check(after, "shared").token()).isEqualTo("new");
    assertThat(check(after, "own").token()).isEqualTo("own");
  }

  @Test
  void ignoresTheTokenOfAHeartbeatIfTheCheckHasMovedToAnotherService() {
    Check ofWeb = check(agent, "up").check();
    assertThat(agent.state.heartbeatAuthorized(ofWeb, "of web")).isTrue();
    assertThat(agent.state.heartbeatAuthorized(ofWeb, "of web")).isFalse();

    agent.service(WEB.replace("web", "db"));

    assertThat(agent.state.heartbeatAuthorized(ofWeb, "late")).isFalse();
  }

  @Test
  void aCheckNeedsThePermissionOfItsOwnerAndOfTheCheckThatItReplaces() {
    var web = new Rule(Resource.SERVICE, "web", false, Access.WRITE);
    var node = new Rule(Resource.NODE, "node1", false, Access.WRITE);
    agent.check("{\"ID\":\"disk\",\"Name\":\"disk\",\"TTL\":\"1h\"}");

    assertThat(mayRegister("new", "web", web)).isTrue();
    assertThat(mayRegister("new", "", web)).isFalse();
    assertThat(mayRegister("disk", "web", web)).isFalse();
    assertThat(mayRegister("up", "", node)).isFalse();
    assertThat(mayRegister("up", "", node, web)).isTrue();
  }

  private boolean mayRegister(String id, String service, Rule... rules) {
    CheckDefinition check =
        SimulatedAgent.checkOf(
            "{\"Name\":\"any\",\"ID\":\""
                + id
                + "\",\"ServiceID\":\""
                + service
                + "\",\"TTL\":\"1h\"}");
    return Caller.of(
            () -> ResolvedToken.of(Authorizer.of(List.of(rules), false)),
            AuditTrail.NONE,
            CallerId.SYSTEM)
        .has(new LocalPermissions(agent.state).toRegister(check));
  }

  private CheckDefinition definition() {
    return agent.state.check("up").map(LocalCheck::definition).orElseThrow();
  }

  private LocalHealth.Status health() {
    return LocalHealth.worst(LocalHealth.named(agent.state, "web"));
  }

  private static LocalCheck check(SimulatedAgent of, String id) {
    return of.state.check(id).orElseThrow();
  }

  @Test
  void aResumedTtlCountsFromWhenTheAgentCanReceiveHeartbeats() {
    resumption(agent).saveForRestart();
    SimulatedAgent after = restarted();
    CheckResumption resumption = resumption(after);

    after.time.advance(Duration.ofMinutes(40));
    resumption.agentServes();
    after.time.advance(Duration.ofMinutes(59));
    assertThat(check(after, "up").check().status()).isEqualTo(Check.PASSING);

    after.time.advance(Duration.ofMinutes(2));
    assertThat(check(after, "up").check().status()).isEqualTo(Check.CRITICAL);
  }

  private CheckResumption resumption(SimulatedAgent of) {
    return new CheckResumption(
        of.state, of.registrations, Optional.of(directory), of.time, of.time, Runnable::run);
  }

  private SimulatedAgent restarted() {
    var after = new SimulatedAgent(1, Duration.ZERO, Optional.of(directory));
    after.registrations.restore(Definitions.NONE, after.time);
    return after;
  }
}
