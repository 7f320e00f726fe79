package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.consulkv.client.KvOperation.checkAbsent;
import static org.consulkv.client.KvOperation.checkFence;
import static org.consulkv.client.KvOperation.checkHeld;
import static org.consulkv.client.KvOperation.put;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.machine.RealConsul;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Runs the client against the executable of HashiCorp Consul that `CONSUL_PEER` names.
@Timeout(120)
@ProcessTier
class ConsulPeerTest {
  private final int port = FreePort.next();
  private final ConsulClient client = ConsulClient.of(URI.create("http://127.0.0.1:" + port));
  private final Kv kv = client.kv();
  private final Process peer;

  ConsulPeerTest() throws IOException {
    peer =
        new ProcessBuilder(
                RealConsul.executable(),
                "agent",
                "-dev",
                "-hcl=disable_update_check = true",
                "-hcl=ports { dns = -1, grpc = -1, serf_wan = -1 }",
                "-http-port=" + port,
                "-serf-lan-port=" + FreePort.next(),
                "-server-port=" + FreePort.next())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
  }

  @BeforeEach
  void awaitConsul() {
    Await.until(
        Duration.ofSeconds(60),
        () -> checksOrError().contains("serfHealth"),
        () -> "the start of Consul: " + checksOrError());
  }

  private String checksOrError() {
    try {
      return client.request("GET", "/v1/health/state/passing", "");
    } catch (ConsulException e) {
      return e.toString();
    }
  }

  @AfterEach
  void stop() {
    try {
      client.close();
    } finally {
      peer.destroyForcibly().onExit().join();
    }
  }

  @Test
  void anHttpCheckMustPassBesideTheHeartbeats() {
    URI url = URI.create("http://127.0.0.1:" + port + "/v1/kv/ready");
    var check =
        new Registration.HttpCheck(url, Duration.ofSeconds(1), Duration.ofSeconds(5), false);
    Registration registration =
        client
            .services()
            .register(
                ServiceInstance.of("probed", "127.0.0.1", 80),
                Registration.Options.DEFAULT.withDrain(Duration.ZERO).withHttpCheck(check));
    kv.put("ready", "yes");
    Await.until(() -> client.services().healthy("probed").size() == 1);
    kv.delete("ready");
    Await.until(() -> client.services().healthy("probed").isEmpty());
    assertThat(registration.isRegistered()).isTrue();
  }

  @Test
  void watchesSeveralPrefixesAsOneState() throws InterruptedException {
    KvPrefixesTest.assertWholeTransactions(kv);
  }

  @Test
  void writesAndWatchesKeys() throws InterruptedException {
    String key = "a/ü ?";
    var seen = new LinkedBlockingQueue<String>();
    try (var _ = kv.watch(key, entry -> seen.add(entry.map(KvEntry::text).orElse("missing")))) {
      assertThat(seen.take()).isEqualTo("missing");
      kv.put(key, "1");
      assertThat(seen.take()).isEqualTo("1");
    }
    assertThat(kv.compareAndSet(key, 0, "2")).isFalse();
    assertThat(kv.transaction(checkAbsent(key), put("a/b", "")).succeeded()).isFalse();
    assertThat(kv.transaction(checkAbsent("a/b"), put("a/b", "")).succeeded()).isTrue();
    assertThat(kv.list("a/")).map(KvEntry::text).containsExactly("", "1");
    kv.deletePrefix("a/");
    assertThat(kv.keys("")).isEmpty();
  }

  @Test
  void electsTheNextHolderOfALockWithAHigherFence() throws InterruptedException {
    var fences = new LinkedBlockingQueue<Long>();
    var listener =
        new Locks.LeaderListener() {
          @Override
          public void elected(FencedLock leadership) {
            fences.add(leadership.fence());
          }

          @Override
          public void revoked() {}
        };
    FencedLock first = client.locks().acquire("lock");
    assertThat(client.locks().tryAcquire("lock", Duration.ZERO)).isEmpty();
    try (var _ = client.locks().elect("lock", listener)) {
      assertThat(kv.transaction(checkHeld(first), put("a", "1")).succeeded()).isTrue();
      first.close();
      assertThat(fences.take()).isGreaterThan(first.fence());
      assertThat(kv.transaction(checkHeld(first), put("a", "2")).succeeded()).isFalse();
    }
  }

  @Test
  void discoversAServiceWhileItIsRegistered() throws InterruptedException {
    try (LoadBalancer web = client.services().balancer("web")) {
      try (var _ = client.services().register(ServiceInstance.of("web", "10.0.0.7", 8080))) {
        assertThat(web.next(Duration.ofSeconds(30)).orElseThrow().uri("http")).hasHost("10.0.0.7");
      }
      Await.until(() -> web.instances().isEmpty());
    }
  }

  @Test
  void reportsHealthAndWeightsWithHeartbeatsAlone() {
    AtomicBoolean healthy = new AtomicBoolean();
    ServiceInstance instance = ServiceInstance.of("web", "10.0.0.7", 8080).withWeight(5);
    Registration registration =
        client
            .services()
            .register(
                instance,
                Registration.Options.DEFAULT.withTtl(Duration.ofHours(1)).withHealth(healthy::get));
    healthy.set(true);
    registration.update();
    Await.until(() ->
        client.services().withConsistency(Consistency.STALE).healthy("web").contains(instance));
  }

  @Test
  void sharesASemaphoreWithTheLockCommand() throws Exception {
    Locks.Semaphore semaphore = client.locks().semaphore("pool", 2);
    FencedLock first = semaphore.acquire();
    Process command =
        new ProcessBuilder(
                RealConsul.executable(),
                "lock",
                "-http-addr=127.0.0.1:" + port,
                "-n=2",
                "-pass-stdin",
                "pool",
                "echo held; cat")
            .start();
    try {
      assertThat(command.inputReader().readLine()).isEqualTo("held");
      assertThat(semaphore.tryAcquire(Duration.ZERO)).isEmpty();
      command.getOutputStream().close();
      assertThat(semaphore.acquire().fence()).isGreaterThan(first.fence());
    } finally {
      command.destroyForcibly().onExit().join();
    }
  }

  @Test
  void updatesKeysAndEndsEphemeralOnes() {
    assertThat(kv.update("a", old -> old.orElse("") + "x")).isEqualTo("x");
    assertThat(kv.update("a", old -> old.orElse("") + "x")).isEqualTo("xx");
    for (int owner = 0; owner < 2; owner++) { // the second meets no lock delay
      try (EphemeralKeys keys = kv.ephemeral(Duration.ofSeconds(10))) {
        assertThat(keys.put("b", "1")).isTrue();
        assertThat(keys.delete("a")).isFalse();
      }
      assertThat(kv.keys("")).containsExactly("a");
    }
  }

  @Test
  void extensionsFailAndChangeNothing() {
    kv.put("a", "1");
    List<Runnable> extensions =
        List.of(
            () -> kv.put("a", "2", Duration.ofMinutes(1)),
            () -> kv.renew("a"),
            () -> kv.list("a", 1, ""),
            () -> kv.put("a", "2", KvBinding.check("serfHealth")),
            () -> kv.transaction(put("a", "2").withBinding(KvBinding.NONE)),
            () -> kv.heartbeat("a"),
            () -> kv.passing().list("a"),
            () -> kv.transaction(put("a", "2").withTtl(Duration.ofMinutes(1))),
            () -> kv.transaction(checkFence("lock", 1), put("a", "2")),
            () -> kv.transaction(List.of(checkAbsent("b")), List.of(put("a", "2")), List.of()),
            () -> kv.stream("a", _ -> {}).close(),
            () -> kv.stream("missing/", _ -> {}).close());
    assertThat(extensions)
        .allSatisfy(call ->
            assertThatExceptionOfType(ConsulException.class)
                .isThrownBy(call::run)
                .extracting(ConsulException::kind)
                .isEqualTo(ConsulException.Kind.UNSUPPORTED));
    assertThat(kv.getText("a")).contains("1");
  }
}
