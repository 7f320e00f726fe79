package org.consulkv.registry.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.config.security.AclConfig;
import org.consulkv.config.security.AclTokensConfig;
import org.consulkv.registry.local.SyncPlan.SyncStep;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

/// The tokens with which an agent writes its services to the catalog.
class SyncTokensTest {
  private static AgentTokens tokens(
      String standard, String agent, String configFileRegistration, boolean enabled) {
    return new AgentTokens(
        new AclConfig(
            enabled,
            "deny",
            "extend-cache",
            false,
            false,
            false,
            Duration.ofSeconds(30),
            new AclTokensConfig("", standard, agent, "", configFileRegistration, "", "")),
        Optional.empty());
  }

  private static LocalState state(AgentTokens tokens) {
    VirtualTime time = new VirtualTime();
    return new LocalState(
        new Node("", "n1", "127.0.0.1", "dc1", null, null, Locality.NONE, 0, 0),
        time,
        new DeferredOutputs(time, new SeededRandomSource(1), Duration.ZERO),
        tokens);
  }

  private static void add(LocalState state, String name, String token, Origin origin) {
    Service service = Service.of("n1", name, name, 80);
    var _ = state.put(new LocalService(service, token, origin, false), List.of(), false);
  }

  private static List<String> used(LocalState state) {
    return state.steps().stream()
        .map(step ->
            ((Register) step.command()).service().map(Service::name).orElse("")
                + ":"
                + step.token())
        .toList();
  }

  @Test
  void prefersTheTokenOfTheRegistration() {
    LocalState state = state(tokens("default", "agent", "file", true));
    add(state, "a", "own", Origin.LOCAL);
    add(state, "b", "", Origin.LOCAL);
    add(state, "c", "", Origin.REMOTE);
    assertThat(used(state)).containsExactly("a:own", "b:file", "c:default");
  }

  @Test
  void usesTheAgentsOwnTokenIfThereIsNoOther() {
    LocalState state = state(tokens("", "agent", "", true));
    add(state, "a", "", Origin.LOCAL);
    assertThat(used(state)).containsExactly("a:agent");
    assertThat(state.firstSteps()).isEmpty();
  }

  @Test
  void neverUsesTheAgentsTokenForACallerOfTheApi() {
    LocalState state = state(tokens("", "agent", "", true));
    add(state, "a", "", Origin.REMOTE);

    assertThat(used(state)).containsExactly("a:");
  }

  @Test
  void writesAServiceAgainWhenOnlyItsTokenHasChanged() {
    LocalState state = state(tokens("", "agent", "", true));
    add(state, "a", "denied", Origin.REMOTE);
    state.steps().forEach(step -> step.covers().forEach(state::markSynced));

    add(state, "a", "permitted", Origin.REMOTE);

    assertThat(used(state)).containsExactly("a:permitted");
  }

  @Test
  void writesACheckWithAnotherTokenAfterItsService() {
    LocalState state = state(tokens("", "agent", "", true));
    add(state, "a", "own", Origin.REMOTE);
    Service service = state.service("a").orElseThrow().service();
    state.put(LocalCheck.maintenance("n1", service, "", "other"));

    assertThat(used(state)).containsExactly("a:own");
    state.steps().forEach(step -> step.covers().forEach(state::markSynced));
    assertThat(used(state)).containsExactly(":other");
  }

  @Test
  void writesMaintenanceFromTheLeaderWithTheTokenOfItsServiceOrNode() {
    LocalState state = state(tokens("default", "agent", "", true));
    add(state, "a", "own", Origin.REMOTE);
    state.steps().forEach(step -> step.covers().forEach(state::markSynced));
    Service service = state.service("a").orElseThrow().service();
    state.put(LocalCheck.maintenance("n1", service, "", LocalCheck.FROM_LEADER));
    state.put(LocalCheck.maintenance("n1", null, "", LocalCheck.FROM_LEADER));
    assertThat(used(state)).containsExactlyInAnyOrder(":own", ":agent");
  }

  @Test
  void writesTheNodeFirstWithTheAgentsToken() {
    LocalState state = state(tokens("", "agent", "", true));
    add(state, "a", "own", Origin.REMOTE);
    List<SyncStep> first = state.firstSteps();
    assertThat(first).extracting(SyncStep::token).containsExactly("agent");
    assertThat(((Register) first.getFirst().command()).service()).isEmpty();
    first.forEach(step -> step.covers().forEach(state::markSynced));
    assertThat(state.firstSteps()).isEmpty();
    assertThat(state.steps())
        .extracting(step -> ((Register) step.command()).skipNodeUpdate())
        .containsExactly(true);
  }

  @Test
  void sendsNoTokensWithoutAccessControl() {
    LocalState state = state(tokens("default", "agent", "file", false));
    add(state, "a", "own", Origin.REMOTE);
    assertThat(state.firstSteps()).isEmpty();
    assertThat(used(state)).containsExactly("a:");
  }
}
