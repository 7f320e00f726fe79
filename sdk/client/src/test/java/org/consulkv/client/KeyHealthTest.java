package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.consulkv.client.KvHealth.Status;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@WithCluster
@Timeout(60)
@ProcessTier
class KeyHealthTest {
  private static final KvBinding HOURLY = KvBinding.ttl(Duration.ofHours(1));

  @Test
  void aStreamOfPassingKeysFollowsHeartbeats(TestCluster consul) throws InterruptedException {
    Kv kv = consul.client().kv();
    kv.put("w/a", "idle", HOURLY);
    BlockingQueue<KvChanges> seen = new LinkedBlockingQueue<>();
    try (var _ = kv.passing().stream("w/", seen::add)) {
      assertThat(seen.remove().written()).isEmpty();
      assertThat(kv.heartbeat("w/a")).isTrue();
      assertThat(seen.take().written()).extracting(KvEntry::key).containsExactly("w/a");
      assertThat(kv.heartbeat("w/a", Status.WARNING, "a & b")).isTrue();
      assertThat(seen.take().deleted()).containsExactly("w/a");
    }
    KvHealth health = kv.health("w/a").orElseThrow();
    assertThat(health.status()).isEqualTo(Status.WARNING);
    assertThat(health.since()).isPresent();
    assertThat(health.checks().getFirst().output()).isEqualTo("a & b");
    assertThat(kv.heartbeat("w/b")).isFalse();
  }

  @Test
  void aWatchDistinguishesAStartFromAFailure(ConsulClient client) throws InterruptedException {
    Kv kv = client.kv();
    kv.put("a", "1", HOURLY);
    BlockingQueue<KvHealth> seen = new LinkedBlockingQueue<>();
    try (var _ = kv.watchHealth("a", health -> health.ifPresent(seen::add))) {
      assertThat(seen.remove()).matches(KvHealth::starting).matches(it -> !it.hasFailed());
      kv.heartbeat("a", Status.CRITICAL, "down");
      assertThat(seen.take()).matches(KvHealth::hasFailed);
    }
  }

  @Test
  void advancingTheClockExpiresTheCheckOfAKey(TestCluster consul) {
    Kv kv = consul.client().kv();
    kv.put("a", "1", HOURLY);
    kv.heartbeat("a");
    assertThat(kv.passing().get("a")).isPresent();
    consul.servers().advance(Duration.ofMinutes(61));
    assertThat(kv.passing().get("a")).isEmpty();
  }

  @Test
  void bindsAndUnbindsExistingKeys(ConsulClient client) {
    Kv kv = client.kv();
    kv.transaction(
        KvOperation.put("a", "1").withBinding(KvBinding.check("serfHealth")),
        KvOperation.put("b", "2"),
        KvOperation.bind("b", KvBinding.check("serfHealth").andCheck("gone", "db")));
    assertThat(kv.listHealth(""))
        .extracting(KvHealth::status)
        .containsExactly(Status.PASSING, Status.CRITICAL);
    assertThat(kv.passing().get("b")).isEmpty();

    assertThat(kv.bind("b", KvBinding.NONE)).isTrue();
    assertThat(kv.passing().list("")).hasSize(2);
    assertThat(kv.bind("c", HOURLY)).isFalse();
    assertThat(kv.health("c")).isEmpty();
  }

  @Test
  void anInvalidCheckWritesNothing(ConsulClient client) {
    KvBinding script = HOURLY.withField("Args", List.of("true"));
    assertThatThrownBy(() -> client.kv().put("a", "1", script)).isInstanceOf(ConsulException.class);
    assertThat(client.kv().get("a")).isEmpty();
  }

  @Test
  void balancesOverTheAddressesWhoseChecksPass(TestCluster consul) {
    Kv kv = consul.client().kv();
    URI leader = consul.address().resolve("/v1/status/leader");
    KvBinding http = KvBinding.http(leader, Duration.ofSeconds(1));
    kv.put("pool/", "");
    kv.put("pool/a", "[::1]:80", http.withField("ExpectStatus", List.of(200)));
    kv.put("pool/b", "b:80", http.withField("ExpectStatus", List.of(204)));
    kv.put("pool/c", "c:80", KvBinding.tcp(leader.getAuthority(), Duration.ofSeconds(1)));
    try (LoadBalancer pool = kv.passing().balancer("pool/")) {
      Await.until(() -> pool.instances().size() == 2);
      assertThat(pool.instances())
          .map(instance -> instance.uri("http").toString())
          .containsExactly("http://[::1]:80/", "http://c:80/");
    }
  }
}
