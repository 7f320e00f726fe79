package org.consulkv.junit.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.FencedLock;
import org.consulkv.client.KvOperation;
import org.consulkv.client.Locks;
import org.consulkv.junit.ConsulTest;
import org.consulkv.junit.TestConsul;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@ConsulTest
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
    assertThat(sessions(client)).isZero();
  }

  @Test
  void aFormerHolderCannotWrite(TestConsul consul, ConsulClient client) throws Exception {
    FencedLock former = client.locks().acquire("lock");
    consul.advance(Duration.ofHours(1));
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
  void aLeaderIsRevokedBeforeItsSuccessorIsElected(TestConsul consul, ConsulClient client)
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
  void closingTheClientKeepsTheLockOfALeaderThatStillWorks(TestConsul consul, ConsulClient client)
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
