package org.consulkv.server.keyvalue.session;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionQueries;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionsTest {
  private static final Duration TTL = Duration.ofSeconds(10);

  private final TestServer node = new TestServer();
  private final Sessions sessions = node.server.capability(Sessions.class);

  @Test
  void expireAfterTwiceTheirTtlAndReleaseTheirLocks() {
    String id = create("10s", "", Duration.ZERO);
    assertThat(node.lock("a", id)).isTrue();
    node.time.advance(TTL.multipliedBy(2).minusNanos(1));
    assertThat(alive()).containsExactly(id);
    node.time.advance(Duration.ofNanos(1));
    assertThat(alive()).isEmpty();
    assertThat(node.get("a").orElseThrow().session()).isEmpty();
  }

  @Test
  void expireAndDeleteTheirKeysWithBehaviorDelete() {
    String id = create("10s", "delete", Duration.ZERO);
    node.lock("a", id);
    node.time.advance(TTL.multipliedBy(2));
    assertThat(node.get("a")).isEmpty();
  }

  @Test
  void doNotExpireWhileTheyAreRenewed() {
    String id = create("10s", "", Duration.ZERO);
    for (int i = 0; i < 50; i++) {
      node.time.advance(Duration.ofSeconds(15));
      assertThat(sessions.renew(id)).isPresent();
    }
    assertThat(alive()).containsExactly(id);
  }

  @Test
  void getTheirFullTimeAgainFromANewLeader() {
    String id = create("10s", "", Duration.ZERO);
    node.time.advance(Duration.ofSeconds(19));
    node.log.lead(false);
    node.time.advance(Duration.ofSeconds(60));
    node.log.lead(true);
    node.time.advance(Duration.ofSeconds(19));
    assertThat(alive()).containsExactly(id);
    node.time.advance(Duration.ofSeconds(1));
    assertThat(alive()).isEmpty();
  }

  @Test
  void getTheirFullTimeAgainAfterExpiryWasSuspended() {
    String id = create("10s", "", Duration.ZERO);
    node.time.advance(Duration.ofSeconds(19));
    sessions.suspendExpiry(true);
    node.log.lead(false);
    node.log.lead(true);
    assertThat(sessions.renew(id)).isPresent();
    node.time.advance(Duration.ofMinutes(10));
    sessions.suspendExpiry(false);
    node.time.advance(Duration.ofSeconds(19));
    sessions.suspendExpiry(false);
    assertThat(alive()).containsExactly(id);
    node.time.advance(Duration.ofSeconds(1));
    assertThat(alive()).isEmpty();
  }

  @Test
  void areNotDestroyedByAFormerLeader() {
    String id = create("10s", "", Duration.ZERO);
    node.log.failWith(Reason.NO_LEADER);
    node.time.advance(Duration.ofSeconds(20));
    node.log.lead(false);
    node.log.lead(true);
    node.log.failWith(null);
    assertThat(sessions.renew(id)).isPresent();
    node.time.advance(Duration.ofSeconds(19));
    assertThat(alive()).containsExactly(id);
  }

  @Test
  @IntegrationTier
  void doNotExpireWithoutATtl() {
    String id = create("", "", Duration.ZERO);
    node.time.advance(Duration.ofDays(3)); // longer than twice the longest TTL
    assertThat(alive()).containsExactly(id);
    assertThat(sessions.renew(id)).isPresent();
  }

  @Test
  void preventLockingForTheirLockDelayWhenTheyAreInvalidated() {
    String id = create("", "", Duration.ofSeconds(15));
    String other = create("", "", Duration.ZERO);
    node.lock("a", id);
    sessions.destroy(id, CallerId.SYSTEM, node.server.writes()).join();
    assertThat(node.lock("a", other)).isFalse();
    assertThat(node.put("a", "plain writes are allowed")).isTrue();
    assertThat(node.lock("b", other)).isTrue();
    node.time.advance(Duration.ofSeconds(15).minusNanos(1));
    assertThat(node.lock("a", other)).isFalse();
    node.time.advance(Duration.ofNanos(1));
    assertThat(node.lock("a", other)).isTrue();
  }

  @Test
  void causeNoLockDelayAfterTheHolderUnlocked() {
    String id = create("", "", Duration.ofSeconds(15));
    String other = create("", "", Duration.ZERO);
    node.lock("a", id);
    assertThat(node.unlock("a", id)).isTrue();
    sessions.destroy(id, CallerId.SYSTEM, node.server.writes()).join();
    assertThat(node.lock("a", other)).isTrue();
  }

  @Test
  void reportTheirLockDelayAsGivenButLimitItToAMinute() {
    String id = create("", "", Duration.ofHours(1));
    assertThat(only().lockDelay()).isEqualTo(Duration.ofHours(1));
    node.lock("a", id);
    sessions.destroy(id, CallerId.SYSTEM, node.server.writes()).join();
    String other = create("", "", Duration.ZERO);
    node.time.advance(Duration.ofSeconds(60).minusNanos(1));
    assertThat(node.lock("a", other)).isFalse();
    node.time.advance(Duration.ofNanos(1));
    assertThat(node.lock("a", other)).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "9s| Invalid Session TTL '9000000000', must be between [10s=24h0m0s]",
        "24h0m1s| Invalid Session TTL '86401000000000', must be between [10s=24h0m0s]",
        "-10s| Invalid Session TTL '-10000000000', must be between [10s=24h0m0s]",
        "10| Session TTL '10' invalid: time: missing unit in duration \"10\": expected a number"
            + " with the unit ns, us, ms, s, m or h, such as 30s or 1m30s",
      })
  void areRefusedWhenTheirTtlIsOutOfRange(String ttl, String message) {
    assertThat(createFuture(ttl, "", Duration.ZERO))
        .failsWithin(0, SECONDS)
        .withThrowableThat()
        .havingCause()
        .isInstanceOf(ApiException.class)
        .withMessage(message);
  }

  @Test
  void areRefusedWhenTheirBehaviorIsUnknown() {
    assertThat(createFuture("", "frob", Duration.ZERO))
        .failsWithin(0, SECONDS)
        .withThrowableThat()
        .havingCause()
        .withMessage("Invalid Behavior setting 'frob'");
  }

  @Test
  void haveUuidsAsIds() {
    assertThatThrownBy(() -> sessions.renew("nosuch"))
        .hasMessage("failed session lookup: index error: UUID must be 36 characters");
    assertThat(sessions.destroy("nosuch", CallerId.SYSTEM, node.server.writes()))
        .failsWithin(0, SECONDS)
        .withThrowableThat()
        .havingCause()
        .withMessage(
            "apply failed: failed session lookup: index error: UUID must be 36 characters");
    assertThat(sessions.renew("8b2e5c7a-1111-2222-3333-444455556666")).isEmpty();
    assertThat(
            sessions.destroy(
                "8b2e5c7a-1111-2222-3333-444455556666", CallerId.SYSTEM, node.server.writes()))
        .isCompleted();
  }

  @Test
  void haveNoTimerAfterTheyWereDestroyed() {
    int before = node.time.pending();
    String id = create("10s", "", Duration.ZERO);
    assertThat(node.time.pending()).isEqualTo(before + 1);
    sessions.destroy(id, CallerId.SYSTEM, node.server.writes()).join();
    assertThat(node.time.pending()).isEqualTo(before);
  }

  private String create(String ttl, String behavior, Duration lockDelay) {
    return createFuture(ttl, behavior, lockDelay).join();
  }

  private CompletableFuture<String> createFuture(String ttl, String behavior, Duration lockDelay) {
    var asked =
        new NewSession("node1", "s", lockDelay, behavior, ttl, List.of(), List.of(), List.of());
    return sessions
        .create(asked, Caller.SYSTEM, node.server.writes())
        .thenApply(it -> it.id().text());
  }

  private List<String> alive() {
    return SessionQueries.list(node.store.snapshot(), WatchSet.NONE).value().stream()
        .map(session -> session.id().text())
        .toList();
  }

  private Session only() {
    return SessionQueries.list(node.store.snapshot(), WatchSet.NONE).value().getFirst();
  }
}
