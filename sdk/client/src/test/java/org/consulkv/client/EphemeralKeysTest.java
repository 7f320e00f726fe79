package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@WithCluster(config = "session_ttl_min = \"1s\"")
@Timeout(60)
@ProcessTier
class EphemeralKeysTest {
  private static final Duration LONG = Duration.ofHours(1);

  private final TestCluster consul;
  private final Kv kv;

  EphemeralKeysTest(TestCluster consul) {
    this.consul = consul;
    kv = consul.client().kv();
  }

  @Test
  void allKeysShareOneSessionAndEndWithIt() {
    EphemeralKeys keys = kv.ephemeral(LONG);
    assertThat(keys.put("a", "1")).isTrue();
    assertThat(keys.put("a", "2")).isTrue();
    assertThat(keys.put("b", new byte[] {-1})).isTrue();
    assertThat(kv.getText("a")).contains("2");
    assertThat(kv.get("b").orElseThrow().bytes()).containsExactly(-1);
    assertThat(session("a")).isEqualTo(session("b"));
    var keysAtTheEnd = keys.ended().thenApply(_ -> kv.keys(""));

    keys.close();
    keys.close();

    assertThat(keysAtTheEnd.resultNow()).containsExactly("a", "b");
    assertThat(kv.keys("")).isEmpty();
    assertThat(keys.isAlive()).isFalse();
    assertThatThrownBy(() -> keys.put("a", "3")).hasMessageContaining("lost or closed");
  }

  @Test
  void aKeyHasOneOwnerAndNoDelayForTheNext() {
    EphemeralKeys first = kv.ephemeral(LONG);
    EphemeralKeys second = kv.ephemeral(LONG);
    assertThat(first.put("a", "first")).isTrue();
    assertThat(second.put("a", "second")).isFalse();
    assertThat(second.delete("a")).isFalse();
    assertThat(kv.getText("a")).contains("first");

    first.close();

    assertThat(second.put("a", "second")).isTrue();
    assertThat(second.delete("a")).isTrue();
    assertThat(second.delete("a")).isFalse();
  }

  @Test
  void closingTheClientDeletesTheKeys() {
    try (ConsulClient client = ConsulClient.of(consul.address())) {
      assertThat(client.kv().ephemeral(LONG).put("a", "1")).isTrue();
    }
    assertThat(kv.keys("")).isEmpty();
  }

  @Test
  void renewalsKeepTheKeysBeyondTwiceTheTtl() {
    EphemeralKeys keys = kv.ephemeral(Duration.ofSeconds(3));
    keys.put("a", "1");
    assertThatThrownBy(() -> keys.ended().get(7, TimeUnit.SECONDS))
        .isInstanceOf(TimeoutException.class);
    assertThat(kv.keys("")).containsExactly("a");
  }

  @Test
  void aRenewalNoticesADestroyedSession() {
    EphemeralKeys keys = kv.ephemeral(Duration.ofSeconds(3));
    keys.put("a", "1");
    destroySessionOf("a");
    assertThat(keys.ended().join().isAlive()).isFalse();
  }

  @Test
  void aWriteNoticesADestroyedSessionBeforeTheNextRenewal() {
    EphemeralKeys keys = kv.ephemeral(LONG);
    keys.put("a", "1");
    destroySessionOf("a");
    assertThatThrownBy(() -> keys.put("a", "2")).hasMessageContaining("invalid session");
    assertThat(keys.ended()).succeedsWithin(Duration.ofSeconds(30));
    assertThat(kv.keys("")).isEmpty();
  }

  @Test
  void anOutageEndsTheOwnerForGoodBeforeItsKeys() throws IOException {
    try (var link = new FaultyLink(consul.address())) {
      EphemeralKeys keys = link.client().kv().ephemeral(Duration.ofSeconds(4));
      keys.put("a", "1");
      link.cut();

      keys.ended().join();

      assertThat(kv.keys("")).containsExactly("a");
      assertThat(link.errors().getFirst()).hasMessageContaining("cannot renew the ephemeral keys");
      link.heal();
      assertThatThrownBy(() -> keys.delete("a")).hasMessageContaining("lost or closed");
      keys.close();
      assertThat(kv.keys("")).isEmpty();
    }
  }

  @Test
  void keysThatCannotBeDeletedExpireAfterTwiceTheTtl() throws IOException {
    try (var link = new FaultyLink(consul.address())) {
      EphemeralKeys keys = link.client().kv().ephemeral(LONG);
      keys.put("a", "1");
      link.cut();
      keys.close();
      assertThat(link.errors()).singleElement().asString().contains("which will expire");
    }
    consul.servers().advance(LONG.multipliedBy(2).minusMinutes(1));
    assertThat(kv.keys("")).containsExactly("a");
    consul.servers().advance(Duration.ofMinutes(1));
    assertThat(kv.keys("")).isEmpty();
  }

  @Test
  void refusesAnInvalidTtlOrKey() {
    assertThatThrownBy(() -> kv.ephemeral(Duration.ZERO)).hasMessageContaining("must be positive");
    assertThatThrownBy(() -> kv.ephemeral(Duration.ofDays(2)))
        .isInstanceOf(ConsulException.class)
        .hasMessageContaining("TTL");
    assertThatThrownBy(() -> kv.ephemeral(LONG).put("a/../b", ""))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private String session(String key) {
    return kv.get(key).flatMap(KvEntry::session).orElseThrow();
  }

  private void destroySessionOf(String key) {
    consul.client().request("PUT", "/v1/session/destroy/" + session(key), "");
  }
}
