package org.consulkv.server.keyvalue.keycheck;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.state.catalog.Check.CRITICAL;
import static org.consulkv.state.catalog.Check.PASSING;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.server.TestServer;
import org.consulkv.server.discovery.membership.FakeClusterMembers;
import org.consulkv.server.discovery.removal.BrakeSettings;
import org.consulkv.server.discovery.removal.RemovalBrake;
import org.consulkv.server.discovery.removal.Removals;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.health.KeyFailure;
import org.consulkv.state.kv.Binding;
import org.junit.jupiter.api.Test;

/// `DeleteAfter` around outages, and with the removal brake.
class DelayedDeletionTest {
  private static final Duration DELETE_AFTER = ofSeconds(5);
  private static final Duration GRACE = ofMinutes(1);

  private final FakeClusterMembers pool = new FakeClusterMembers();
  private final BoundKeys keys = new BoundKeys(new TestServer(pool));
  private final TestServer node = keys.node;
  private final Removals removals = node.server.capability(Removals.class);

  private void put(String key, String check) {
    var named = List.of(new Binding.CheckRef(BoundKeys.NODE, check));
    keys.put(key, new Binding(named, null, DELETE_AFTER));
  }

  private void report(String check, String status) {
    keys.check(check, "http", status, "output");
  }

  private void putProbed(String key, String status) {
    keys.put(key, new Binding(List.of(), BoundKeys.tcp("{}"), DELETE_AFTER));
    keys.report(key, status, "output");
  }

  private void outage() {
    node.log.lead(false);
    node.time.advance(ofMinutes(10));
    node.log.lead(true);
  }

  private void assertDeletedAfter(String key, Duration time) {
    node.time.advance(time.minusSeconds(1));
    assertThat(node.get(key)).isPresent();
    node.time.advance(ofSeconds(2));
    assertThat(node.get(key)).isEmpty();
  }

  @Test
  void anAgentHasTimeToReportARecoveryFromTheOutage() {
    for (String name : List.of("recovers", "stays")) {
      putProbed(name, CRITICAL);
    }
    outage();
    node.time.advance(GRACE);
    keys.report("recovers", PASSING, "");

    assertDeletedAfter("stays", DELETE_AFTER);
    assertThat(node.get("recovers")).isPresent();
  }

  @Test
  void aFailureThatIsReportedAtTheReturnCountsFromTheEndOfTheGracePeriod() {
    report("web", PASSING);
    put("a", "web");
    outage();
    report("web", CRITICAL);
    assertDeletedAfter("a", GRACE.plus(DELETE_AFTER));
  }

  @Test
  void aTtlCheckWhoseSenderFindsTheServersLateKeepsItsKey() {
    keys.put(
        "a", new Binding(List.of(), BoundKeys.ttl(ofSeconds(10), Duration.ZERO), DELETE_AFTER));
    keys.heartbeat("a", PASSING);
    outage();
    node.time.advance(GRACE);
    assertThat(keys.health("a").status()).isEqualTo(CRITICAL);

    keys.heartbeat("a", PASSING);
    assertDeletedAfter("a", ofSeconds(10).plus(DELETE_AFTER));
  }

  @Test
  void aKeyThatIsBoundAfterTheOutageIsDeletedAtItsTime() {
    outage();
    report("web", CRITICAL);
    put("a", "web");
    assertDeletedAfter("a", DELETE_AFTER);
  }

  private void agentIsLostAfterReportingAFailure() {
    report("web", CRITICAL);
    put("a", "web");
    node.time.advance(DELETE_AFTER.minusSeconds(1));
    report(Check.SERF_HEALTH, CRITICAL);
  }

  @Test
  void theLastResultOfALostAgentDeletesNoSoonerThanItsLoss() {
    agentIsLostAfterReportingAFailure();
    assertDeletedAfter("a", KeyFailure.MIN_UNREPORTED);
  }

  @Test
  void anAgentThatWasCutOffHasTimeToCorrectItsResults() {
    agentIsLostAfterReportingAFailure();
    node.time.advance(ofSeconds(30));
    pool.put(FakeClusterMembers.client(BoundKeys.NODE, "", "10.0.0.1"));
    assertDeletedAfter("a", GRACE.plus(DELETE_AFTER));
  }

  @Test
  void nothingIsDeletedWhileAllClientAgentsAreCutOff() {
    report("web", PASSING);
    put("a", "web");
    // The pool has none of these agents, so they all fail.
    report(Check.SERF_HEALTH, PASSING);
    for (String name : List.of("second", "third")) {
      var agent =
          new Node(
              "",
              name,
              "10.0.0.2",
              "dc1",
              null,
              Map.of("consul-network-segment", ""),
              Locality.NONE,
              0,
              0);
      keys.propose(new CatalogCommand.Register(agent, false, Optional.empty(), List.of()));
    }
    node.time.advance(ofHours(1));
    assertThat(node.get("a")).isPresent();

    pool.put(FakeClusterMembers.client("third", "", "10.0.0.2"));
    assertDeletedAfter("a", GRACE.plus(KeyFailure.MIN_UNREPORTED));
  }

  @Test
  void theBrakeKeepsAFolderThatFailsAsAWholeUntilItIsReleased() {
    removals.configure(new BrakeSettings(50, 3, ofHours(24)));
    int count = 210; // more than one step of a round
    for (int i = 0; i < count; i++) {
      putProbed("db/" + i, PASSING);
      putProbed("web/" + i, CRITICAL);
    }
    for (int i = 0; i < 10; i++) {
      putProbed("cache/" + i, PASSING);
    }
    putProbed("db/dead", CRITICAL);
    putProbed("web/dead", CRITICAL);

    node.time.advance(ofMinutes(10));
    assertThat(node.get("db/dead")).isEmpty();
    assertThat(node.store.keys()).isEqualTo(2 * count + 11);
    assertThat(removals.holds(RemovalBrake.Kind.KEYS))
        .map(RemovalBrake.Hold::group)
        .containsExactly(new RemovalBrake.Group("web/", count + 1, count + 1));

    for (int i = 0; i < count; i++) {
      keys.report("web/" + i, PASSING, "");
    }
    node.time.advance(ofMinutes(4));
    assertThat(node.get("web/dead")).isPresent();
    node.time.advance(ofMinutes(2));
    assertThat(node.get("web/dead")).isEmpty();
    assertThat(node.store.keys()).isEqualTo(2 * count + 10);
  }
}
