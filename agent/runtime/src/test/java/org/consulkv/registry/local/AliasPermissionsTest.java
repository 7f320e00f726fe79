package org.consulkv.registry.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.definition.Probe;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.checks.schedule.AliasSource.Aliased;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.server.engine.permission.TokenSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// An alias of the local service `db` shows only what the token of the alias may read.
class AliasPermissionsTest {
  private static final Rule READ_DB = new Rule(Resource.SERVICE, "db", false, Access.READ);
  private static final Rule READ_NODE = new Rule(Resource.NODE, "node1", false, Access.READ);

  private final SimulatedAgent agent = new SimulatedAgent();
  private final List<Rule> rules = new ArrayList<>();
  private final List<Optional<List<Aliased>>> reported = new ArrayList<>();
  private Optional<CompletableFuture<Void>> refresh = Optional.empty();

  @BeforeEach
  void register() {
    agent.service("{\"Name\":\"db\",\"Check\":{\"TTL\":\"9h\",\"Status\":\"passing\"}}");
    agent.check("{\"ID\":\"disk\",\"Name\":\"disk\",\"TTL\":\"9h\"}");
    agent.result("disk", CheckStatus.CRITICAL, "secret");
  }

  @Test
  void hidesTheTargetUntilTheTokenMayReadIt() {
    watch();
    assertThat(reported).containsExactly(Optional.empty());

    rules.addAll(List.of(READ_DB, READ_NODE));
    agent.time.advance(Duration.ofMinutes(1));

    assertThat(reported.getLast().orElseThrow()).extracting(Aliased::output).contains("secret");
  }

  @Test
  void showsOnlyTheStatusOfTheNodeWithoutThePermissionToReadIt() {
    rules.add(READ_DB);

    watch();

    assertThat(reported.getLast().orElseThrow())
        .contains(new Aliased("", "a check of the node", CheckStatus.CRITICAL, ""))
        .hasSize(2);
  }

  /// The permissions that a client agent has cached may be outdated.
  @Test
  void reportsADenialOnlyAfterThePermissionsWereFetchedAgain() {
    var fetched = new CompletableFuture<Void>();
    refresh = Optional.of(fetched);
    watch();
    assertThat(reported).isEmpty();

    fetched.complete(null);

    assertThat(reported).containsExactly(Optional.empty());
  }

  private void watch() {
    agent.check(
        "{\"ID\":\"alias\",\"Name\":\"alias\",\"AliasService\":\"db\",\"Token\":\"caller\"}");
    CheckDefinition alias = agent.state.check("alias").map(LocalCheck::definition).orElseThrow();
    var source =
        new LocalAliasSource(
            agent.state,
            CatalogCheckSource.of(agent.cluster, agent.time, Backoff.EVERY_SECOND),
            Optional.of(new Tokens()),
            () -> "",
            false,
            agent.time);
    var _ = source.watch(alias, new Probe.Alias("", "db"), reported::add);
  }

  private final class Tokens implements TokenSource {
    @Override
    public ResolvedToken resolve(String secret) {
      return ResolvedToken.of(Authorizer.of(rules, false));
    }

    @Override
    public Optional<CompletableFuture<Void>> refresh(String secret) {
      return refresh;
    }

    @Override
    public CompletableFuture<Boolean> confirm(String secret) {
      return CompletableFuture.completedFuture(true);
    }
  }
}
