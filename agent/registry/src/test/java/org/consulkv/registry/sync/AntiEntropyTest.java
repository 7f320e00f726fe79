package org.consulkv.registry.sync;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.registry.local.SimulatedAgent;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Service;
import org.junit.jupiter.api.Test;

class AntiEntropyTest {
  /// More than the maximum time between two full syncs.
  private static final Duration FULL_ROUND = ofMinutes(2).plusSeconds(1);

  private final SimulatedAgent agent = new SimulatedAgent().started();

  @Test
  void reportsAChangeAsSyncedAfterARoundThatBeganAfterIt() {
    var rounds = new ArrayDeque<Runnable>();
    SimulatedAgent slow = new SimulatedAgent().started(rounds::add);
    slow.service("{\"Name\":\"web\"}");
    CompletableFuture<Void> synced = slow.synced();

    rounds.remove().run();
    assertThat(synced).isNotDone();
    rounds.remove().run();

    assertThat(synced).isCompleted();
    assertThat(slow.catalogIds()).containsExactly("web");
    assertThat(slow.synced()).isCompleted();
  }

  @Test
  void doesNotLetAChangeWaitForARetry() {
    var rounds = new ArrayDeque<Runnable>();
    SimulatedAgent slow = new SimulatedAgent().started(rounds::add);
    slow.log.failWith(LogException.Reason.STORAGE);
    slow.service("{\"Name\":\"web\"}");
    CompletableFuture<Void> synced = slow.synced();

    rounds.remove().run();

    assertThat(synced).isCompleted();
    assertThat(slow.catalogIds()).isEmpty();
  }

  @Test
  void pausesALimitedTokenAndWritesOnlyItsLatestState() {
    var limited = new SimulatedAgent();
    var catalog = new LimitedCatalog(limited.catalog);
    limited.started(Runnable::run, catalog);
    catalog.refuses = true;
    limited.service("{\"Name\":\"web\"}");
    int before = catalog.changes;

    for (int i = 0; i < 10; i++) {
      limited.service("{\"Name\":\"brief\"}");
      limited.registrations.deregisterService("brief");
    }
    catalog.refuses = false;
    limited.time.advance(SyncIntervals.DEFAULT.leaderRetry().multipliedBy(2));

    assertThat(limited.catalogIds()).containsExactly("web");
    assertThat(catalog.changes - before).as("no removal of what was never written").isEqualTo(1);
  }

  private static final class LimitedCatalog implements AntiEntropy.Catalog {
    private final NodeCatalog catalog;
    private boolean refuses;
    private int changes;

    LimitedCatalog(NodeCatalog catalog) {
      this.catalog = catalog;
    }

    @Override
    public CompletableFuture<Void> change(CatalogCommand command, String token) {
      changes++;
      return refuses
          ? CompletableFuture.failedFuture(new ApiException(ErrorKind.TOO_MANY_REQUESTS, "limited"))
          : catalog.change(command, token);
    }

    @Override
    public CompletableFuture<CatalogView> view() {
      return catalog.view();
    }
  }

  @Test
  void writesAServiceWithItsChecksAtOnceAndAsOneChange() {
    agent.service(
        "{\"Name\":\"web\",\"Port\":80,\"Check\":{\"TTL\":\"9h\",\"Status\":\"passing\"}}");
    assertThat(agent.catalogIds()).containsExactly("web", "service:web");
    Service service = agent.catalogServices().getFirst();
    assertThat(agent.catalogCheck("service:web").createIndex()).isEqualTo(service.createIndex());
  }

  @Test
  void removesAServiceWithItsChecksAtOnce() {
    agent.service("{\"Name\":\"web\",\"Check\":{\"TTL\":\"9h\"}}");
    agent.registrations.deregisterService("web");
    assertThat(agent.catalogIds()).isEmpty();
  }

  @Test
  void givesTheChecksOfAServiceItsNewName() {
    agent.service("{\"ID\":\"w\",\"Name\":\"web\",\"Check\":{\"TTL\":\"9h\"}}");
    agent.service("{\"ID\":\"w\",\"Name\":\"site\"}");
    assertThat(agent.catalogCheck("service:w").serviceName()).isEqualTo("site");
  }

  @Test
  void writesACheckThatChangedWithoutItsService() {
    agent.service("{\"Name\":\"web\",\"Check\":{\"TTL\":\"9h\"}}");
    long before = agent.catalogServices().getFirst().modifyIndex();
    agent.result("service:web", CheckStatus.PASSING, "fine");
    assertThat(agent.catalogCheck("service:web").status()).isEqualTo("passing");
    assertThat(agent.catalogServices().getFirst().modifyIndex()).isEqualTo(before);
  }

  @Test
  void restoresWhatOthersRemovedFromTheCatalog() {
    agent.service("{\"Name\":\"web\",\"Check\":{\"TTL\":\"9h\"}}");
    agent.changeCatalog(new Deregister("node1", "web", ""));
    assertThat(agent.catalogIds()).isEmpty();
    agent.time.advance(FULL_ROUND);
    assertThat(agent.catalogIds()).containsExactly("web", "service:web");
  }

  @Test
  void restoresTheRemovedNode() {
    agent.check("{\"ID\":\"disk\",\"Name\":\"disk\",\"TTL\":\"9h\"}");
    agent.changeCatalog(new Deregister("node1", "", ""));
    agent.time.advance(FULL_ROUND);
    assertThat(agent.catalogIds()).containsExactly("disk");
  }

  @Test
  void removesWhatOthersAddedToItsNode() {
    agent.changeCatalog(
        new Register(
            agent.state.node(),
            true,
            Optional.of(Service.of("node1", "ghost", "ghost", 1)),
            List.of()));
    agent.time.advance(FULL_ROUND);
    assertThat(agent.catalogIds()).isEmpty();
  }

  @Test
  void keepsForeignTagsIfTheServiceAllowsThem() {
    agent.service("{\"Name\":\"web\",\"Tags\":[\"a\"],\"EnableTagOverride\":true}");
    retag("web", true, "b");
    agent.time.advance(FULL_ROUND);
    assertThat(agent.catalogServices().getFirst().tags()).containsExactly("b");
    assertThat(agent.state.service("web").orElseThrow().service().tags()).containsExactly("b");
  }

  @Test
  void revertsForeignTagsUnlessTheServiceAllowsThem() {
    agent.service("{\"Name\":\"web\",\"Tags\":[\"a\"]}");
    retag("web", false, "b");
    agent.time.advance(FULL_ROUND);
    assertThat(agent.catalogServices().getFirst().tags()).containsExactly("a");
  }

  private void retag(String id, boolean override, String tag) {
    Service service =
        Service.of("node1", id, id, 0).toBuilder()
            .tags(List.of(tag))
            .enableTagOverride(override)
            .build();
    agent.changeCatalog(new Register(agent.state.node(), true, Optional.of(service), List.of()));
  }

  @Test
  void defersOutputOnlyChangesByHalfToOneAndAHalfIntervals() {
    agent.check("{\"ID\":\"disk\",\"Name\":\"disk\",\"TTL\":\"9h\"}");
    agent.result("disk", CheckStatus.PASSING, "first");
    agent.result("disk", CheckStatus.PASSING, "second");
    agent.time.advance(ofSeconds(149));
    assertThat(agent.catalogCheck("disk").output()).isEqualTo("first");
    agent.result("disk", CheckStatus.PASSING, "third");
    agent.time.advance(ofSeconds(301));
    assertThat(agent.catalogCheck("disk").output()).isEqualTo("third");
  }

  @Test
  void writesTheFirstOutputOfAFailingCheckAtOnce() {
    agent.check("{\"ID\":\"disk\",\"Name\":\"disk\",\"TTL\":\"9h\"}");
    agent.result("disk", CheckStatus.CRITICAL, "first");
    agent.result("disk", CheckStatus.CRITICAL, "second");
    assertThat(agent.catalogCheck("disk").output()).isEqualTo("first");
  }

  @Test
  void writesDeferredOutputWithTheNextStatus() {
    agent.check("{\"ID\":\"disk\",\"Name\":\"disk\",\"TTL\":\"9h\"}");
    agent.result("disk", CheckStatus.PASSING, "first");
    agent.result("disk", CheckStatus.PASSING, "second");
    agent.result("disk", CheckStatus.WARNING, "third");
    assertThat(agent.catalogCheck("disk").output()).isEqualTo("third");
  }

  @Test
  void writesNothingWithoutAChange() {
    agent.service("{\"Name\":\"web\",\"Check\":{\"TTL\":\"9h\"}}");
    long index = agent.store.snapshot().index();
    agent.service("{\"Name\":\"web\",\"Check\":{\"TTL\":\"9h\"}}");
    agent.time.advance(ofMinutes(30));
    assertThat(agent.store.snapshot().index()).isEqualTo(index);
  }

  @Test
  void syncsSoonAfterALeaderWasElected() {
    agent.log.lead(false);
    agent.service("{\"Name\":\"web\"}");
    agent.time.advance(ofMinutes(3));
    assertThat(agent.catalogIds()).isEmpty();
    agent.log.lead(true);
    agent.time.advance(ofSeconds(7));
    assertThat(agent.catalogIds()).containsExactly("web");
  }

  @Test
  void retriesSoonWhenAServerIsDiscovered() {
    agent.log.failWith(Reason.STORAGE);
    agent.service("{\"Name\":\"web\"}");
    agent.log.failWith(null);
    agent.discoverServer();
    agent.time.advance(ofSeconds(3));
    assertThat(agent.catalogIds()).containsExactly("web");
  }

  @Test
  void retriesAfterAChangeFailed() {
    agent.log.failWith(Reason.STORAGE);
    agent.service("{\"Name\":\"web\"}");
    agent.log.failWith(null);
    agent.time.advance(ofSeconds(31));
    assertThat(agent.catalogIds()).containsExactly("web");
  }
}
