package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// Blocking queries or streams on HTTP/2 connections with 1,000 each, from one address to a server
/// with the default limits. One write changes what all of them watch.
record MultiplexedWatchers(int watchers, boolean streams) implements Workload {
  private static final int PER_CONNECTION = 1000;
  private static final int ROUNDS = 3;

  @Override
  public Measurement run(Setting setting) throws IOException {
    List<Multiplexed> connections = new ArrayList<>();
    try (ServerProcess server = ServerProcess.withDefaultLimits(setting.consul())) {
      Client.awaitOk(server, Requests.put("bench/key").with(0));
      try (Client writer = Client.connect(server.http())) {
        long emptyBytes = server.liveHeapBytes();
        for (int i = 0; i < watchers; i += PER_CONNECTION) {
          connections.add(new Multiplexed(server, Math.min(PER_CONNECTION, watchers - i)));
        }
        return measure(server, writer, connections, emptyBytes);
      }
    } finally {
      for (Multiplexed connection : connections) {
        connection.http.close();
      }
    }
  }

  private Measurement measure(
      ServerProcess server, Client writer, List<Multiplexed> connections, long emptyBytes)
      throws IOException {
    double[] millis = new double[ROUNDS];
    double cpuBefore = 0;
    long heapBytes = 0;
    for (int round = -ROUNDS; round < ROUNDS; round++) { // the first half warms up
      if (round == 0) {
        cpuBefore = server.cpuSeconds();
      }
      if (round == -ROUNDS || !streams) {
        writer.sendOk(Requests.get("/v1/kv/bench/key"));
        for (Multiplexed connection : connections) {
          connection.subscribe(writer.index());
        }
      }
      Watchers.awaitQuiet(server);
      if (round == -ROUNDS) {
        heapBytes = server.liveHeapBytes() - emptyBytes;
      }
      long start = System.nanoTime();
      writer.sendOk(Requests.put("bench/key").with(round + 1L + ROUNDS));
      for (Multiplexed connection : connections) {
        connection.awaitChange();
      }
      millis[Math.max(round, 0)] = (System.nanoTime() - start) / 1e6;
    }
    Arrays.sort(millis);
    return Measurement.of(
        millis[ROUNDS / 2],
        "last of %,d after %.0f ms | %.1f us per delivery | %.1f kB of heap each, %.0f MB resident",
        watchers,
        millis[ROUNDS / 2],
        (server.cpuSeconds() - cpuBefore) * 1e6 / ROUNDS / watchers,
        heapBytes / 1e3 / watchers,
        server.residentBytes() / 1e6);
  }

  /// The watchers of one connection.
  private final class Multiplexed {
    private final Http2Connection http;
    private final int count;
    private int deliveries;

    Multiplexed(ServerProcess server, int count) throws IOException {
      this.count = count;
      http = Http2Connection.plain(server.http());
    }

    /// Returns when the server has received the requests, and each stream has had its first event.
    void subscribe(long index) throws IOException {
      var headers = Map.of("accept", streams ? "application/x-ndjson" : "application/json");
      for (int i = 0; i < count; i++) {
        var _ = http.get("/v1/kv/bench/?recurse&wait=600s&index=" + index, headers);
      }
      if (streams) {
        http.flush();
        awaitChange();
      }
      http.ping();
      while (read() != Http2Connection.PING) {
        if (deliveries > 0) {
          throw new IOException("a request was answered before the change; is the heap too small?");
        }
      }
    }

    void awaitChange() throws IOException {
      while (deliveries < count) {
        read();
      }
      deliveries = 0;
    }

    /// Reads a frame and returns its type.
    private int read() throws IOException {
      Http2Connection.Frame frame = http.read();
      int type = frame.type();
      if (type == Http2Connection.RST_STREAM
          || type == Http2Connection.GOAWAY
          || (streams && frame.ends())) {
        throw new IOException("a watcher was ended by " + frame);
      }
      if (streams ? type == Http2Connection.DATA && frame.payload().endsWith("\n") : frame.ends()) {
        deliveries++;
      }
      return type;
    }
  }
}
