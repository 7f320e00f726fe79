package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/// Runs the cases that `consul services run` passes too.
@Timeout(60)
class RegistrationCasesTest {
  private static final Map<String, String> REACTIONS =
      Map.of("register", "register", "pass", "retry", "deregister", "give up");

  private final HttpServer agent =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final ConsulClient client =
      ConsulClient.builderFromEnvironment(
              Map.of("CONSUL_HTTP_ADDR", "localhost:" + agent.getAddress().getPort()))
          .onError(error -> {})
          .build();
  private final AtomicBoolean hasFailed = new AtomicBoolean();

  /// The verbs of the requests after the one that has failed.
  private final BlockingQueue<String> later = new LinkedBlockingQueue<>();

  RegistrationCasesTest() throws IOException {}

  @AfterEach
  void close() {
    client.close();
    agent.stop(0);
  }

  @ParameterizedTest
  @CsvFileSource(resources = "/registration-cases.csv", delimiter = '|', quoteCharacter = '\'')
  void reactsAsTheTableSays(String request, int status, String kind, String body, String reaction)
      throws InterruptedException {
    boolean isDefinition = request.equals("definition");
    agent.createContext(
        "/",
        exchange -> {
          String verb = exchange.getRequestURI().getPath().split("/", -1)[4];
          if (String.valueOf(exchange.getRequestURI().getQuery()).contains("presence")) {
            respond(exchange, 200, "", ""); // as an agent without the feature
          } else if (verb.equals(isDefinition ? "register" : "pass")
              && !hasFailed.getAndSet(true)) {
            respond(exchange, status, kind, body);
          } else {
            if (hasFailed.get()) {
              later.add(verb);
            }
            respond(exchange, 200, "", "");
          }
        });
    agent.start();

    assertThat(isDefinition ? afterDefinition() : afterHeartbeat()).isEqualTo(reaction);
  }

  private String afterDefinition() throws InterruptedException {
    try {
      register();
      assertThat(later.take()).isEqualTo("register");
      return "retry";
    } catch (ConsulException e) {
      return "fail";
    }
  }

  private String afterHeartbeat() throws InterruptedException {
    register();
    String verb = later.take();
    return REACTIONS.getOrDefault(verb, verb);
  }

  private void register() {
    client
        .services()
        .register(
            ServiceInstance.of("a", "10.0.0.7", 80),
            Registration.Options.DEFAULT.withDrain(Duration.ZERO).withTtl(Duration.ofMillis(30)));
  }

  private static void respond(HttpExchange exchange, int status, String kind, String body)
      throws IOException {
    try (exchange) {
      if (!kind.isEmpty()) {
        exchange.getResponseHeaders().add("X-Consul-Error-Kind", kind);
      }
      exchange.getResponseHeaders().add("Retry-After", "0");
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }
}
