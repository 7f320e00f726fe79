package org.consulkv.node.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.config.CacheConfig;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.node.cache.CachedResponse.Freshness;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class AgentCacheExpiryTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final VirtualTime time = new VirtualTime();
  private final FakeServers servers = new FakeServers();
  private final AgentCache<String> cache =
      new AgentCache<>(
          CacheLimits.of(CacheConfig.DEFAULT, HeapShare.AGENT_CACHE),
          FakeServers::read,
          time,
          time,
          new SeededRandomSource(1),
          new CacheCounters(_ -> {}, _ -> {}, _ -> {}));

  private CompletableFuture<CachedResponse<String>> read(Freshness wanted) {
    return cache.fresh("k", servers, wanted);
  }

  private static Freshness atMost(Duration age) {
    return new Freshness(age, Duration.ZERO);
  }

  @Test
  void returnsAnswersOfAnyAgeByDefault() {
    assertThat(read(Freshness.ANY_AGE).join())
        .isEqualTo(new CachedResponse<>("v1", false, Duration.ZERO));
    servers.write("v2");
    time.advance(MINUTE);
    assertThat(read(Freshness.ANY_AGE).join()).isEqualTo(new CachedResponse<>("v1", true, MINUTE));
    assertThat(servers.asked).containsExactly(0L);
  }

  @Test
  void fetchesAgainIfTheAnswerIsTooOld() {
    read(atMost(MINUTE)).join();
    servers.write("v2");
    time.advance(MINUTE);
    assertThat(read(atMost(MINUTE)).join().answer()).isEqualTo("v1");
    time.advance(Duration.ofMillis(1));
    assertThat(read(atMost(MINUTE)).join())
        .isEqualTo(new CachedResponse<>("v2", false, Duration.ZERO));
  }

  @Test
  void returnsAnOldAnswerOnErrorsIfTheReaderAllowsIt() {
    read(atMost(MINUTE)).join();
    servers.stop();
    time.advance(MINUTE.multipliedBy(2));
    Freshness lenient = new Freshness(MINUTE, MINUTE.multipliedBy(2));
    assertThat(read(lenient).join())
        .isEqualTo(new CachedResponse<>("v1", true, MINUTE.multipliedBy(2)));
    time.advance(Duration.ofMillis(1));
    assertThatThrownBy(() -> read(lenient).join()).hasMessageContaining("no server answers");
    assertThatThrownBy(() -> read(atMost(MINUTE)).join()).hasMessageContaining("no server answers");
  }
}
