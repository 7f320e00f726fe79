package org.consulkv.cache.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.checks.CheckRunners;
import org.consulkv.checks.CheckSettings;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.checks.probe.network.CheckTls;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.config.definition.ServiceDefinitionReader;
import org.consulkv.hcl.JsonSyntaxParser;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.registry.local.DeferredOutputs;
import org.consulkv.registry.local.LocalState;
import org.consulkv.registry.local.Registrations;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.server.discovery.catalog.ServiceSubject;
import org.consulkv.server.engine.view.Position;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.SyntaxFields;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The agent `n1` has a view in which `web` passes on itself and on `n2`, and then loses the
/// servers.
class LocalOverlayTest {
  private final VirtualTime time = new VirtualTime();
  private final SeededRandomSource random = new SeededRandomSource(1);
  private final LocalState state =
      new LocalState(
          Writes.node("n1", "10.0.0.1"),
          time,
          new DeferredOutputs(time, random, Duration.ZERO),
          AgentTokens.DISABLED);
  private final CheckRunners runners =
      new CheckRunners(
          CheckSettings.DEFAULT,
          time,
          time,
          random,
          (_, _, _) -> () -> {},
          state,
          CheckRunners.Probers.SYSTEM.open(() -> CheckTls.SYSTEM, time, false));
  private final Registrations registrations =
      new Registrations(
          state, runners, CheckSettings.DEFAULT, Optional.empty(), time, time, Runnable::run);
  private final LocalOverlay overlay = new LocalOverlay(state);
  private final View<Health> view = viewOf(instance("n1"), instance("n2"));

  @BeforeEach
  void register() throws SyntaxException, JsonDecodeException {
    String json = "{\"Name\":\"web\",\"Check\":{\"CheckID\":\"up\",\"TTL\":\"1h\"}}";
    registrations.register(
        ServiceDefinitionReader.read(new SyntaxFields(JsonSyntaxParser.parse(json))),
        Origin.REMOTE,
        false);
  }

  @Test
  void aCheckThatHasNotRunYetChangesNothing() {
    assertThat(overlay.apply(view)).isSameAs(view);
  }

  @Test
  void onlyTheLocalInstanceFailsAndRecoversWithItsCheck() {
    registrations.heartbeat("up", CheckStatus.CRITICAL, "down");
    assertThat(checks(view)).containsExactly("n1 up critical", "n2 up passing");

    registrations.heartbeat("up", CheckStatus.PASSING, "");
    assertThat(checks(view)).containsExactly("n1 up passing", "n2 up passing");
  }

  @Test
  void newOutputAloneKeepsTheView() {
    registrations.heartbeat("up", CheckStatus.PASSING, "other output");

    assertThat(overlay.apply(view)).isSameAs(view);
  }

  @Test
  void removesADeregisteredInstance() {
    registrations.deregisterService("web");

    assertThat(checks(view)).containsExactly("n2 up passing");
  }

  @Test
  void addsMaintenanceThatTheServersDoNotKnow() {
    registrations.maintainNode(true, "", "");

    assertThat(checks(view))
        .containsExactly("n1 up passing", "n1 _node_maintenance critical", "n2 up passing");
  }

  @Test
  void dropsMaintenanceThatHasEndedButKeepsOtherFailures() {
    Health known = instance("n1");
    List<Check> failures =
        List.of(
            Writes.check("n1", "", Check.NODE_MAINTENANCE, Check.CRITICAL),
            Writes.check("n1", "", "external", Check.CRITICAL));

    assertThat(checks(viewOf(new Health(known.node(), known.service(), failures))))
        .containsExactly("n1 external critical");
  }

  @Test
  void leavesANodeOfTheSameNameInAnotherDatacenterAlone() {
    Health local = instance("n1");
    var node = new Node("", "n1", "10.9.0.1", "dc2", null, null, Locality.NONE, 0, 0);
    registrations.deregisterService("web");

    assertThat(checks(viewOf(new Health(node, local.service(), local.checks()))))
        .containsExactly("n1 up passing");
  }

  private List<String> checks(View<Health> known) {
    return overlay.apply(known).rows().stream()
        .map(Health.class::cast)
        .flatMap(instance -> instance.checks().stream())
        .map(check -> check.node() + " " + check.id() + " " + check.status())
        .toList();
  }

  private static Health instance(String node) {
    return new Health(
        Writes.node(node, "10.0.0.1"),
        Service.of(node, "web", "web", 80),
        List.of(Writes.check(node, "web", "up", Check.PASSING)));
  }

  private static View<Health> viewOf(Health... instances) {
    var head = new View.Head(new Position(1, 1, 1), 0, false, false);
    return View.of(new ServiceSubject("web"), head, List.of(instances));
  }
}
