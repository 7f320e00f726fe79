package org.consulkv.membership.pool;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.consulkv.config.cluster.AutoJoinEntry;
import org.consulkv.config.cluster.JoinConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.ports.RandomSource;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RetryJoinTest {
  private static final String SELF = "self";
  private static final String BROKEN = "broken";

  private final VirtualTime time = new VirtualTime();
  private final Set<String> up = new HashSet<>();
  private final List<String> tried = new ArrayList<>();
  private boolean gaveUp;
  private List<String> listed = List.of();
  private int discoveries;

  /// Makes each pause as long as its mean.
  private RandomSource random =
      new RandomSource() {
        @Override
        public long below(long bound) {
          return bound / 2;
        }

        @Override
        public UUID uuid() {
          return new UUID(0, 0);
        }
      };

  @Test
  void retriesAfterAnUnexpectedException() {
    up.add("a");
    start(0, BROKEN, "a");
    time.advance(ofMillis(125));
    assertThat(tried).containsExactly(BROKEN, "a", BROKEN);
    assertThat(time.failedTasks()).containsExactly("retry_join", "retry_join");
  }

  @Test
  void spreadsTheAttemptsOfAgentsThatStartedTogether() {
    random = new SeededRandomSource(1);
    for (int i = 0; i < 200; i++) {
      start(0, "a");
    }
    time.advance(ofSeconds(20));

    for (int second = 0; second < 100; second++) {
      tried.clear();
      time.advance(ofSeconds(1));
      assertThat(tried).hasSizeLessThan(40);
    }
  }

  @Test
  void spreadsTheFirstJoinsOfClientAgentsOverAllAddresses() {
    random = new SeededRandomSource(1);
    List<String> servers = List.of("a", "b", "c");
    up.addAll(servers);
    List<String> first = new ArrayList<>();

    for (int i = 0; i < 300; i++) {
      tried.clear();
      start(new JoinConfig.Retry(servers, List.of(), ofSeconds(30), 0), () -> false);
      assertThat(tried).containsExactlyInAnyOrderElementsOf(servers);
      first.add(tried.getFirst());
    }

    assertThat(servers)
        .allSatisfy(server -> assertThat(Collections.frequency(first, server)).isBetween(70, 130));
  }

  @Test
  void endsWhenAllWereJoined() {
    up.addAll(List.of("a", "b"));
    start(0, "a", "b");
    time.advance(ofMinutes(5));
    assertThat(tried).containsExactly("a", "b");
  }

  @Test
  void retriesUntilOneWasJoined() {
    start(0, "a");
    time.advance(ofSeconds(95));
    assertThat(tried).hasSize(11);
    up.add("a");
    time.advance(ofMinutes(5));
    assertThat(tried).hasSize(12);
  }

  @Test
  void retriesWithGrowingPausesUpToTheInterval() {
    start(0, "a");
    List<Integer> millis = new ArrayList<>();
    for (int now = 0; now <= 100_000; now += 125) {
      while (millis.size() < tried.size()) {
        millis.add(now);
      }
      time.advance(ofMillis(125));
    }
    assertThat(millis)
        .containsExactly(0, 125, 375, 875, 1_875, 3_875, 7_875, 15_875, 30_000, 60_000, 90_000);
  }

  @Test
  void continuesWithTheMissingOnes() {
    up.add("a");
    start(0, "a", "b");
    time.advance(ofMinutes(1));
    assertThat(tried).containsExactly("a", "b", "b", "b", "b", "b", "b", "b", "b", "b", "b");
  }

  @Test
  void givesUpAfterTheMaximumNumberOfAttempts() {
    start(3, "a");
    time.advance(ofSeconds(59));
    assertThat(gaveUp).isFalse();
    time.advance(ofMinutes(5));
    assertThat(gaveUp).isTrue();
    assertThat(tried).hasSize(3 + 7);
  }

  @Test
  void doesNotGiveUpOnceOneWasJoined() {
    up.add("a");
    start(2, "a", "b");
    time.advance(ofMinutes(5));
    assertThat(gaveUp).isFalse();
  }

  @Test
  void succeedsIfTheOnlyAddressIsItsOwn() {
    start(1, SELF);
    time.advance(ofMinutes(5));
    assertThat(gaveUp).isFalse();
    assertThat(tried).containsExactly(SELF);
  }

  @Test
  void discoversAgainUntilAllListedAgentsWereReached() {
    startDiscovery(null);
    listed = List.of("a", "gone");
    up.addAll(List.of("a", "b"));
    time.advance(ofMinutes(1));
    listed = List.of("a", "b");
    time.advance(ofMinutes(1));
    discoveries = 0;
    time.advance(ofMinutes(5));

    assertThat(tried).containsOnlyOnce("a", "b");
    assertThat(discoveries).isZero();
  }

  @Test
  void givesUpIfNothingIsDiscovered() {
    startDiscovery(null);
    time.advance(ofMinutes(5));
    assertThat(gaveUp).isTrue();
  }

  @Test
  void discoversAgainWhileOnlyItselfIsListed() {
    listed = List.of(SELF);
    startDiscovery(null);
    time.advance(ofMinutes(5));
    listed = List.of(SELF, "a");
    up.add("a");
    time.advance(ofMinutes(1));

    assertThat(tried).containsExactly(SELF, "a");
    assertThat(gaveUp).isFalse();
  }

  @Test
  void aClientJoinsAgainOnlyWhileNoServerIsAlive() {
    listed = List.of("old");
    up.add("old");
    startDiscovery(() -> up.stream().noneMatch(tried::contains));
    time.advance(ofMinutes(5));
    assertThat(discoveries).isEqualTo(1);

    up.clear();
    time.advance(ofMinutes(10));
    listed = List.of("new");
    up.add("new");
    time.advance(ofMinutes(5));

    assertThat(tried).endsWith("old", "new").containsOnlyOnce("new");
    assertThat(gaveUp).isFalse();
  }

  @Test
  void stopsWhenClosed() {
    start(0, "a").close();
    time.advance(ofMinutes(5));
    assertThat(tried).hasSize(1);
  }

  /// Servers with the same list of addresses form one pool, whatever their start order.
  @SeededTest(runs = 200)
  void formsOnePoolWhateverTheStartOrder(Gen gen) {
    List<String> all = List.of("a", "b", "c", "d", "e");
    Map<String, Set<String>> linked = new HashMap<>();
    for (String server : all) {
      time.after(
          ofSeconds(gen.below(70)),
          () -> {
            up.add(server);
            Set<String> links = linked.computeIfAbsent(server, _ -> new HashSet<>());
            new RetryJoin(
                    "LAN",
                    new JoinConfig.Retry(all, List.of(), ofSeconds(30), 0),
                    other -> {
                      if (other.equals(server)) {
                        return 0;
                      }
                      int joined = join(other);
                      links.add(other);
                      return joined;
                    },
                    _ -> List.of(),
                    null,
                    time,
                    new SeededRandomSource(gen.below(1000)),
                    Runnable::run,
                    () -> {})
                .start();
          });
    }
    time.advance(ofMinutes(3));
    Set<String> pool = new HashSet<>(Set.of("a"));
    for (int i = 0; i < all.size(); i++) {
      linked.forEach((server, links) -> {
        if (pool.contains(server) || links.stream().anyMatch(pool::contains)) {
          pool.add(server);
          pool.addAll(links);
        }
      });
    }
    assertThat(pool).containsExactlyInAnyOrderElementsOf(all);
  }

  private int join(String address) {
    tried.add(address);
    if (address.equals(BROKEN)) {
      throw new IllegalStateException("a bug");
    }
    if (address.equals(SELF)) {
      return 0;
    }
    if (!up.contains(address)) {
      throw new AgentException("not there");
    }
    return 1;
  }

  private RetryJoin start(int max, String... addresses) {
    return start(new JoinConfig.Retry(List.of(addresses), List.of(), ofSeconds(30), max), null);
  }

  private void startDiscovery(@Nullable BooleanSupplier lostServers) {
    AutoJoinEntry entry = new AutoJoinEntry("k8s", Map.of());
    start(new JoinConfig.Retry(List.of(), List.of(entry), ofSeconds(30), 3), lostServers);
  }

  private RetryJoin start(JoinConfig.Retry config, @Nullable BooleanSupplier lostServers) {
    RetryJoin joining =
        new RetryJoin(
            "LAN",
            config,
            this::join,
            _ -> {
              discoveries++;
              if (listed.isEmpty()) {
                throw new AgentException("no addresses found");
              }
              return listed;
            },
            lostServers,
            time,
            random,
            Runnable::run,
            () -> gaveUp = true);
    joining.start();
    return joining;
  }
}
