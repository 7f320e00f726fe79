package org.consulkv.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.Watch;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.ServiceInstance;
import reactor.core.Disposable;

/// The watch of a service that is no longer called releases its connection.
@IntegrationTier
class IdleWatchTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final HttpServer agent =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final ConsulClient consul =
      ConsulClient.builder(URI.create("http://127.0.0.1:" + agent.getAddress().getPort())).build();
  private volatile int port = 1;

  IdleWatchTest() throws IOException {
    agent.createContext("/", this::answer);
    agent.start();
  }

  @AfterEach
  void stop() {
    consul.close();
    agent.stop(0);
  }

  @Test
  void aCallAfterTheTimeoutGetsTheCurrentInstancesOrInAnOutageTheLast()
      throws InterruptedException {
    Semaphore closes = new Semaphore(0);
    PushedSupplier web = supplier("web", closes);
    assertEquals(1, call(web));
    await(closes);
    assertFalse(web.isStale());
    assertEquals(List.of(), web.current());

    port = 2;
    assertEquals(2, call(web));
    await(closes);

    agent.stop(0);
    System.gc(); // the client refers to a stopped watch only weakly
    assertEquals(2, call(web));
  }

  @Test
  void aSubscriberKeepsTheWatch() throws InterruptedException {
    Semaphore closes = new Semaphore(0);
    PushedSupplier web = supplier("web", closes);
    Disposable subscriber = web.get().subscribe();
    assertEquals(1, call(web));

    Semaphore otherCloses = new Semaphore(0);
    assertEquals(1, call(supplier("other", otherCloses)));
    await(otherCloses);
    assertEquals(0, closes.availablePermits());

    subscriber.dispose();
    await(closes);
  }

  private PushedSupplier supplier(String service, Semaphore closes) {
    return new PushedSupplier(
        service,
        Duration.ofMillis(50),
        listener -> new CountedWatch(consul.services().watchCandidates(service, listener), closes));
  }

  private record CountedWatch(Watch watch, Semaphore closes) implements Watch {
    @Override
    public boolean isStale() {
      return watch.isStale();
    }

    @Override
    public void close() {
      watch.close();
      closes.release();
    }
  }

  private static void await(Semaphore closes) throws InterruptedException {
    assertTrue(closes.tryAcquire(LIMIT.toSeconds(), TimeUnit.SECONDS), "the watch still runs");
  }

  private static int call(PushedSupplier supplier) {
    List<ServiceInstance> instances = Objects.requireNonNull(supplier.get().blockFirst(LIMIT));
    return instances.get(0).getPort();
  }

  private void answer(HttpExchange exchange) throws IOException {
    int version = port;
    byte[] body =
        ("[{\"Node\": {\"Node\": \"n\", \"Address\": \"10.0.0.1\"}, \"Checks\": [], \"Service\":"
                + " {\"ID\": \"a\", \"Service\": \"web\", \"Port\": "
                + version
                + "}}]")
            .getBytes(UTF_8);
    try (exchange) {
      exchange.getResponseHeaders().add("X-Consul-Index", Integer.toString(version));
      exchange.getResponseHeaders().add("X-Consul-KnownLeader", "true");
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
