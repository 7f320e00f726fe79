package org.consulkv.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.KvEntry;
import org.consulkv.client.Registration;
import org.consulkv.client.ServiceInstance;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@ConsulTest(exportAddress = true)
@Timeout(120)
@ProcessTier
class ConsulExtensionTest {
  @BeforeAll
  static void fixture(ConsulClient client) {
    client.kv().put("fixture", "1");
    for (String name : List.of("db", "cache")) {
      client
          .services()
          .register(
              ServiceInstance.of(name, "", 1),
              Registration.Options.DEFAULT.withTtl(Duration.ofHours(1)).withDrain(Duration.ZERO));
    }
  }

  @RepeatedTest(3)
  void eachTestStartsWithTheFixture(TestConsul consul, ConsulClient client)
      throws InterruptedException {
    assertThat(client.kv().list("")).extracting(KvEntry::text).containsExactly("1");
    assertThat(client.services().healthy("db")).hasSize(1);
    List<ServiceInstance> caches = client.services().healthy("cache");
    assertThat(caches).hasSize(1);
    for (String list :
        List.of(
            "catalog/services", "agent/services", "agent/checks", "session/list", "event/list")) {
      assertThat(client.request("GET", "/v1/" + list, "")).doesNotContain("leftover");
    }
    client.locks().tryAcquire("lock", Duration.ZERO).orElseThrow().close();

    consul.advance(Duration.ofHours(1));
    assertThat(client.services().healthy("db")).isEmpty();
    client.kv().put("fixture", "2");
    client.request("PUT", "/v1/agent/service/deregister/" + caches.getFirst().id(), "");
    for (String path : List.of("agent/service/register", "event/fire/leftover", "session/create")) {
      client.request("PUT", "/v1/" + path, "{\"Name\": \"leftover\"}");
    }
    client.request("PUT", "/v1/agent/check/register", "{\"Name\": \"leftover\", \"TTL\": \"1m\"}");
    client.locks().withLockDelay(Duration.ofMinutes(1)).acquire("lock");
    client.request(
        "PUT",
        "/v1/session/destroy/" + client.kv().get("lock").flatMap(KvEntry::session).orElseThrow(),
        "");
  }

  @Test
  void exportsTheAddress(TestConsul consul) {
    assertThat(Integer.getInteger("spring.cloud.consul.port"))
        .isEqualTo(consul.address().getPort());
  }

  @Nested
  class WithoutAnnotation {
    @Test
    void sharesTheAgent(ConsulClient client) {
      assertThat(client.kv().get("fixture")).isPresent();
    }
  }

  @Nested
  @ConsulTest(servers = 3)
  class Cluster {
    @RepeatedTest(2)
    void anIsolatedServerMissesWritesUntilTheLinksAreHealed(TestConsul consul) {
      assertThat(consul.client().request("GET", "/v1/status/peers", "").split(",", -1)).hasSize(3);
      assertThat(consul.client().kv().keys("")).isEmpty();
      int former = consul.leader();
      consul.isolate(former);
      consul.client(consul.leader()).kv().put("a", "1");
      assertThatThrownBy(() -> consul.client(former).request("GET", "/v1/kv/a?stale", ""))
          .hasMessageContaining("404");
      consul.heal();
      assertThat(consul.client(former).request("GET", "/v1/kv/a?stale&raw", "")).isEqualTo("1");
      consul.isolate(former);
    }

    @Test
    void theClockMovesForAllServers(TestConsul consul) throws InterruptedException {
      consul.client(1).locks().acquire("lock");
      consul.advance(Duration.ofHours(1));
      assertThat(consul.client(2).locks().holder("lock")).isEmpty();
    }
  }
}
