package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.consulkv.client.ConsulException.Kind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests against scripted responses: those of Consul, and those of a broken network.
@Timeout(60)
class ConsulClientTest {
  private final BlockingQueue<String> requests = new LinkedBlockingQueue<>();

  /// A request without a response in this queue is never answered.
  private final BlockingQueue<HttpHandler> responses = new LinkedBlockingQueue<>();

  private final BlockingQueue<RuntimeException> errors = new LinkedBlockingQueue<>();
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final ConsulClient.Builder builder =
      ConsulClient.builderFromEnvironment(
              Map.of("CONSUL_HTTP_ADDR", "localhost:" + server.getAddress().getPort()))
          .onError(errors::add);
  private final ConsulClient client = builder.build();

  ConsulClientTest() throws IOException {
    server.createContext("/", this::handle);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
    client.close();
  }

  @Test
  void extensionsFailAgainstConsulWithoutWriting() {
    Kv kv = client.kv();
    Duration ttl = Duration.ofSeconds(1);
    for (Runnable call :
        List.<Runnable>of(
            () -> kv.put("a", "1", ttl),
            () -> kv.renew("a"),
            () -> kv.transaction(KvOperation.put("a", "1").withTtl(ttl)),
            () -> kv.transaction(KvOperation.checkFence("a", 1)),
            () -> kv.transaction(List.of(), List.of(), List.of()),
            () -> kv.stream("a", changes -> {}))) {
      respond(404, "");
      assertFails(Kind.UNSUPPORTED, call);
    }
    assertThat(requests).hasSize(6).allMatch(request -> request.startsWith("GET"));
  }

  @Test
  void tellsADeniedTransactionOfConsulFromAConflict() {
    String rollback = "{\"Results\":null,\"Errors\":[{\"OpIndex\":0,\"What\":\"%s\"}]}";
    KvOperation put = KvOperation.put("a", "1");
    respond(409, rollback.formatted("Permission denied"));
    assertFails(Kind.DENIED, () -> client.kv().transaction(put));
    respond(409, rollback.formatted("key \\\"What\\\":\\\"Permission denied\\\" is missing"));
    assertThat(client.kv().transaction(put).succeeded()).isFalse();
  }

  @Test
  void noticesThatConsulHasReplacedTheAgent() {
    Runnable put = () -> client.kv().put("a", "1", Duration.ofSeconds(1));
    respond(405, "");
    respond(200, "true");
    put.run();
    respond(404, "");
    assertFails(Kind.UNSUPPORTED, put);
    assertThat(requests).filteredOn(request -> request.startsWith("PUT")).hasSize(1);
  }

  @Test
  void aLockThatExpiredDuringItsAcquisitionElectsNobody() throws InterruptedException {
    respondWithKey(11);
    respond(200, "{'ID':'s'}");
    respond(200, "true");
    respondWithKey(12);
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    responses.add(exchange -> {
      events.add(exchange.getRequestURI().getQuery());
      response(200, "true", "Content-Type", "application/json").handle(exchange);
    });
    respond(200, "true");
    respond(403, "ends the next attempt");
    client
        .locks()
        .withTtl(Duration.ofNanos(1))
        .elect(
            "a",
            new Locks.LeaderListener() {
              @Override
              public void elected(FencedLock leadership) {
                events.add("elected");
              }

              @Override
              public void revoked() {
                events.add("revoked");
              }
            });
    assertThat(events.take()).endsWith("release=s");
    assertThat(errors.take()).hasMessageContaining("ends the next attempt");
  }

  @Test
  void errorsHaveAKind() {
    Map.of(
            403,
            Kind.DENIED,
            404,
            Kind.REFUSED,
            429,
            Kind.REFUSED,
            500,
            Kind.SERVER_ERROR,
            200,
            Kind.MALFORMED_RESPONSE)
        .forEach((status, kind) -> {
          respond(status, "<html>", "Retry-After", "3600");
          assertFails(kind, () -> client.kv().get("a"));
        });
    responses.add(HttpExchange::close);
    assertFails(Kind.CONNECTION_LOST, () -> client.kv().put("a", "1"));
    server.stop(0);
    assertFails(Kind.UNREACHABLE, () -> client.kv().put("a", "1"));
  }

  @Test
  void repeatsAReadAndAWriteAfterStatus429() {
    respond(429, "rate limit", "Retry-After", "0");
    respond(429, "rate limit", "Retry-After", "Thu, 01 Jan 2015 00:00:00 GMT");
    respond(200, "true");
    client.kv().put("a", "1");
    respond(429, "Consul sends no Retry-After");
    respondWithKey(1);
    assertThat(client.kv().get("a")).isPresent();
    assertThat(requests).hasSize(5);
  }

  @Test
  void doesNotRepeatAfterStatus429BeyondTheTimeoutOrForAHealthStatus() {
    respond(429, "rate limit", "Retry-After", "Fri, 01 Jan 2100 00:00:00 GMT");
    assertFails(Kind.REFUSED, () -> client.kv().get("a"));
    respond(429, "warning");
    assertFails(Kind.REFUSED, () -> client.request("GET", "/v1/agent/health/service/id/a", ""));
    assertThat(requests).hasSize(2);
  }

  @Test
  void aStaleAnswerNeverTakesAWatchBack() throws InterruptedException {
    respondWithKey(9);
    respond(500, "No cluster leader");
    for (long index : List.of(5L, 10L)) {
      responses.add(exchange -> {
        exchange.getResponseHeaders().add("X-Consul-KnownLeader", "false");
        response(200, "[{'ModifyIndex':" + index + "}]", "X-Consul-Index", "" + index)
            .handle(exchange);
      });
    }
    BlockingQueue<Long> seen = new LinkedBlockingQueue<>();
    Watch watch = client.kv().watch("a", entry -> seen.add(entry.orElseThrow().modifyIndex()));
    assertThat(List.of(seen.take(), seen.take())).containsExactly(9L, 10L);
    assertThat(watch.isStale()).isTrue();
  }

  @Test
  void aRefusedRegistrationThrowsAndAnUnavailableAgentDoesNot() {
    ServiceInstance web = ServiceInstance.of("web", "", 80);
    respond(403, "denied");
    assertFails(Kind.DENIED, () -> client.services().register(web));
    respond(400, "invalid");
    assertFails(Kind.REFUSED, () -> client.services().register(web));
    assertThat(requests).hasSize(2);
    respond(503, "stopping");
    var options = Registration.Options.DEFAULT.withDrain(Duration.ZERO);
    assertThat(client.services().register(web, options).isRegistered()).isFalse();
    assertThat(errors).first().asString().contains("in the background", "stopping");
  }

  @Test
  void anInstanceWithoutAHostHasTheMachineInItsId() {
    assertThat(ServiceInstance.of("web", "", 80).id()).matches("web-.+-80");
  }

  @Test
  void asksConsulForPresenceOnlyOnce() throws InterruptedException {
    for (int i = 0; i < 5; i++) {
      respond(200, "");
    }
    var options =
        Registration.Options.DEFAULT.withDrain(Duration.ZERO).withTtl(Duration.ofMillis(30));
    client.services().register(ServiceInstance.of("web", "", 80), options);
    List<String> sent =
        List.of(
            requests.take(), requests.take(), requests.take(), requests.take(), requests.take());
    assertThat(sent).filteredOn(request -> request.endsWith("?presence=")).hasSize(1);
    assertThat(errors).isEmpty();
  }

  @Test
  void keepsAnUnansweredPresenceRequestOpenAndSendsHeartbeatsBesideIt() throws Exception {
    BlockingQueue<HttpExchange> held = new LinkedBlockingQueue<>();
    respond(200, "");
    responses.add(held::add);
    respond(200, "");
    var options =
        Registration.Options.DEFAULT.withDrain(Duration.ZERO).withTtl(Duration.ofMillis(30));
    try (ConsulClient impatient = builder.timeout(Duration.ofMillis(500)).build()) {
      impatient.services().register(ServiceInstance.of("web", "", 80), options);
      assertThat(errors.take()).hasMessageContaining("timed out");
      HttpExchange presence = held.take();
      presence.getResponseHeaders().add("Content-Type", "application/x-ndjson");
      presence.sendResponseHeaders(200, 0);
      presence.getResponseBody().write(new byte[16 << 20]); // fails if the client has closed
      assertThat(requests).filteredOn(request -> request.endsWith("?presence=")).hasSize(1);
    }
  }

  @Test
  void theTimeoutCoversTheBody() {
    responses.add(exchange -> {
      exchange.sendResponseHeaders(200, 100);
      exchange.getResponseBody().flush();
    });
    try (ConsulClient impatient = builder.timeout(Duration.ofMillis(200)).build()) {
      assertFails(Kind.TIMEOUT, () -> impatient.kv().get("a"));
    }
  }

  @Test
  void anInterruptCancelsACall() {
    Thread caller = Thread.currentThread();
    responses.add(exchange -> caller.interrupt());
    assertFails(Kind.INTERRUPTED, () -> client.kv().get("a"));
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void refusesInvalidInputWithoutARequest() {
    for (String key : List.of("", "/a", "a//b", "../acl", "a/.")) {
      assertThatThrownBy(() -> client.kv().delete(key))
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> builder.token("secret\n")).hasMessageNotContaining("secret");
    assertThatThrownBy(() -> ConsulClient.of(URI.create("localhost:8500")))
        .hasMessageContaining("http://host:port");
    client.close();
    assertThatThrownBy(() -> client.kv().get("a")).hasMessage("the client is closed");
    assertThat(requests).isEmpty();
  }

  @Test
  void aWatchSurvivesErrorsAndASmallerIndex() throws InterruptedException {
    respondWithKey(9);
    respondWithKey(9);
    respond(500, "No cluster leader");
    respondWithKey(3); // a stale read, which must not go back
    respondWithKey(3);
    respondWithKey(4);
    BlockingQueue<Long> seen = new LinkedBlockingQueue<>();
    client
        .kv()
        .watch(
            "a",
            entry -> {
              long index = entry.orElseThrow().modifyIndex();
              seen.add(index);
              if (index == 3) {
                throw new IllegalStateException("a bug in the listener");
              }
            });
    assertThat(List.of(seen.take(), seen.take(), seen.take())).containsExactly(9L, 3L, 4L);
    assertThat(errors).hasSize(2);
    assertThat(List.copyOf(requests).subList(3, 6))
        .containsExactly("GET /v1/kv/a?stale", "GET /v1/kv/a", "GET /v1/kv/a?index=3&wait=10000ms");
  }

  @Test
  void aStreamThatBreaksInsideAGroupDeliversItOnce() throws InterruptedException {
    String first = "{'Type':'delete','ID':'8.0','Index':8,'Key':'a'}\n";
    respond(
        200,
        "{'Type':'reset','ID':'0'}\n{'Type':'sync','ID':'7','Index':7}\n" + first + "{'Type':'del",
        "Content-Type",
        "application/x-ndjson");
    respond(
        200,
        "{'Type':'new'}\n" + first + "{'Type':'delete','ID':'8','Index':8,'Key':'b','Last':true}\n",
        "Content-Type",
        "application/x-ndjson");
    BlockingQueue<KvChanges> seen = new LinkedBlockingQueue<>();
    client.kv().stream("", seen::add);
    assertThat(seen.take()).isEqualTo(new KvChanges(7, true, List.of(), List.of()));
    assertThat(seen.take()).isEqualTo(new KvChanges(8, false, List.of(), List.of("a", "b")));
    assertThat(List.copyOf(requests).get(1)).endsWith(" after 7");
  }

  @Test
  void aLockOfConsulHasAFenceAndEndsWhenRenewalsHang() throws Exception {
    respond(200, "{'ID':'s'}");
    respond(200, "true");
    respondWithKey(12);
    FencedLock lock = client.locks().withTtl(Duration.ofMillis(300)).acquire("a");
    assertThat(lock.fence()).isEqualTo(12);
    assertThat(lock.ended().get().isHeld()).isFalse();
    for (int i = 0; i < 3; i++) {
      respond(200, "true"); // a late renewal, the release and the end of the session
    }
    lock.close();
  }

  @Test
  void repeatsARequestThatWasDeniedWhileItsTokenWasReplaced(@TempDir Path directory)
      throws IOException {
    Path file = Files.writeString(directory.resolve("token"), "old");
    responses.add(exchange -> {
      Files.writeString(file, "new");
      response(403, "ACL not found", "Content-Type", "text/plain").handle(exchange);
    });
    respond(200, "true");
    respond(403, "Permission denied");
    try (ConsulClient rotating = builder.tokenFile(file).build()) {
      rotating.kv().put("a", "1");
      assertFails(Kind.DENIED, () -> rotating.kv().put("a", "2"));
    }
    assertThat(requests).hasSize(3);
  }

  private void handle(HttpExchange exchange) throws IOException {
    String lastId = exchange.getRequestHeaders().getFirst("Last-Event-ID");
    requests.add(
        exchange.getRequestMethod()
            + " "
            + exchange.getRequestURI()
            + (lastId == null ? "" : " after " + lastId));
    HttpHandler response = responses.poll();
    if (response != null) {
      response.handle(exchange);
    }
  }

  private void respondWithKey(long index) {
    respond(
        200,
        "[{'Key':'a','Value':null,'Session':'s','ModifyIndex':" + index + "}]",
        "X-Consul-Index",
        Long.toString(index));
  }

  private void respond(int status, String body) {
    respond(status, body, "Content-Type", "application/json");
  }

  private void respond(int status, String body, String header, String value) {
    responses.add(response(status, body, header, value));
  }

  private static HttpHandler response(int status, String body, String header, String value) {
    return exchange -> {
      try (exchange) {
        exchange.getResponseHeaders().add(header, value);
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(body.replace('\'', '"').getBytes(UTF_8));
      }
    };
  }

  private static void assertFails(Kind kind, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(ConsulException.class, e -> assertThat(e.kind()).isEqualTo(kind));
  }
}
