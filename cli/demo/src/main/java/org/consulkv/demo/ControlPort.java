package org.consulkv.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import org.consulkv.process.CommandError;

/// Accepts the requests of `consul demo kill` and `consul demo restart`.
///
/// Threading: confined to one thread. Each request has a thread of its own.
public final class ControlPort implements AutoCloseable {
  /// The header that distinguishes the supervisor from another program on its port.
  public static final String MARKER = "X-Consul-Demo";

  private final HttpServer server;

  /// Binds at once, so that a fault that is requested during the start waits for its end.
  public ControlPort(Topology topology) throws IOException {
    server = listen(topology.controlPort());
  }

  public void serve(DemoCluster cluster) {
    server.createContext("/", exchange -> causeFault(cluster, exchange));
    server.setExecutor(Thread::startVirtualThread);
    server.start();
  }

  static HttpServer listen(int port) throws IOException {
    return HttpServer.create(Topology.address(port), 0);
  }

  /// Handles `PUT /kill/NAME` and `PUT /restart/NAME`. Browsers do not let other sites send a PUT.
  private static void causeFault(DemoCluster cluster, HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    String name = path.substring(path.indexOf('/', 1) + 1);
    if (!exchange.getRequestMethod().equals("PUT") || !path.matches("(?s)/(kill|restart)/.*")) {
      respond(exchange, 404, "This port is for consul demo kill and consul demo restart.");
      return;
    }
    try {
      String report = path.startsWith("/kill/") ? cluster.kill(name) : cluster.restart(name);
      respond(exchange, 200, report);
    } catch (CommandError e) {
      respond(exchange, 409, e.text());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  static void respond(HttpExchange exchange, int status, String line) throws IOException {
    try (exchange) {
      byte[] body = (line + "\n").getBytes(UTF_8);
      exchange.getResponseHeaders().set(MARKER, "true");
      exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
