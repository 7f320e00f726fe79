package org.consulkv.benchmarks.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.benchmarks.load.Workload.Measurement;

/// HTTP checks on one agent with an interval of 10 s and unchanged results.
///
/// @param ofKeys whether each is the own check of a key, instead of a check of the node
/// @param window the time for settling, and for measuring
record ManyChecks(int checks, boolean ofKeys, Duration window) implements Workload {
  private static final int INTERVAL_SECONDS = 10;

  ManyChecks(int checks) {
    this(checks, false, Duration.ofSeconds(3 * INTERVAL_SECONDS));
  }

  @Override
  public Measurement run(Setting setting) throws IOException {
    try (ServerProcess server = ServerProcess.durable(setting.consul());
        HealthyService target = new HealthyService()) {
      Client.awaitOk(server, Requests.put("bench/first").with(0));
      try (Client client = Client.connect(server.http())) {
        for (int i = 0; i < checks; i++) {
          client.sendOk(registration(i, target.port()));
        }
      }
      target.serve(window.toNanos()); // until all checks have run and are in the catalog
      long before = target.requests.get();
      double cpu = server.cpuSeconds();
      long start = System.nanoTime();
      target.serve(window.toNanos());
      double seconds = (System.nanoTime() - start) / 1e9;
      double share = (server.cpuSeconds() - cpu) / seconds;
      double rate = (target.requests.get() - before) / seconds;
      if (ofKeys) {
        requireAllPassing(server);
      }
      return Measurement.of(
          share,
          "%,.0f checks per s of %,d wanted | %.1f %% of a core | %.0f MB resident",
          rate,
          checks / INTERVAL_SECONDS,
          share * 100,
          server.residentBytes() / 1e6);
    }
  }

  private ByteBuffer registration(int number, int port) {
    String check =
        String.format(
            Locale.ROOT,
            "{\"ID\":\"c%1$d\",\"Name\":\"c%1$d\",\"HTTP\":\"http://127.0.0.1:%2$d/%1$d\","
                + "\"Interval\":\"%3$ds\",\"Timeout\":\"5s\"}",
            number,
            port,
            INTERVAL_SECONDS);
    if (!ofKeys) {
      return Requests.withBody("/v1/agent/check/register", check).with(0);
    }
    String set = "\"Verb\":\"set\",\"Key\":\"bench/checked/" + number + "\"";
    String body = "[{\"KV\":{" + set + ",\"Binding\":{\"Check\":" + check + "}}}]";
    return Requests.withBody("/v1/txn", body).with(0);
  }

  private static void requireAllPassing(ServerProcess server) throws IOException {
    try (Client client = Client.connect(server.http())) {
      String others = "/v1/kv/bench/checked/?keys&limit=1&filter=Health.Status+!%3D+passing";
      if (client.ask(Requests.get(others)) != 404) {
        throw new IOException("not all keys are passing");
      }
    }
  }

  /// A minimal HTTP server whose health is always passing.
  ///
  /// Threading: confined to one thread.
  private static final class HealthyService implements AutoCloseable {
    private static final byte[] ANSWER =
        "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok".getBytes(ISO_8859_1);

    private final Selector selector = Selector.open();
    private final ServerSocketChannel listener = ServerSocketChannel.open();
    private final ByteBuffer received = ByteBuffer.allocateDirect(4096);
    private final ByteBuffer answer = ByteBuffer.allocateDirect(ANSWER.length).put(ANSWER);
    private final AtomicLong requests = new AtomicLong();

    HealthyService() throws IOException {
      listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 4096);
      listener.configureBlocking(false);
      listener.register(selector, SelectionKey.OP_ACCEPT);
    }

    int port() throws IOException {
      return ((InetSocketAddress) listener.getLocalAddress()).getPort();
    }

    void serve(long nanos) throws IOException {
      long end = System.nanoTime() + nanos;
      while (System.nanoTime() < end) {
        selector.select(100);
        for (SelectionKey key : selector.selectedKeys()) {
          if (key.isAcceptable()) {
            accept();
          } else {
            answer((SocketChannel) key.channel());
          }
        }
        selector.selectedKeys().clear();
      }
    }

    private void accept() throws IOException {
      SocketChannel channel = listener.accept();
      if (channel != null) {
        channel.configureBlocking(false);
        channel.register(selector, SelectionKey.OP_READ);
      }
    }

    /// The request of a check arrives in one segment.
    private void answer(SocketChannel channel) throws IOException {
      try (channel) {
        received.clear();
        if (channel.read(received) > 0) {
          requests.incrementAndGet();
          channel.write(answer.rewind());
        }
      } catch (IOException e) {
        // The agent closed the connection after a timeout; its next check follows.
      }
    }

    @Override
    public void close() throws IOException {
      for (SelectionKey key : selector.keys()) {
        key.channel().close();
      }
      selector.close();
    }
  }
}
