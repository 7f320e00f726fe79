package org.consulkv.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The TTL is an hour and the lock delay a minute, so only a release frees a lock within a test.
@WithCluster
@Timeout(50)
@ProcessTier
class LockOutageTest {
  private final BlockingQueue<RuntimeException> errors = new LinkedBlockingQueue<>();
  private final TestCluster consul;
  private ConsulClient client;

  enum Kind {
    LOCK,
    SEMAPHORE
  }

  LockOutageTest(TestCluster consul) {
    this.consul = consul;
    client = client(Duration.ofSeconds(40));
  }

  @AfterEach
  void close() {
    consul.servers().heal();
    client.close();
  }

  @ParameterizedTest
  @EnumSource
  void aContenderKeepsWaiting(Kind kind) throws Exception {
    FencedLock first = acquire(kind, consul.client());
    FutureTask<FencedLock> second = inBackground(() -> acquire(kind, client));
    Await.until(() -> sessions() == 2);
    consul.servers().stop(0);
    assertThat(errors.poll(15, SECONDS)).hasMessageContaining("still waiting for the lock");
    consul.servers().restart(0);
    first.close();
    assertThat(second.get().fence()).isGreaterThan(first.fence());
  }

  @ParameterizedTest
  @EnumSource
  void aReleaseContinuesAfterCloseHasReturned(Kind kind) throws Exception {
    client.close();
    client = client(Duration.ofSeconds(3));
    FencedLock first = acquire(kind, client);
    consul.servers().stop(0);
    first.close();
    consul.servers().restart(0);
    try (ConsulClient next = client(Duration.ofSeconds(40))) {
      acquire(kind, next).close();
    }
    client.close(); // its release has prepared a session
    Await.until(() -> sessions() == 0);
  }

  @ParameterizedTest
  @EnumSource
  void closingTheClientWaitsForTheAgentToReturn(Kind kind) throws Exception {
    acquire(kind, client);
    consul.servers().stop(0);
    FutureTask<Boolean> closing =
        inBackground(() -> {
          client.close();
          return true;
        });
    Await.until(() -> closing.isDone() || errors.toString().contains("still releasing"));
    consul.servers().restart(0);
    closing.get();
    assertThat(sessions()).isZero();
    acquire(kind, consul.client()).close();
  }

  @Test
  void aCandidateStartsWithoutAnAgent() throws InterruptedException {
    CountDownLatch elected = new CountDownLatch(1);
    consul.servers().stop(0);
    client
        .locks()
        .elect(
            "leader",
            new Locks.LeaderListener() {
              @Override
              public void elected(FencedLock leadership) {
                elected.countDown();
              }

              @Override
              public void revoked() {}
            });
    consul.servers().restart(0);
    elected.await();
  }

  @Test
  void aWaitWithoutAnAgentEndsWithItsTimeAnInterruptOrTheClient() throws InterruptedException {
    consul.servers().stop(0);
    assertThatThrownBy(() -> client.locks().tryAcquire("a", Duration.ofMillis(1)))
        .hasMessageContaining("cannot connect");
    FutureTask<FencedLock> interrupted = new FutureTask<>(() -> client.locks().acquire("a"));
    Thread thread = new Thread(interrupted);
    thread.start();
    FutureTask<FencedLock> closed = inBackground(() -> client.locks().acquire("b"));
    Await.until(() -> errors.size() >= 2 || closed.isDone());
    thread.interrupt();
    assertThatThrownBy(interrupted::get).hasCauseInstanceOf(InterruptedException.class);
    client.close();
    assertThatThrownBy(closed::get).hasMessageContaining("the client is closed");
  }

  @Test
  void aTtlThatTheServersRefuseIsNoOutage() {
    assertThatThrownBy(() -> client.locks().withTtl(Duration.ofDays(2)).acquire("a"))
        .isInstanceOf(ConsulException.class)
        .hasMessageContaining("TTL");
  }

  private ConsulClient client(Duration timeout) {
    return ConsulClient.builder(consul.address()).timeout(timeout).onError(errors::add).build();
  }

  private static FencedLock acquire(Kind kind, ConsulClient through) throws InterruptedException {
    Locks locks = through.locks().withTtl(Duration.ofHours(1)).withLockDelay(Duration.ofMinutes(1));
    return kind == Kind.LOCK ? locks.acquire("lock") : locks.semaphore("pool", 1).acquire();
  }

  private int sessions() {
    return consul.client().request("GET", "/v1/session/list", "").split("\"ID\"", -1).length - 1;
  }

  private static <T> FutureTask<T> inBackground(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    new Thread(task).start();
    return task;
  }
}
