package org.consulkv.benchmarks.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.consulkv.benchmarks.load.Workload.Measurement;
import org.consulkv.benchmarks.load.Workload.Setting;

/// Measures what 300 blocking queries on a large result that keeps changing cost other clients, and
/// how far behind they are. The servers share one core.
///
/// `tests/benchmarks/README.md` describes the rows and the system properties.
enum LargeWatchers implements Scenario {
  SERVICE("/v1/health/service/large?passing") {
    @Override
    void fill(ServerProcess server) throws IOException {
      var catalog = new LargeCatalog(100_000); // of which the first 2,000 are the large service
      LargeCatalog.sendAll(server, INSTANCES, node -> LargeCatalog.node(node, "passing"));
      LargeCatalog.sendAll(server, INSTANCES, instance -> catalog.instance(instance, 8080));
    }

    @Override
    String change(int number) {
      return String.format(
          Locale.ROOT,
          "[{\"Service\":{\"Verb\":\"set\",\"Node\":\"node-%1$d\",\"Service\":{\"ID\":\"large-%1$d\","
              + "\"Service\":\"large\",\"Port\":%2$d}}}]",
          number % INSTANCES,
          10_000 + number % 9973);
    }
  },

  FOLDER("/v1/kv/bench/folder/?recurse") {
    @Override
    void fill(ServerProcess server) throws IOException {
      LargeCatalog.sendAll(
          server, KEYS / 50, txn -> Requests.txn("bench/folder/", txn * 50, 50).with(0));
    }

    @Override
    String change(int number) {
      return String.format(
          Locale.ROOT,
          "[{\"KV\":{\"Verb\":\"set\",\"Key\":\"bench/folder/%d\",\"Value\":\"%012d\"}}]",
          number % KEYS,
          number);
    }
  };

  private static final int INSTANCES = 2_000;
  private static final int KEYS = 10_000;
  private static final Duration CHANGE_INTERVAL = Duration.ofMillis(50);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(2);

  private final String path;

  /// The acknowledgement of a change, or the end of a response.
  private record Event(long index, long atNanos) {}

  LargeWatchers(String path) {
    this.path = path;
  }

  abstract void fill(ServerProcess server) throws IOException;

  /// Returns a transaction, because its response has the index of the change.
  abstract String change(int number);

  @Override
  public Map<String, Measurement> rows(Setting setting) throws IOException {
    String via = System.getProperty("via", "leader");
    Duration warmUp = Duration.ofSeconds(Long.getLong("warmup", 15));
    Duration measured = Duration.ofSeconds(Long.getLong("seconds", 30));
    try (var cluster = new StormCluster()) {
      cluster.start(setting, "", via.equals("client") ? 1 : 0);
      ServerProcess leader = cluster.servers().leader();
      ServerProcess watched =
          switch (via) {
            case "leader" -> leader;
            case "follower" -> cluster.servers().follower();
            case "client" -> cluster.entries().getFirst();
            default -> throw new IOException("via must be leader, follower or client");
          };
      fill(leader);
      var changer = new Changer(cluster, leader);
      try (var writer = new Writer(leader)) {
        var _ = changer.run(warmUp);
        var _ = writer.take();
        var _ = changer.run(measured.dividedBy(3));
        Histogram quiet = writer.take();
        try (var watchers = new WatcherLoop(watched, path)) {
          var _ = changer.run(warmUp.dividedBy(3));
          var _ = writer.take();
          ProcessUsage before = ProcessUsage.of(watched.pid());
          List<Event> changes = changer.run(measured);
          double cpuPercent = ProcessUsage.of(watched.pid()).percentOfCoreSince(before);
          Histogram writes = writer.take();
          Histogram lags = watchers.awaitLags(changes);
          long planned = measured.dividedBy(CHANGE_INTERVAL);
          var rows = new LinkedHashMap<String, Measurement>();
          rows.put(": unrelated write", compare(writes, quiet));
          rows.put(
              ": changes",
              Measurement.ofRate(changes.size(), "%d of %d | |", changes.size(), planned));
          rows.put(
              ": lag",
              Measurement.of(
                  lags.millisAt(0.99),
                  "median %.0f ms, p99 %.0f ms | %.0f %% of a core |",
                  lags.millisAt(0.5),
                  lags.millisAt(0.99),
                  cpuPercent));
          return rows;
        }
      }
    }
  }

  private static Measurement compare(Histogram writes, Histogram quiet) {
    return Measurement.of(
        writes.millisAt(0.5),
        "median %.1f ms, p99 %.0f ms | | without watchers: median %.1f ms, p99 %.0f ms",
        writes.millisAt(0.5),
        writes.millisAt(0.99),
        quiet.millisAt(0.5),
        quiet.millisAt(0.99));
  }

  /// Writes an unrelated key about 30 times a second, on many connections in turn. So a stall of
  /// the server counts for every write that it delays, and not only for one.
  ///
  /// Threading: each connection has a thread; the histogram is guarded by this object's lock.
  private static final class Writer implements AutoCloseable {
    /// No divisor or multiple of the interval of the changes.
    private static final Duration INTERVAL = Duration.ofMillis(31);

    private static final int CONNECTIONS = 32;

    private final Threads threads = new Threads();
    private Histogram latencies = new Histogram();
    private volatile boolean closed;

    Writer(ServerProcess server) {
      long startNanos = System.nanoTime();
      for (int i = 0; i < CONNECTIONS; i++) {
        int first = i;
        Requests.Numbered write = Requests.put("bench/unrelated");
        threads.start(() -> {
          try (Client client = Client.connect(server.endpoint())) {
            for (long number = first; !closed; number += CONNECTIONS) {
              long dueNanos = startNanos + number * INTERVAL.toNanos();
              LockSupport.parkNanos(dueNanos - System.nanoTime());
              client.sendOk(write.with(number));
              add(Math.max(0, System.nanoTime() - dueNanos));
            }
          }
        });
      }
    }

    private synchronized void add(long nanos) {
      latencies.add(nanos);
    }

    /// Returns the latencies since the previous call.
    synchronized Histogram take() {
      Histogram taken = latencies;
      latencies = new Histogram();
      return taken;
    }

    @Override
    public void close() throws IOException {
      closed = true;
      threads.join();
    }
  }

  /// Makes one change at a time.
  ///
  /// Threading: confined to one thread.
  private final class Changer {
    private final StormCluster cluster;
    private final ServerProcess server;
    private int number;

    Changer(StormCluster cluster, ServerProcess server) {
      this.cluster = cluster;
      this.server = server;
    }

    List<Event> run(Duration duration) throws IOException {
      List<Event> changes = new ArrayList<>();
      long endNanos = System.nanoTime() + duration.toNanos();
      for (long dueNanos = System.nanoTime();
          Math.max(dueNanos, System.nanoTime()) < endNanos;
          dueNanos += CHANGE_INTERVAL.toNanos()) {
        LockSupport.parkNanos(dueNanos - System.nanoTime());
        String result = cluster.send(server, "/v1/txn", change(number++));
        String index = StormCluster.find("\"ModifyIndex\": ?(\\d+)", result).getFirst();
        changes.add(new Event(Long.parseLong(index), System.nanoTime()));
      }
      return changes;
    }
  }

  /// Blocking queries that ask again as soon as they have a response.
  ///
  /// Threading: the queries run on a thread of their own, which owns `responses` until it ends.
  private static final class WatcherLoop implements AutoCloseable {
    private final int count = Integer.getInteger("watchers", 300);
    private final int variants = Integer.getInteger("distinct", 1);
    private final String headers = Boolean.getBoolean("gzip") ? "Accept-Encoding: gzip\r\n" : "";
    private final List<List<Event>> responses =
        IntStream.range(0, count).<List<Event>>mapToObj(_ -> new ArrayList<>()).toList();
    private final Threads thread = new Threads();
    private final String path;

    /// The thread ends when all watchers have this index.
    private final AtomicLong lastIndex = new AtomicLong(Long.MAX_VALUE);

    WatcherLoop(ServerProcess agent, String path) {
      this.path = path;
      thread.start(() -> {
        try (var loop = new ClientLoop(agent.endpoint(), count)) {
          for (Connection connection : loop.connections()) {
            ask(connection, 1);
          }
          while (!responses.stream().allMatch(this::hasCaughtUp)) {
            loop.poll(this::answered, 100);
          }
        }
      });
    }

    private boolean hasCaughtUp(List<Event> received) {
      return (received.isEmpty() ? 0 : received.getLast().index()) >= lastIndex.get();
    }

    private void answered(Connection connection) throws IOException {
      if (connection.answer.status() != 200) {
        throw new IOException("a watcher got status " + connection.answer.status());
      }
      long index = connection.answer.index();
      responses.get(connection.number).add(new Event(index, System.nanoTime()));
      ask(connection, index);
    }

    /// A filter that all instances pass makes the queries of a service differ.
    private void ask(Connection connection, long index) throws IOException {
      String filter =
          variants == 1 ? "" : "&filter=Service.Port!%3D" + (1 + connection.number % variants);
      String line = "GET " + path + filter + "&index=" + index + " HTTP/1.1\r\n";
      String request = line + "Host: 127.0.0.1\r\n" + headers + "\r\n";
      connection.send(ByteBuffer.wrap(request.getBytes(ISO_8859_1)));
    }

    /// Returns the time from each change until each watcher had it, and ends the queries.
    Histogram awaitLags(List<Event> changes) throws IOException {
      lastIndex.set(changes.getLast().index());
      CompletableFuture.delayedExecutor(CATCH_UP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
          .execute(() -> lastIndex.set(0));
      thread.join();
      var lags = new Histogram();
      for (List<Event> received : responses) {
        for (Event change : changes) {
          Event first =
              received.stream()
                  .filter(response -> response.index() >= change.index())
                  .findFirst()
                  .orElseThrow(() -> new IOException("a watcher missed index " + change.index()));
          lags.add(Math.max(0, first.atNanos() - change.atNanos()));
        }
      }
      return lags;
    }

    @Override
    public void close() throws IOException {
      lastIndex.set(0);
      thread.join();
    }
  }
}
