package org.consulkv.server.keyvalue.keycheck;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.state.catalog.Check.CRITICAL;
import static org.consulkv.state.catalog.Check.PASSING;
import static org.consulkv.state.catalog.Check.WARNING;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.consulkv.base.check.GraceOutput;
import org.consulkv.ports.LogException;
import org.consulkv.server.TestServer;
import org.consulkv.server.discovery.checks.Beat;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.health.KeyFailure;
import org.consulkv.state.health.KeyHealthCommand;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Key;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CriticalKeyReaperTest {
  private static final Duration TTL = ofSeconds(10);
  private static final Duration DELETE_AFTER = ofSeconds(30);
  private static final Duration SLACK = Duration.ofMillis(250);

  private final BoundKeys keys = new BoundKeys();
  private final TestServer node = keys.node;

  private void putNamed(String key, String check) {
    keys.put(
        key, new Binding(List.of(new Binding.CheckRef(BoundKeys.NODE, check)), null, DELETE_AFTER));
  }

  private void assertDeletedAfter(Duration time) {
    node.time.advance(time.minusNanos(1));
    assertThat(node.get("a")).isPresent();
    node.time.advance(SLACK);
    assertThat(node.get("a")).isEmpty();
  }

  private void assertExpiresAfter(Duration time) {
    node.time.advance(time.minusNanos(1));
    assertThat(keys.health("a").status()).isEqualTo(PASSING);
    node.time.advance(SLACK);
    assertThat(keys.health("a").status()).isEqualTo(CRITICAL);
  }

  @Test
  void logsOnlyTheHeartbeatsThatChangeSomethingAndOneExpiry() {
    keys.put("a", BoundKeys.ttl(TTL, Duration.ZERO));
    keys.heartbeat("a", PASSING);
    long index = keys.index();

    for (int i = 0; i < 20; i++) {
      node.time.advance(ofSeconds(9));
      keys.heartbeat("a", PASSING);
    }
    assertThat(keys.index()).isEqualTo(index);
    assertExpiresAfter(TTL);
    node.time.advance(ofMinutes(1));
    assertThat(keys.index()).isEqualTo(index + 1);

    keys.heartbeat("a", PASSING);
    assertExpiresAfter(TTL);
  }

  @Test
  void aLateLossOfPresenceCountsUnlessAHeartbeatHasFollowedIt() {
    keys.put("a", BoundKeys.ttl(TTL, Duration.ZERO));
    keys.heartbeat("a", PASSING);
    node.time.advance(ofSeconds(3));

    reportLoss(ofSeconds(4));
    assertThat(keys.health("a").status()).isEqualTo(PASSING);

    reportLoss(ofSeconds(2));
    assertThat(keys.health("a").status()).isEqualTo(CRITICAL);
  }

  private void reportLoss(Duration age) {
    send(Beat.loss("", age));
  }

  private void send(Beat beat) {
    node.run(new KeyCheckOperations.Heartbeat(Key.of("a"), "", beat)).join();
  }

  @Test
  void refusesAPresenceRequestThatAnotherOneHasOvertaken() {
    keys.put("a", BoundKeys.ttl(TTL, Duration.ZERO));
    Beat late = opening("late");
    send(opening("living"));

    assertThatThrownBy(() -> send(late)).hasMessageContaining("opened meanwhile");

    send(opening("newest"));
    send(Beat.loss("living", Duration.ZERO));
    assertThat(keys.health("a").status()).isEqualTo(PASSING);
  }

  private Beat opening(String request) {
    var read = new KeyCheckOperations.TtlCheckId(Key.of("a"));
    long index =
        node.server.gateway().read(Envelope.ofSystem(), read, QueryOptions.DEFAULT).join().index();
    return Beat.of(PASSING, "").opening(request).unlessOpenedAfter(index);
  }

  @Test
  void aNewLeaderKnowsWhichPresenceRequestIsTheLatest() {
    keys.put("a", BoundKeys.ttl(TTL, Duration.ZERO));
    send(Beat.of(PASSING, "").opening("first"));
    send(Beat.of(PASSING, "").opening("second"));
    send(Beat.of(PASSING, "a new output"));
    node.log.lead(false);
    node.log.lead(true);

    send(Beat.loss("first", Duration.ZERO));
    assertThat(keys.health("a").status()).isEqualTo(PASSING);

    send(Beat.loss("second", Duration.ZERO));
    assertThat(keys.health("a").status()).isEqualTo(CRITICAL);
  }

  @Test
  void aNewLeaderGrantsAFullTtl() {
    keys.put("a", BoundKeys.ttl(TTL, Duration.ZERO));
    keys.heartbeat("a", PASSING);
    node.time.advance(ofSeconds(9));
    node.log.lead(false);
    node.time.advance(ofMinutes(1));
    node.log.lead(true);

    assertExpiresAfter(TTL);
  }

  @Test
  void theGracePeriodOfATtlCheckEndsWithItsFirstHeartbeat() {
    keys.put("a", new Binding(List.of(), BoundKeys.ttl(TTL, ofHours(1)), DELETE_AFTER));
    node.time.advance(ofMinutes(30));
    keys.heartbeat("a", PASSING);

    assertExpiresAfter(TTL);
  }

  @Test
  void repeatsAnExpiryThatFailed() {
    keys.put("a", BoundKeys.ttl(TTL, Duration.ZERO));
    keys.heartbeat("a", PASSING);
    node.log.failWith(LogException.Reason.OVERLOADED);
    node.time.advance(ofMinutes(1));
    assertThat(keys.health("a").status()).isEqualTo(PASSING);

    node.log.failWith(null);
    node.time.advance(SLACK);
    assertThat(keys.health("a").status()).isEqualTo(CRITICAL);
  }

  @ParameterizedTest
  @CsvSource({
    "web,        http, refused, 30",
    "web,        http, '',      86400",
    "web,        ttl,  '',      30",
    "web,        '',   '',      30"
  })
  @IntegrationTier
  void onlyAReportedFailureDeletesAtTheGivenTime(
      String id, String type, String output, int seconds) {
    keys.check(id, type, PASSING, "");
    putNamed("a", id);
    node.time.advance(ofHours(1));
    keys.check(id, type, CRITICAL, output);

    assertDeletedAfter(ofSeconds(seconds));
  }

  @Test
  void aFailedAgentIsNoReportedFailure() {
    keys.check(Check.SERF_HEALTH, "", CRITICAL, "not reachable");
    putNamed("a", Check.SERF_HEALTH);

    assertThat(KeyFailure.of(node.store.snapshot(), keys.bound("a"), keys.health("a")))
        .map(failure -> failure.limit(keys.bound("a").binding()))
        .containsExactly(KeyFailure.MIN_UNREPORTED);
  }

  @Test
  void aNamedTtlCheckWithoutAHeartbeatDeletesNothingUntilItExpires() {
    keys.check("web", "ttl", CRITICAL, "");
    putNamed("a", "web");
    node.time.advance(ofHours(1));
    keys.check("web", "ttl", CRITICAL, "TTL expired");

    assertDeletedAfter(DELETE_AFTER);
  }

  @Test
  void waitsLongerForAMissingCheck() {
    putNamed("a", "missing");

    assertDeletedAfter(KeyFailure.MIN_UNREPORTED);
  }

  @Test
  void theTimeOfAnOwnCheckStartsWithItsFirstResult() {
    keys.put("a", new Binding(List.of(), BoundKeys.tcp("{}"), DELETE_AFTER));
    node.time.advance(ofMinutes(4));
    keys.report("a", CRITICAL, "refused");

    assertDeletedAfter(DELETE_AFTER);
  }

  @Test
  void aRecoveryBetweenTwoRoundsRestartsTheTimeAndNewOutputDoesNot() {
    keys.check("web", "http", CRITICAL, "refused");
    putNamed("a", "web");
    node.time.advance(ofSeconds(29));
    keys.check("web", "http", WARNING, "slow");
    keys.check("web", "http", CRITICAL, "refused");
    node.time.advance(ofSeconds(10));
    keys.check("web", "http", CRITICAL, "timed out");

    assertDeletedAfter(ofSeconds(20));
  }

  @Test
  void neitherMaintenanceNorAGracePeriodDeletes() {
    keys.check("web", "http", CRITICAL, "refused");
    keys.check(Check.NODE_MAINTENANCE, "maintenance", CRITICAL, "upgrade");
    putNamed("a", "web");
    node.time.advance(ofHours(1));
    assertThat(node.get("a")).isPresent();

    keys.check("web", "http", CRITICAL, GraceOutput.of("refused"));
    keys.propose(new CatalogCommand.Deregister(BoundKeys.NODE, "", Check.NODE_MAINTENANCE));
    keys.put("own", new Binding(List.of(), BoundKeys.tcp("{}"), DELETE_AFTER));
    keys.report("own", "", GraceOutput.of(""));
    node.time.advance(ofHours(1));
    assertThat(node.get("own")).isPresent();

    keys.check("web", "http", CRITICAL, "refused");
    assertDeletedAfter(DELETE_AFTER);
  }

  @Test
  void applyKeepsAKeyWhoseCheckOrBindingHasChanged() {
    List<Runnable> changes =
        List.of(
            () -> keys.check("web", "http", PASSING, ""),
            () -> {
              keys.check("web", "http", PASSING, "");
              keys.check("web", "http", CRITICAL, "refused");
            },
            () -> keys.put("a", Binding.NONE),
            () -> {
              node.delete("a");
              putNamed("a", "web");
            });
    for (Runnable change : changes) {
      keys.check("web", "http", CRITICAL, "refused");
      putNamed("a", "web");
      List<KeyFailure> failures =
          KeyFailure.of(node.store.snapshot(), keys.bound("a"), keys.health("a"));
      assertThat(failures).hasSize(1);

      change.run();
      keys.propose(new KeyHealthCommand.DeleteFailed(failures));

      assertThat(node.get("a")).isPresent();
    }
  }

  @Test
  void deletesManyKeysInAFewSmallCommands() {
    keys.check("web", "http", CRITICAL, "refused");
    for (int i = 0; i < 1_000; i++) {
      putNamed("k" + i, "web");
    }
    long index = keys.index();

    node.time.advance(ofMinutes(1));

    assertThat(node.store.keys()).isZero();
    assertThat(keys.index() - index).isEqualTo(5);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestoredFailureWaitsUntilTheAgentCouldCorrectIt(boolean own) throws IOException {
    if (own) {
      keys.put("a", new Binding(List.of(), BoundKeys.tcp("{}"), DELETE_AFTER));
      keys.report("a", CRITICAL, "refused");
    } else {
      keys.check("web", "http", CRITICAL, "refused");
      putNamed("a", "web");
    }
    node.time.advance(ofSeconds(1));

    keys.saveAndRestore();

    assertDeletedAfter(KeyFailure.MIN_UNREPORTED);
  }

  @Test
  void aKeyInheritsOnlyTheChecksThatDecideItsHealth() {
    for (int i = 0; i < 100; i++) {
      keys.check("c" + i, "http", PASSING, "ok");
    }
    putNamed("a", "c0");
    node.time.advance(ofSeconds(1));
    keys.check("z", "http", PASSING, "ok");
    assertThat(keys.health("a").checks()).hasSizeLessThan(20).anyMatch(it -> it.id().equals("z"));

    keys.check("z", "http", WARNING, "slow");
    assertThat(keys.health("a").status()).isEqualTo(WARNING);

    for (int i = 0; i < 100; i++) {
      keys.check("c" + i, "http", CRITICAL, "refused");
    }
    node.time.advance(ofSeconds(1));
    keys.check(Check.NODE_MAINTENANCE, "maintenance", CRITICAL, "upgrade");
    node.time.advance(ofHours(1));
    assertThat(keys.health("a").checks()).hasSizeLessThan(20);

    keys.propose(new CatalogCommand.Deregister(BoundKeys.NODE, "", Check.NODE_MAINTENANCE));
    assertDeletedAfter(DELETE_AFTER);
  }

  @Test
  void aCheckThatItsAgentCannotRunDeletesNothing() {
    keys.put("a", new Binding(List.of(), BoundKeys.tcp("{}"), DELETE_AFTER));
    keys.report("a", CRITICAL, KeyFailure.CANNOT_RUN + "no memory");
    node.time.advance(ofHours(1));
    keys.report("a", CRITICAL, "refused");

    assertDeletedAfter(DELETE_AFTER);
  }
}
