package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@WithCluster
@Timeout(60)
@ProcessTier
class LocksTest {
  @Test
  void holdersTakeTurnsWithGrowingFences(ConsulClient client) throws Exception {
    List<Long> fences = new CopyOnWriteArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
      List<Future<?>> results = new ArrayList<>();
      for (int i = 0; i < 12; i++) {
        results.add(
            threads.submit(() -> {
              try (FencedLock lock = client.locks().acquire("lock")) {
                client.kv().put("count", client.kv().getText("count").orElse("") + "x");
                return fences.add(lock.fence());
              }
            }));
      }
      for (Future<?> result : results) {
        result.get();
      }
    }
    assertThat(client.kv().getText("count")).contains("x".repeat(12));
    assertThat(fences).isSorted().doesNotHaveDuplicates();
    assertThat(sessions(client)).as("one prepared for each thread").isLessThanOrEqualTo(4);
  }

  @Test
  void aFreeLockTakesTwoWritesAndLeavesNothing(TestCluster consul, ConsulClient client)
      throws Exception {
    try (ConsulClient own = ConsulClient.of(consul.address())) {
      long[] fences = new long[3];
      for (int i = 0; i < fences.length; i++) {
        try (FencedLock lock = own.locks().acquire("lock")) {
          fences[i] = lock.fence();
        }
      }
      assertThat(fences[2] - fences[1]).as("commands between two acquisitions").isEqualTo(2);
    }
    assertThat(sessions(client)).isZero();
    assertThat(client.kv().getText("lock")).isEmpty();
  }

  @Test
  void aLockKeepsTheValueOfItsKey(ConsulClient client) throws Exception {
    client.kv().put("lock", "data");
    client.locks().acquire("lock").close();
    assertThat(client.kv().getText("lock")).contains("data");
  }

  @Test
  void replacesAPreparedSessionThatHasEnded(ConsulClient client) throws Exception {
    client.locks().acquire("lock").close();
    String prepared = client.request("GET", "/v1/session/list", "").split("\"", -1)[3];
    client.request("PUT", "/v1/session/destroy/" + prepared, "");

    assertThat(client.locks().tryAcquire("lock", Duration.ZERO)).isPresent();
  }

  @Test
  void aDeletedLockIsFreeOnlyWhenItsHolderHasClosedIt(ConsulClient client) throws Exception {
    FencedLock former = client.locks().acquire("lock");
    client.kv().delete("lock");
    assertThat(former.ended().get().isHeld()).isFalse();
    assertThat(client.locks().tryAcquire("lock", Duration.ofMillis(100))).isEmpty();

    former.close();

    assertThat(client.locks().tryAcquire("lock", Duration.ZERO)).isPresent();
  }

  @Test
  void aStopTimeIsNoLockDelay(ConsulClient client) throws Exception {
    client
        .locks()
        .withLockDelay(Duration.ZERO)
        .withStopTime(Duration.ofSeconds(30))
        .acquire("lock");

    assertThat(client.request("GET", "/v1/session/list", ""))
        .containsIgnoringWhitespaces("\"LockDelay\":0,", "\"StopTime\":30000000000");
  }

  @Test
  void namesASessionWithoutArguments() {
    assertThat(SessionName.of("/opt/orders.jar --password=x", "web1"))
        .isEqualTo("orders.jar on web1");
    assertThat(SessionName.of("", "web1")).isEqualTo("java on web1");
  }

  @Test
  void aFormerHolderCannotWrite(TestCluster consul, ConsulClient client) throws Exception {
    FencedLock former = client.locks().acquire("lock");
    consul.servers().advance(Duration.ofHours(1));
    assertThat(former.ended().get().isHeld()).isFalse();
    FencedLock current = client.locks().tryAcquire("lock", Duration.ZERO).orElseThrow();
    assertThat(client.kv().transaction(KvOperation.checkHeld(former)).succeeded()).isFalse();
    assertThat(client.kv().transaction(KvOperation.checkFence("lock", former.fence())).succeeded())
        .isFalse();
    former.close();
    assertThat(
            client
                .kv()
                .transaction(
                    KvOperation.checkHeld(current), KvOperation.checkFence("lock", current.fence()))
                .succeeded())
        .isTrue();
  }

  @Test
  void aWaiterThatGivesUpLeavesNoSession(ConsulClient client) throws Exception {
    client.locks().acquire("lock");
    assertThat(client.locks().tryAcquire("lock", Duration.ofMillis(50))).isEmpty();
    assertThat(sessions(client)).isOne();
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> client.locks().acquire("lock"))
        .isInstanceOf(InterruptedException.class);
    assertThat(sessions(client)).isOne();
  }

  @Test
  void aLeaderIsRevokedBeforeItsSuccessorIsElected(TestCluster consul, ConsulClient client)
      throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    try (ConsulClient first = ConsulClient.of(consul.address())) {
      first.locks().elect("leader", new Candidate("a", events));
      assertThat(events.take()).isEqualTo("a elected");
      client.locks().withValue("b").elect("leader", new Candidate("b", events));
    }
    assertThat(List.of(events.take(), events.take())).containsExactly("a revoked", "b elected");
    client.kv().delete("leader");
    assertThat(List.of(events.take(), events.take())).containsExactly("b revoked", "b elected");
    assertThat(client.locks().holder("leader")).contains("b");
  }

  @Test
  void closingTheClientKeepsTheLockOfALeaderThatStillWorks(TestCluster consul, ConsulClient client)
      throws Exception {
    BlockingQueue<String> holders = new LinkedBlockingQueue<>();
    ConsulClient closing = ConsulClient.of(consul.address());
    closing
        .locks()
        .withValue("a")
        .elect(
            "leader",
            new Locks.LeaderListener() {
              @Override
              public void elected(FencedLock leadership) {
                closing.close(); // returns before the revocation, as it does after its timeout
              }

              @Override
              public void revoked() {
                holders.add(client.locks().holder("leader").orElse("nobody"));
              }
            });
    assertThat(holders.take()).isEqualTo("a");
  }

  @Test
  void anObserverSeesEachLeaderEvenWithTheSameValue(ConsulClient client) throws Exception {
    BlockingQueue<Optional<Locks.Leader>> seen = new LinkedBlockingQueue<>();
    client.locks().watchLeader("leader", seen::add);
    assertThat(seen.take()).isEmpty();
    FencedLock first = client.locks().withValue("a").acquire("leader");
    Locks.Leader former = seen.take().orElseThrow();
    first.close();
    assertThat(seen.take()).isEmpty();
    client.locks().withValue("a").acquire("leader");
    assertThat(seen.take())
        .get()
        .isNotEqualTo(former)
        .extracting(Locks.Leader::value)
        .isEqualTo("a");
  }

  @Test
  void aSemaphoreNeverHasMoreHoldersThanPermits(ConsulClient client) throws Exception {
    AtomicInteger holders = new AtomicInteger();
    Callable<Long> work =
        () -> {
          try (FencedLock permit = client.locks().semaphore("pool", 2).acquire()) {
            assertThat(holders.incrementAndGet()).isLessThanOrEqualTo(2);
            assertThat(client.kv().transaction(KvOperation.checkHeld(permit)).succeeded()).isTrue();
            holders.decrementAndGet();
            return permit.fence();
          }
        };
    try (ExecutorService threads = Executors.newFixedThreadPool(5)) {
      assertThat(threads.invokeAll(Collections.nCopies(10, work)))
          .map(Future::get)
          .doesNotHaveDuplicates();
    }
    assertThat(client.kv().keys("")).isEmpty();
    assertThat(sessions(client)).isZero();
  }

  @Test
  void aLostPermitIsFreeOnlyAfterTheLockDelay(TestCluster consul, ConsulClient client)
      throws Exception {
    Locks.Semaphore semaphore =
        client
            .locks()
            .withTtl(Duration.ofHours(1))
            .withLockDelay(Duration.ofMinutes(1))
            .semaphore("pool/", 2);
    FencedLock lost = semaphore.acquire();
    FencedLock kept = semaphore.acquire();
    String session = lost.key().substring("pool/".length());
    assertThat(client.kv().getText("pool/.lock").orElseThrow())
        .contains("\"Limit\":2", "\"" + session + "\":true");
    assertThatThrownBy(client.locks().semaphore("pool", 3)::acquire)
        .hasMessageContaining("has 2 permits, not 3");

    client.request("PUT", "/v1/session/destroy/" + session, "");
    lost.ended().get();
    assertThat(semaphore.tryAcquire(Duration.ZERO)).isEmpty();
    consul.servers().advance(Duration.ofSeconds(61));
    assertThat(semaphore.tryAcquire(Duration.ZERO).orElseThrow().fence())
        .isGreaterThan(kept.fence());
    assertThat(kept.isHeld()).isTrue();
  }

  @Test
  void theLimitOfASemaphoreCanChangeAfterItsHoldersHaveDied(ConsulClient client) throws Exception {
    Locks locks = client.locks().withLockDelay(Duration.ZERO);
    FencedLock lost = locks.semaphore("pool", 2).acquire();
    client.request("PUT", "/v1/session/destroy/" + lost.key().substring("pool/".length()), "");

    try (FencedLock _ = locks.semaphore("pool", 3).acquire()) {
      assertThat(client.kv().getText("pool/.lock").orElseThrow()).contains("\"Limit\":3");
    }
  }

  private record Candidate(String name, BlockingQueue<String> events)
      implements Locks.LeaderListener {
    @Override
    public void elected(FencedLock leadership) {
      events.add(name + " elected");
    }

    @Override
    public void revoked() {
      events.add(name + " revoked");
    }
  }

  private static long sessions(ConsulClient client) {
    return Pattern.compile("\"ID\"")
        .matcher(client.request("GET", "/v1/session/list", ""))
        .results()
        .count();
  }
}
