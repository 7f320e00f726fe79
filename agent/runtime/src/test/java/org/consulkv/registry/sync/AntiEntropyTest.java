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
import org.consulkv.state.catalog.Check;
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
    limited.time.advance(SyncIntervals.DEFAULT.retry());

    assertThat(limited.catalogIds()).containsExactly("web");
    assertThat(catalog.changes - before).as("no removal of what was never written").isEqualTo(1);
  }

  @Test
  void removesTheFormerChecksOfAServiceThatReturnsBeforeItsRemovalIsWritten() {
    var limited = new SimulatedAgent();
    var catalog = new LimitedCatalog(limited.catalog);
    limited.started(Runnable::run, catalog);
    limited.service("{\"Name\":\"web\",\"Check\":{\"TTL\":\"9h\"}}");
    limited.registrations.maintainService("web", true, "", "");
    catalog.refuses = true;
    limited.registrations.deregisterService("web");
    limited.service("{\"Name\":\"web\",\"Check\":{\"TTL\":\"9h\"}}");
    catalog.refuses = false;
    limited.time.advance(Duration.ofSeconds(20));

    assertThat(limited.catalogIds()).containsExactly("web", "service:web");
  }

  @Test
  void writesFailedChecksAndRemovalsAtOnceWhileAnOverloadRefusesTheRest() {
    var busy = new SimulatedAgent();
    var catalog = new LimitedCatalog(busy.catalog);
    busy.started(Runnable::run, catalog);
    busy.service("{\"Name\":\"web\",\"Check\":{\"TTL\":\"9h\",\"Status\":\"passing\"}}");
    busy.service("{\"Name\":\"old\"}");
    catalog.overloaded = true;
    busy.service("{\"Name\":\"new\"}");
    busy.time.advance(Duration.ofMinutes(3)); // a full round is refused too

    busy.result("service:web", CheckStatus.CRITICAL, "down");
    busy.registrations.deregisterService("old");

    assertThat(busy.catalogCheck("service:web").status()).isEqualTo("critical");
    assertThat(busy.catalogIds()).containsExactly("web", "service:web");
    catalog.overloaded = false;
    busy.time.advance(SyncIntervals.DEFAULT.retry().multipliedBy(2));
    assertThat(busy.catalogIds()).contains("new");
  }

  @Test
  void doesNotAnswerEachLocalChangeWithRequestsDuringAnOverload() {
    var busy = new SimulatedAgent();
    var catalog = new LimitedCatalog(busy.catalog);
    busy.started(Runnable::run, catalog);
    catalog.overloaded = true;
    int before = catalog.changes + catalog.views;

    for (int port = 1; port <= 1000; port++) {
      busy.service("{\"Name\":\"web\",\"Port\":" + port + "}");
      busy.time.advance(Duration.ofMillis(30));
    }

    assertThat(catalog.changes + catalog.views - before).isBetween(10, 21);
  }

  private static final class LimitedCatalog implements AntiEntropy.Catalog {
    private final NodeCatalog catalog;
    private boolean refuses;
    private boolean unreachable;
    private boolean denies;

    /// Refuses reads and the registration of services.
    private boolean overloaded;

    private int views;
    private boolean lacksFailCheck;
    private int changes;

    LimitedCatalog(NodeCatalog catalog) {
      this.catalog = catalog;
    }

    @Override
    public CompletableFuture<Void> change(CatalogCommand command, String token) {
      changes++;
      if (overloaded
          && command instanceof CatalogCommand.Register register
          && register.service().isPresent()) {
        return busy();
      }
      if (denies) {
        return CompletableFuture.failedFuture(new ApiException(ErrorKind.FORBIDDEN, "denied"));
      }
      if (unreachable) {
        return lost();
      }
      return refuses
          ? CompletableFuture.failedFuture(new ApiException(ErrorKind.TOO_MANY_REQUESTS, "limited"))
          : catalog.change(command, token);
    }

    @Override
    public CompletableFuture<CatalogView> view() {
      views++;
      if (overloaded) {
        return busy();
      }
      return unreachable ? lost() : catalog.view();
    }

    @Override
    public CompletableFuture<Void> recover(Check check) {
      return catalog.recover(check);
    }

    @Override
    public CompletableFuture<Void> fail(Check check) {
      return lacksFailCheck
          ? CompletableFuture.failedFuture(new ApiException(ErrorKind.NO_LEADER, "unknown method"))
          : catalog.fail(check);
    }

    private static <T> CompletableFuture<T> busy() {
      return CompletableFuture.failedFuture(new ApiException(ErrorKind.OVERLOADED, "busy"));
    }

    private static <T> CompletableFuture<T> lost() {
      return CompletableFuture.failedFuture(new ApiException(ErrorKind.UNKNOWN_OUTCOME, "lost"));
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
  void writesAChangeAtOnceAfterAnOutage() {
    var cutOff = new SimulatedAgent();
    var catalog = new LimitedCatalog(cutOff.catalog);
    cutOff.started(Runnable::run, catalog);
    cutOff.service("{\"Name\":\"web\",\"Check\":{\"TTL\":\"9h\",\"Status\":\"passing\"}}");
    catalog.unreachable = true;
    cutOff.time.advance(ofMinutes(5));
    catalog.unreachable = false;

    cutOff.result("service:web", CheckStatus.CRITICAL, "down");

    assertThat(cutOff.catalogCheck("service:web").status()).isEqualTo("critical");
  }

  @Test
  void writesTheChangesOfAnOutageWithinSecondsOfItsEnd() {
    var cutOff = new SimulatedAgent();
    var catalog = new LimitedCatalog(cutOff.catalog);
    cutOff.started(Runnable::run, catalog);
    for (int outage = 1; outage <= 5; outage++) {
      catalog.unreachable = true;
      cutOff.service("{\"Name\":\"web" + outage + "\"}");
      cutOff.time.advance(ofMinutes(outage));
      catalog.unreachable = false;

      cutOff.time.advance(ofSeconds(3));

      assertThat(cutOff.catalogIds()).hasSize(outage);
    }
  }

  @Test
  void reportsAFailureWhenTheServersHaveBeenUpgraded() {
    var denied = new SimulatedAgent();
    var catalog = new LimitedCatalog(denied.catalog);
    denied.started(Runnable::run, catalog);
    denied.service("{\"Name\":\"web\",\"Check\":{\"TTL\":\"9h\",\"Status\":\"passing\"}}");
    catalog.denies = true;
    catalog.lacksFailCheck = true;
    denied.result("service:web", CheckStatus.CRITICAL, "down");
    denied.time.advance(ofMinutes(10));
    assertThat(denied.state.refusedCount()).isOne();

    catalog.lacksFailCheck = false;
    denied.time.advance(ofSeconds(5));

    assertThat(denied.catalogCheck("service:web").output()).isEqualTo("down");
    long index = denied.store.snapshot().index();
    denied.time.advance(ofMinutes(10));
    assertThat(denied.store.snapshot().index()).as("retries write nothing").isEqualTo(index);
  }

  /// As after a restart with a saved token that was deleted.
  @Test
  void doesNotFailAProbeThatHasNoResultYet() {
    var denied = new SimulatedAgent();
    var catalog = new LimitedCatalog(denied.catalog);
    denied.started(Runnable::run, catalog);
    denied.service("{\"Name\":\"web\",\"Check\":{\"TCP\":\"127.0.0.1:1\",\"Interval\":\"9h\"}}");
    denied.runners.stop("service:web");
    Check passing = denied.catalogCheck("service:web").withResult(Check.PASSING, "");
    denied.changeCatalog(
        new Register(denied.state.node(), true, Optional.empty(), List.of(passing)));
    catalog.denies = true;

    denied.time.advance(FULL_ROUND);
    assertThat(denied.catalogCheck("service:web").status()).isEqualTo("passing");

    denied.result("service:web", CheckStatus.CRITICAL, "");
    denied.time.advance(ofSeconds(5));
    assertThat(denied.catalogCheck("service:web").status()).isEqualTo("critical");
  }

  @Test
  void aRefusedServiceDelaysNoOtherChange() {
    agent.service("{\"Name\":\"web\",\"Check\":{\"TTL\":\"9h\",\"Status\":\"passing\"}}");
    agent.log.failWith(Reason.STORAGE);
    agent.service("{\"Name\":\"large\"}");
    agent.log.failWith(null);

    agent.result("service:web", CheckStatus.CRITICAL, "down");

    assertThat(agent.catalogCheck("service:web").status()).isEqualTo("critical");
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

  /// Registers an instance whose probe has this status, and then refuses its token.
  private static SimulatedAgent withRefusedProbe(CheckStatus status) {
    var denied = new SimulatedAgent();
    var catalog = new LimitedCatalog(denied.catalog);
    denied.started(Runnable::run, catalog);
    denied.service("{\"Name\":\"web\",\"Check\":{\"TCP\":\"127.0.0.1:1\",\"Interval\":\"9h\"}}");
    denied.runners.stop("service:web");
    denied.result("service:web", status, "first");
    denied.time.advance(ofSeconds(5));
    catalog.denies = true;
    return denied;
  }

  @Test
  void followsEveryStatusOfAProbeWhoseTokenIsRefused() {
    SimulatedAgent denied = withRefusedProbe(CheckStatus.PASSING);

    for (CheckStatus status :
        List.of(
            CheckStatus.CRITICAL, CheckStatus.PASSING, CheckStatus.WARNING, CheckStatus.PASSING)) {
      denied.result("service:web", status, "new output");
      denied.time.advance(ofSeconds(5));
      assertThat(denied.catalogCheck("service:web").status()).isEqualTo(status.text());
    }

    assertThat(denied.catalogCheck("service:web").output()).doesNotContain("new output");
    long index = denied.store.snapshot().index();
    denied.time.advance(ofMinutes(10));
    assertThat(denied.store.snapshot().index()).as("retries write nothing").isEqualTo(index);
  }

  @Test
  void doesNotListAnInstanceThatNeverPassedWithAValidToken() {
    SimulatedAgent denied = withRefusedProbe(CheckStatus.CRITICAL);

    denied.result("service:web", CheckStatus.PASSING, "");
    denied.time.advance(ofMinutes(10));

    assertThat(denied.catalogCheck("service:web").status()).isEqualTo("critical");
  }
}
