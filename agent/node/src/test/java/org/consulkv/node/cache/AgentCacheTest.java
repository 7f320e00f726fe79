package org.consulkv.node.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.CacheConfig;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class AgentCacheTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final VirtualTime time = new VirtualTime();
  private final FakeServers servers = new FakeServers();
  private final LongAdder fetched = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final LongAdder expired = new LongAdder();
  private AgentCache<String> cache =
      cache(CacheLimits.of(CacheConfig.DEFAULT, HeapShare.AGENT_CACHE));

  private AgentCache<String> cache(CacheLimits limits) {
    return new AgentCache<>(
        limits,
        FakeServers::read,
        time,
        time,
        new SeededRandomSource(1),
        new CacheCounters(fetched::add, failed::add, expired::add));
  }

  private CompletableFuture<CachedResponse<String>> read(long index) {
    return cache.watched("k", servers, index, MINUTE);
  }

  private CachedResponse<String> now() {
    return read(0).join();
  }

  @Test
  void returnsTheCachedAnswerToTheNextReader() {
    assertThat(now()).isEqualTo(new CachedResponse<>("v1", false, Duration.ZERO));
    time.advance(MINUTE);
    assertThat(now()).isEqualTo(new CachedResponse<>("v1", true, Duration.ZERO));
    assertThat(servers.asked).containsExactly(0L, 1L);
  }

  @Test
  void countsFetchesFailuresAndExpiredAnswers() {
    now();
    time.advance(MINUTE);
    assertThat(fetched.sum()).isOne();
    assertThat(failed.sum()).isZero();

    servers.stop();
    time.advance(SECOND);
    assertThat(failed.sum()).isPositive();
    assertThat(expired.sum()).isZero();

    servers.start();
    time.advance(CacheLimits.of(CacheConfig.DEFAULT, HeapShare.AGENT_CACHE).unread());
    assertThat(expired.sum()).isOne();
  }

  @Test
  void followsChangesOnTheServers() {
    now();
    time.advance(SECOND);
    servers.write("v2");
    assertThat(now()).isEqualTo(new CachedResponse<>("v2", true, Duration.ZERO));
  }

  @Test
  void wakesAllReadersWithOneQuery() {
    now();
    time.advance(SECOND);
    var first = read(1);
    var second = read(1);
    assertThat(first).isNotDone();
    assertThat(servers.parked()).isEqualTo(1);
    servers.write("v2");
    assertThat(first.join().answer()).isEqualTo("v2");
    assertThat(second.join().answer()).isEqualTo("v2");
  }

  @Test
  void returnsTheCurrentAnswerAfterTheWait() {
    now();
    var waiting = read(1);
    time.advance(MINUTE);
    assertThat(waiting.join()).isEqualTo(new CachedResponse<>("v1", true, Duration.ZERO));
  }

  @Test
  void followsARestoreToALowerIndex() {
    servers.write("v2");
    now();
    time.advance(SECOND);
    var waiting = read(2);
    servers.restore("v1", 1);
    assertThat(waiting.join().answer()).isEqualTo("v1");
    assertThat(now().answer()).isEqualTo("v1");
  }

  @Test
  void agesOnlyWhileServersAreUnreachable() {
    now();
    time.advance(MINUTE);
    servers.stop();
    time.advance(SECOND);
    assertThat(now()).isEqualTo(new CachedResponse<>("v1", true, SECOND));
    time.advance(MINUTE);
    assertThat(now().age()).isEqualTo(MINUTE.plus(SECOND));
    servers.start();
    servers.write("v2");
    time.advance(MINUTE);
    assertThat(now()).isEqualTo(new CachedResponse<>("v2", true, Duration.ZERO));
  }

  @Test
  void failsWithoutACachedAnswer() {
    servers.stop();
    var failed = read(0);
    assertThatThrownBy(failed::join).hasMessageContaining("no server answers");
    servers.start();
    assertThat(now()).isEqualTo(new CachedResponse<>("v1", false, Duration.ZERO));
  }

  @Test
  void sharesOneFetchBetweenConcurrentReaders() {
    servers.restore("v0", 0); // nothing is answered yet
    var first = read(0);
    var second = read(0);
    servers.write("v1");
    assertThat(first.join().answer()).isEqualTo("v1");
    assertThat(second.join().answer()).isEqualTo("v1");
    assertThat(servers.asked).containsExactly(0L);
  }

  @Test
  void removesAnAnswerAfterThreeDaysWithoutReaders() {
    now();
    time.advance(Duration.ofHours(71));
    now();
    time.advance(Duration.ofHours(71));
    assertThat(cache.size()).isOne();
    assertThat(servers.parked()).isEqualTo(1);
    time.advance(Duration.ofHours(2));
    assertThat(cache.size()).isZero();
    assertThat(servers.parked()).isZero();
    assertThat(time.pending()).isZero();
  }

  @Test
  void removesTheAnswerThatWasNotReadForLongest() {
    cache = cache(new CacheLimits(2, () -> 1000, Duration.ofDays(3), CacheConfig.DEFAULT));
    FakeServers others = new FakeServers();
    now();
    cache.watched("l", others, 0, MINUTE).join();
    time.advance(SECOND);
    var waiting = cache.watched("l", others, 1, MINUTE);
    now();
    cache.watched("m", new FakeServers(), 0, MINUTE).join();
    assertThat(cache.size()).isEqualTo(2);
    assertThat(waiting.join().answer()).isEqualTo("v1");
    assertThat(others.parked()).isZero();
    assertThat(servers.parked()).isEqualTo(1);
  }

  @Test
  void staysWithinTheLimitOfBytes() {
    cache = cache(new CacheLimits(100, () -> 5, Duration.ofDays(3), CacheConfig.DEFAULT));
    now();
    cache.watched("l", new FakeServers(), 0, MINUTE).join();
    assertThat(cache.size()).isEqualTo(2);
    cache.watched("m", new FakeServers(), 0, MINUTE).join();
    assertThat(cache.size()).isEqualTo(2);
    assertThat(cache.watched("k", servers, 0, MINUTE).join().hit()).isFalse();
  }

  private record LongKey(int number) implements CacheKey {
    @Override
    public long bytes() {
      return 300;
    }
  }

  @Test
  void countsTheSizeOfKeys() {
    cache = cache(new CacheLimits(100, () -> 1000, Duration.ofDays(3), CacheConfig.DEFAULT));
    for (int i = 0; i < 20; i++) {
      cache.watched(new LongKey(i), new FakeServers(), 0, MINUTE).join();
      assertThat(cache.size()).isLessThanOrEqualTo(3);
    }
  }

  @Test
  void limitsTheRateOfFetches() {
    cache = cache(CacheLimits.of(new CacheConfig(0.5, 2), HeapShare.AGENT_CACHE));
    now();
    for (int i = 0; i < 100; i++) {
      servers.write("w" + i);
      time.advance(Duration.ofMillis(100));
    }
    assertThat(servers.asked).hasSizeBetween(6, 9);
    time.advance(MINUTE);
    assertThat(now().answer()).isEqualTo("w99");
  }

  @Test
  void pausesIfAServerAnswersWithoutWaiting() {
    Fetcher hasty =
        since -> {
          servers.asked.add(since);
          return CompletableFuture.completedFuture(Bytes.utf8("7 v"));
        };
    cache.watched("k", hasty, 0, MINUTE).join();
    time.advance(MINUTE);
    assertThat(servers.asked).hasSizeLessThan(70);
  }

  @Test
  void removesCancelledReaders() {
    now();
    var waiting = read(1);
    waiting.cancel(false);
    cache.close();
    assertThat(waiting).isCancelled();
    assertThat(servers.parked()).isZero();
    assertThatThrownBy(() -> read(0)).hasMessage("this agent is stopping");
  }
}
