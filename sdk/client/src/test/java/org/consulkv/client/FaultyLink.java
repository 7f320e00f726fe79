package org.consulkv.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// A proxy in front of a test's agent, which records writes and loses requests or responses.
///
/// Threading: thread-safe; each request has a thread.
final class FaultyLink implements AutoCloseable {
  private final URI agent;
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();
  private final List<String> writes = new CopyOnWriteArrayList<>();
  private final List<RuntimeException> errors = new CopyOnWriteArrayList<>();
  private final List<ConsulClient> clients = new CopyOnWriteArrayList<>();
  private volatile boolean isCut;

  enum Fate {
    DELIVERED,
    REQUEST_LOST,
    RESPONSE_LOST,
    NO_LEADER,
    DENIED
  }

  private record Fault(Fate fate, Runnable meanwhile) {}

  FaultyLink(URI agent) throws IOException {
    this.agent = agent;
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  /// Returns a client that uses this link, and is closed with it.
  ConsulClient client() {
    URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    clients.add(
        ConsulClient.builder(address).timeout(Duration.ofSeconds(20)).onError(errors::add).build());
    return clients.getLast();
  }

  /// Decides the fate of the next write that has none yet.
  void next(Fate fate) {
    next(fate, () -> {});
  }

  /// @param meanwhile runs after a message was lost, and before the client notices
  void next(Fate fate, Runnable meanwhile) {
    faults.add(new Fault(fate, meanwhile));
  }

  /// Loses all further requests. To the agent, the clients have crashed.
  void cut() {
    isCut = true;
  }

  void heal() {
    isCut = false;
  }

  /// The paths of all writes so far. Renewals do not count, because the servers do not log them.
  List<String> writes() {
    return writes;
  }

  /// The errors that the clients have reported.
  List<RuntimeException> errors() {
    return errors;
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] body = exchange.getRequestBody().readAllBytes();
      String path = exchange.getRequestURI().getPath();
      Fault fault = new Fault(isCut ? Fate.REQUEST_LOST : Fate.DELIVERED, () -> {});
      if (!exchange.getRequestMethod().equals("GET") && !path.contains("/session/renew/")) {
        writes.add(path);
        fault = Objects.requireNonNullElse(faults.poll(), fault);
      }
      switch (fault.fate()) {
        case DELIVERED -> respond(exchange, forward(exchange, body));
        case REQUEST_LOST -> {}
        case RESPONSE_LOST -> forward(exchange, body).body().close();
        case NO_LEADER -> refuse(exchange, 500, "no-leader");
        case DENIED -> refuse(exchange, 403, "forbidden");
      }
      fault.meanwhile().run();
    } catch (InterruptedException _) {
      // The link is closing.
    }
  }

  private HttpResponse<InputStream> forward(HttpExchange exchange, byte[] body)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(agent.resolve(exchange.getRequestURI()))
            .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
    exchange
        .getRequestHeaders()
        .getOrDefault("Accept", List.of())
        .forEach(type -> request.header("Accept", type));
    return http.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
  }

  private static void respond(HttpExchange exchange, HttpResponse<InputStream> response)
      throws IOException {
    exchange.getResponseHeaders().putAll(response.headers().map());
    exchange.getResponseHeaders().remove("Content-Length");
    exchange.sendResponseHeaders(response.statusCode(), 0);
    try (InputStream body = response.body()) {
      byte[] buffer = new byte[8192];
      for (int length = body.read(buffer); length >= 0; length = body.read(buffer)) {
        exchange.getResponseBody().write(buffer, 0, length);
        exchange.getResponseBody().flush(); // a stream has no end
      }
    }
  }

  private static void refuse(HttpExchange exchange, int status, String kind) throws IOException {
    exchange.getResponseHeaders().add("X-Consul-Error-Kind", kind);
    exchange.getResponseHeaders().add("X-Consul-Error-Effect", "none");
    exchange.sendResponseHeaders(status, -1);
  }

  @Override
  public void close() {
    heal();
    clients.forEach(ConsulClient::close);
    server.stop(0);
    http.shutdownNow();
    threads.shutdownNow();
  }
}
