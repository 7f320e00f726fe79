package org.consulkv.registry.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.checks.CheckSettings;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.definition.Probe;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.checks.schedule.AliasSource;
import org.consulkv.checks.schedule.AliasSource.Aliased;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.server.discovery.catalog.AliasTarget;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocalAliasSourceTest {
  private final SimulatedAgent agent = new SimulatedAgent().started();
  private final BlockingQueue<Optional<List<Aliased>>> reported = new LinkedBlockingQueue<>();

  @BeforeEach
  void register() {
    agent.service("{\"Name\":\"db\",\"Check\":{\"TTL\":\"9h\",\"Status\":\"passing\"}}");
    agent.service("{\"Name\":\"web\",\"Check\":{\"CheckID\":\"a\",\"AliasService\":\"db\"}}");
  }

  @Test
  void mirrorsALocalService() {
    assertThat(agent.catalogCheck("a").status()).isEqualTo("passing");
    agent.result("service:db", CheckStatus.CRITICAL, "down");
    assertThat(agent.catalogCheck("a").status()).isEqualTo("critical");
    agent.result("service:db", CheckStatus.PASSING, "up");
    assertThat(agent.catalogCheck("a").status()).isEqualTo("passing");
  }

  @Test
  void aLocalServiceFailsWithItsNode() {
    agent.check("{\"CheckID\":\"disk\",\"Name\":\"disk\",\"TTL\":\"9h\",\"Status\":\"passing\"}");
    agent.result("disk", CheckStatus.CRITICAL, "full");
    assertThat(local("a").status()).isEqualTo("critical");
    agent.result("disk", CheckStatus.PASSING, "");
    assertThat(local("a").status()).isEqualTo("passing");
  }

  @Test
  void aliasesOfTheNodeDoNotKeepEachOtherCritical() {
    agent.check(alias("one", "", "db"));
    agent.check(alias("two", "", "db"));
    agent.result("service:db", CheckStatus.CRITICAL, "down");
    agent.result("service:db", CheckStatus.PASSING, "up");

    assertThat(local("one").status()).isEqualTo("passing");
    assertThat(local("two").status()).isEqualTo("passing");
  }

  @Test
  void isStartingUntilALocalTargetHasAResult() {
    agent.service("{\"Name\":\"new\",\"Check\":{\"TTL\":\"9h\"}}");
    agent.check(alias("one", "web", "new"));
    assertThat(agent.catalogCheck("one").output()).matches(StartingOutput::matches);

    agent.result("service:new", CheckStatus.CRITICAL, "");
    assertThat(agent.catalogCheck("one").output()).doesNotContain(StartingOutput.TEXT);
  }

  @ParameterizedTest
  @CsvSource({"dead, dead", "'', " + StartingOutput.TEXT})
  void aServiceOfAnotherNodeFailsOrStartsWithThatNode(String output, String seen)
      throws InterruptedException {
    AliasSource source =
        new LocalAliasSource(
            agent.state,
            CatalogCheckSource.of(agent.cluster, agent.time, Backoff.EVERY_SECOND),
            Optional.empty(),
            () -> "",
            false,
            agent.time);
    Node other = new Node("", "other", "10.0.0.2", "dc1", null, null, Locality.NONE, 0, 0);
    Service db = Service.of("other", "db", "db", 5432);
    Check serf = Check.of("other", "serfHealth", "serf", "").withResult("critical", output);
    agent.changeCatalog(new Register(other, false, Optional.of(db), List.of(serf)));
    CheckDefinition alias = SimulatedAgent.checkOf("{\"CheckID\":\"a\",\"AliasNode\":\"other\"}");

    try (var _ = source.watch(alias, new Probe.Alias("other", "db"), reported::add)) {
      assertThat(next())
          .contains(List.of(new Aliased("serfHealth", "serf", CheckStatus.CRITICAL, seen)));
    }
  }

  @Test
  void isCriticalWithoutTheService() {
    agent.registrations.deregisterService("db");
    assertThat(agent.catalogCheck("a").status()).isEqualTo("critical");
  }

  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void settlesIfAliasesMirrorEachOther() {
    agent.check(alias("one", "web", "web"));
    agent.check(alias("two", "web", "web"));
    agent.time.advance(Duration.ofSeconds(10));
    Check settled = local("one");
    agent.time.advance(Duration.ofSeconds(10));

    assertThat(local("one")).isSameAs(settled);
    assertThat(settled.output()).hasSizeLessThan(CheckSettings.DEFAULT.outputMaxSize() + 100);
  }

  @Test
  void followsALongChainInSteps() {
    SimulatedAgent chain = new SimulatedAgent();
    chain.service("{\"Name\":\"s0\",\"Check\":{\"TTL\":\"9h\",\"Status\":\"passing\"}}");
    int length = 2000;
    for (int i = 1; i <= length; i++) {
      chain.service("{\"Name\":\"s" + i + "\"}");
      chain.check(alias("c" + i, "s" + i, "s" + (i - 1)));
    }

    chain.result("service:s0", CheckStatus.WARNING, "slow");

    assertThat(chain.state.check("c10").orElseThrow().check().status()).isEqualTo("warning");
    assertThat(chain.state.check("c" + length).orElseThrow().check().status()).isEqualTo("passing");
    chain.time.advance(Duration.ofSeconds(1));
    assertThat(chain.state.check("c" + length).orElseThrow().check().status()).isEqualTo("warning");
  }

  private static String alias(String id, String service, String target) {
    return "{\"CheckID\":\"%s\",\"Name\":\"%s\",\"ServiceID\":\"%s\",\"AliasService\":\"%s\"}"
        .formatted(id, id, service, target);
  }

  private Check local(String id) {
    return agent.state.check(id).orElseThrow().check();
  }

  @Test
  void mirrorsAnotherNode() throws InterruptedException {
    AliasSource source =
        new LocalAliasSource(
            agent.state,
            CatalogCheckSource.of(agent.cluster, agent.time, Backoff.EVERY_SECOND),
            Optional.empty(),
            () -> "",
            false,
            agent.time);
    CheckDefinition alias = SimulatedAgent.checkOf("{\"CheckID\":\"a\",\"AliasNode\":\"other\"}");
    try (AliasSource.AliasWatch _ =
        source.watch(alias, new Probe.Alias("other", ""), reported::add)) {
      assertThat(next()).isEmpty();
      Node other = new Node("", "other", "10.0.0.2", "dc1", null, null, Locality.NONE, 0, 0);
      agent.changeCatalog(
          new Register(
              other,
              false,
              Optional.empty(),
              List.of(Check.of("other", "disk", "disk", "warning"))));
      assertThat(next()).contains(List.of(new Aliased("disk", "disk", CheckStatus.WARNING, "")));
      agent.changeCatalog(new Deregister("other", "", ""));
      assertThat(next()).isEmpty();
    }
  }

  @Test
  void readsOnlyTheStartOfTheWorstCheckFromTheCatalog() {
    Check large = Check.of("other", "b", "b", "").withResult("critical", "x".repeat(100_000));
    agent.changeCatalog(
        new Register(
            new Node("", "other", "10.0.0.2", "dc1", null, null, Locality.NONE, 0, 0),
            false,
            Optional.empty(),
            List.of(Check.of("other", "a", "a", "warning"), large)));

    var found =
        agent
            .server
            .gateway()
            .read(Envelope.ofSystem(), new AliasTarget("other", ""), QueryOptions.STALE)
            .join();

    assertThat(found.value().orElseThrow().stream().map(Check::id)).containsExactly("b");
    assertThat(found.value().orElseThrow().getFirst().output()).hasSizeLessThan(20_000);
  }

  @Test
  void noticesTheRemovalOfANodeWithoutChecks() throws InterruptedException {
    Node other = new Node("", "other", "10.0.0.2", "dc1", null, null, Locality.NONE, 0, 0);
    agent.changeCatalog(new Register(other, false, Optional.empty(), List.of()));
    var source = CatalogCheckSource.of(agent.cluster, agent.time, Backoff.EVERY_SECOND);

    try (var _ = source.watch(new Probe.Alias("other", ""), () -> "", reported::add)) {
      assertThat(reported.poll(10, TimeUnit.SECONDS)).isPresent();
      agent.changeCatalog(new Deregister("other", "", ""));

      assertThat(reported.poll(10, TimeUnit.SECONDS)).isEmpty();
    }
  }

  @Test
  void retriesAfterAFailedQuery() throws InterruptedException {
    Optional<List<Check>> checks = Optional.of(List.of());
    var later = new CompletableFuture<Indexed<Optional<List<Check>>>>();
    var failed = new AtomicBoolean();
    try (var _ =
        CatalogAliasWatch.start(
            index -> {
              if (!failed.getAndSet(true)) {
                return CompletableFuture.failedFuture(
                    new ApiException(ErrorKind.FORBIDDEN, "Permission denied"));
              }
              return index == 0
                  ? CompletableFuture.completedFuture(new Indexed<>(1, checks))
                  : later;
            },
            "node1",
            agent.time,
            Backoff.EVERY_SECOND,
            reported::add)) {
      assertThat(next()).isEmpty();

      agent.time.advance(Backoff.EVERY_SECOND.pause(1));
      assertThat(next()).isEqualTo(checks);
    }
  }

  @Test
  void reportsNothingWhileNoServerAnswers() {
    var noServers = new ApiException(ErrorKind.REFUSED, "No known Consul servers");
    try (var _ =
        CatalogAliasWatch.start(
            _ -> CompletableFuture.failedFuture(noServers),
            "node2",
            agent.time,
            Backoff.EVERY_SECOND,
            reported::add)) {
      assertThat(reported).isEmpty(); // the first query fails on this thread
    }
  }

  /// The next value that the watch reports.
  private Optional<List<Aliased>> next() throws InterruptedException {
    Optional<List<Aliased>> next = reported.poll(10, TimeUnit.SECONDS);
    if (next == null) {
      throw new AssertionError("the watch reported nothing within 10 s");
    }
    return next;
  }
}
