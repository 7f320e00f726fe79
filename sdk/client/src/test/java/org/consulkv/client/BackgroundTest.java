package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Closes a client that has two registrations and three locks.
@Timeout(60)
class BackgroundTest {
  private static final Registration.Options OPTIONS =
      Registration.Options.DEFAULT.withDrain(Duration.ZERO).withTtl(Duration.ofHours(1));

  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final List<RuntimeException> errors = new CopyOnWriteArrayList<>();
  private final List<FencedLock> locks = new ArrayList<>();
  private final List<HttpExchange> held = new ArrayList<>(); // confined to the server's thread
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private volatile boolean hangs;

  BackgroundTest() throws IOException {
    server.createContext("/", this::handle);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void deregistersAllInstancesTogetherAndThenReleasesAllLocksTogether() throws Exception {
    start(Duration.ofSeconds(10), OPTIONS).close();
    assertThat(errors).isEmpty();
    assertThat(requests.stream().filter(it -> it.matches(".*(deregister|release).*")))
        .map(request -> request.contains("deregister"))
        .containsExactly(true, true, false, false, false);
  }

  @Test
  @IntegrationTier
  void givesUpOnAHungAgentOnceAndSaysWhatIsLeft() throws Exception {
    ConsulClient client = start(Duration.ofSeconds(3), OPTIONS);
    hangs = true;
    client.close();
    assertThat(errors)
        .filteredOn(error -> error.toString().contains("closing the client timed out after 3000ms"))
        .singleElement()
        .asString()
        .contains("release");
  }

  @Test
  @IntegrationTier
  void aHealthCheckThatHangsLeavesTimeToDeregisterAndRelease() throws Exception {
    CompletableFuture<Boolean> stuck = new CompletableFuture<>();
    AtomicInteger calls = new AtomicInteger();
    ConsulClient client =
        start(
            Duration.ofSeconds(8),
            OPTIONS.withHealth(() -> calls.incrementAndGet() <= 2 || stuck.join()));
    Await.until(() -> calls.get() == 4);
    client.close();
    stuck.complete(true);
    assertThat(requests).filteredOn(it -> it.matches(".*(deregister|destroy).*")).hasSize(5);
  }

  @Test
  void aCallbackMayCloseTheClientWhileItIsClosing() throws Exception {
    ConsulClient client = start(Duration.ofSeconds(10), OPTIONS);
    client.kv().watch("a", entry -> {});
    CompletableFuture<Void> again = locks.get(0).ended().thenRun(client::close);
    client.close();
    again.get();
    assertThat(errors).isEmpty();
    assertThat(requests).filteredOn(request -> request.contains("destroy")).hasSize(3);
  }

  private ConsulClient start(Duration timeout, Registration.Options options)
      throws InterruptedException {
    ConsulClient client =
        ConsulClient.builder(URI.create("http://localhost:" + server.getAddress().getPort()))
            .timeout(timeout)
            .onError(errors::add)
            .build();
    List<Registration> registrations = new ArrayList<>();
    for (String name : List.of("web", "admin")) {
      registrations.add(client.services().register(ServiceInstance.of(name, "a", 80), options));
    }
    registrations.forEach(Registration::update);
    for (String key : List.of("a", "b", "c")) {
      locks.add(client.locks().withTtl(Duration.ofHours(1)).acquire(key));
    }
    return client;
  }

  /// Answers deregistrations and releases only when all of them have arrived.
  private void handle(HttpExchange exchange) throws IOException {
    String target = exchange.getRequestURI().toString();
    requests.add(target);
    if (hangs || target.contains("index=")) {
      return;
    }
    held.add(exchange);
    int needed = target.contains("release=") ? 3 : target.contains("deregister") ? 2 : 0;
    if (needed == 0) {
      respond(held.remove(held.size() - 1));
    } else if (held.size() >= needed) {
      while (!held.isEmpty()) {
        respond(held.remove(0));
      }
    }
  }

  private static void respond(HttpExchange exchange) throws IOException {
    boolean isRead = exchange.getRequestMethod().equals("GET");
    String body = isRead ? "[{'Key':'a','Session':'s','ModifyIndex':7}]" : "{'ID':'s'}";
    try (exchange) {
      exchange.getResponseHeaders().add("X-Consul-Index", "7");
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(body.replace('\'', '"').getBytes(UTF_8));
    }
  }
}
