package org.consulkv.server.discovery.agentless;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Registrant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ImplicitChecksTest {
  private final AgentlessServer web = new AgentlessServer();

  private void register(String id, String address) {
    web.node
        .run(
            new AgentlessRegistration(
                Optional.of(AgentlessServer.instance(id, address)),
                List.of(),
                false,
                Registrant.UNKNOWN,
                ZERO))
        .join();
  }

  private List<Check> checks() {
    return web.state().rows(CatalogTables.CHECKS).toList().stream()
        .filter(check -> AgentlessNode.hasName(check.node()))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1024})
  void anInstanceIsProbedUntilACheckArrives(int idLength) {
    String id = "a".repeat(idLength);
    register(id, "10.0.0.1");
    assertThat(checks()).map(Check::type).containsExactly("tcp");
    assertThat(checks()).map(Check::status).containsExactly(Check.PASSING);

    web.register(AgentlessServer.ttl(id, ZERO), "10.0.0.1");
    assertThat(checks()).map(Check::id).containsExactly(id);

    register(id, "10.0.0.1");
    assertThat(checks()).map(Check::id).containsExactly(id);
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "not a host"})
  void oneThatCannotBeProbedTurnsCriticalAndStays(String address) {
    web.node.server.configureAgentlessRemoval(ofMinutes(1));
    register("a", address);
    web.node.time.advance(ofSeconds(10));
    assertThat(checks()).map(Check::status).containsExactly(Check.PASSING);

    web.node.time.advance(ofMinutes(10));

    assertThat(checks()).map(Check::status).containsExactly(Check.CRITICAL);
    assertThat(checks().getFirst().output()).contains("TTL check", "node:write");
  }

  @Test
  void anInstanceThatAnEarlierReleaseHasStoredGetsOne() {
    var stored = Optional.of(AgentlessServer.instance("a", "10.0.0.1"));
    web.node
        .server
        .writes()
        .propose(
            new AgentlessCommand.Register("dc1", stored, List.of(), false, 0, Registrant.UNKNOWN))
        .join();

    web.node.time.advance(ofSeconds(5));

    assertThat(checks()).map(Check::type).containsExactly("tcp");
  }

  @Test
  void anInstanceWhoseLastCheckIsRemovedGetsOne() {
    web.start("a", ZERO);
    web.node.time.advance(ofSeconds(5));
    var removal = new CatalogCommand.Deregister(AgentlessNode.NAME, "", "a", "web");
    web.node.server.writes().propose(removal).join();

    web.node.time.advance(ofSeconds(5));

    assertThat(checks()).map(Check::type).containsExactly("tcp");
  }
}
