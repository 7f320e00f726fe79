package org.consulkv.http.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.handler.codec.http.HttpRequest;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.consulkv.config.api.HttpConfig;
import org.consulkv.limits.memory.MemoryPlan;

/// Responds with the method, target and body of each request. Requests below `/park` are answered
/// later.
final class EchoApplication implements RequestHandlers {
  static final int BODY_LIMIT = 100_000;

  /// The requests that are not answered yet.
  final BlockingQueue<Exchange> parked = new LinkedBlockingQueue<>();

  /// The requests whose client disconnected before the response.
  final BlockingQueue<String> disconnected = new LinkedBlockingQueue<>();

  static ListenerConfig config(
      org.consulkv.config.address.ListenAddress address, int maxConnections) {
    return config(
        address, maxConnections, 16 * 1024, org.consulkv.limits.memory.MemoryBudget.INPUT);
  }

  static ListenerConfig config(
      org.consulkv.config.address.ListenAddress address,
      int maxConnections,
      int headerBytes,
      org.consulkv.limits.memory.MemoryBudget input) {
    return new ListenerConfig(
        List.of(address),
        List.of(),
        java.time.Duration.ofSeconds(5),
        java.time.Duration.ofMinutes(1),
        HttpConfig.Timeouts.NONE,
        org.consulkv.config.cluster.AddressConfig.UnixSocketConfig.DEFAULT,
        maxConnections,
        headerBytes,
        java.util.Map.of("X-Test", "yes"),
        1,
        input,
        MemoryPlan.PROCESS.openRequests());
  }

  static org.consulkv.config.address.ListenAddress loopback() {
    return new org.consulkv.config.address.ListenAddress.Tcp("127.0.0.1", 0);
  }

  @Override
  public RequestHandler open(HttpRequest head, SocketAddress client) {
    String what = head.method() + " " + head.uri() + " ";
    return new RequestHandler() {
      @Override
      public long bodyLimit() {
        return BODY_LIMIT;
      }

      @Override
      public void handle(Exchange exchange) {
        if (head.uri().startsWith("/park")) {
          park(exchange, what);
        } else if (head.uri().startsWith("/big")) {
          exchange.send(Response.of(200).body("x".repeat(100_000).getBytes(ISO_8859_1)));
        } else if (exchange.bodyLength() > BODY_LIMIT) {
          exchange.send(Response.text(413, "too large: " + exchange.bodyLength()));
        } else {
          exchange.send(Response.text(200, what + new String(exchange.body(), ISO_8859_1)));
        }
      }
    };
  }

  void park(Exchange exchange, String what) {
    exchange.setPending(
        new PendingResponse() {
          @Override
          public void onClientDisconnected() {
            disconnected.add(what);
          }

          @Override
          public void answerNow() {
            exchange.send(Response.text(200, "hurried"));
          }
        });
    parked.add(exchange);
  }
}
