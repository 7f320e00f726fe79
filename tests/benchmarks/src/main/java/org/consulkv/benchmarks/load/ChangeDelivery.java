package org.consulkv.benchmarks.load;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares streams, blocking queries and the watches of etcd. Each watcher has its own connection.
enum ChangeDelivery {
  STREAMS,
  LONG_POLLS,
  ETCD;

  /// The start of all keys. It occurs once in each delivered change, in every protocol.
  private static final String MARKER = "bench/";

  private static final int ROUNDS = 10;
  private static final int PREFIXES = 1000;
  private static final int KEYS = 4 * PREFIXES;

  /// Whether `etcd` is in the `PATH`.
  static boolean hasEtcd() {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, "etcd")));
  }

  private ServerProcess start(Workload.Setting setting) throws IOException {
    return this == ETCD ? ServerProcess.etcd() : ServerProcess.durable(setting.consul());
  }

  private WatchProtocol connect(ServerProcess server) throws IOException {
    return this == ETCD ? new EtcdWatches(server) : new WatchProtocol.Http(server, this == STREAMS);
  }

  /// One change for 10,000 watchers of a prefix. The CPU time includes repeating blocking queries.
  Workload.Measurement onePrefix(Workload.Setting setting) throws IOException {
    List<String> watched = Collections.nCopies(10_000, MARKER);
    try (ServerProcess server = start(setting);
        WatchProtocol protocol = connect(server);
        Receivers receivers = new Receivers(server, protocol, watched)) {
      receivers.subscribe();
      double[] millis = new double[ROUNDS];
      double cpuBefore = 0;
      for (int round = -ROUNDS; round < ROUNDS; round++) { // the first half warms up
        if (round == 0) {
          cpuBefore = server.cpuSeconds();
        }
        long start = System.nanoTime();
        protocol.put(MARKER + "key", round + (long) ROUNDS);
        receivers.await(watched.size());
        millis[Math.max(round, 0)] = (System.nanoTime() - start) / 1e6;
        if (protocol.endsWithChange()) {
          receivers.subscribe();
        } else {
          Watchers.awaitQuiet(server);
        }
      }
      Arrays.sort(millis);
      return Workload.Measurement.of(
          millis[ROUNDS / 2],
          "last of %,d after %.0f ms | %.1f us per delivery | %.0f MB resident",
          watched.size(),
          millis[ROUNDS / 2],
          (server.cpuSeconds() - cpuBefore) * 1e6 / ROUNDS / watched.size(),
          server.residentBytes() / 1e6);
    }
  }

  /// The workload of [WatchedWrites], and the same writes after the watchers have disconnected.
  Workload.Measurement manyKeys(Workload.Setting setting) throws IOException {
    List<String> watched = new ArrayList<>();
    IntStream.range(0, KEYS).forEach(i -> watched.add(key(i)));
    IntStream.range(0, PREFIXES).forEach(i -> watched.add(MARKER + "p" + i + "/"));
    try (ServerProcess server = start(setting);
        WatchProtocol protocol = connect(server)) {
      for (int i = 0; i < KEYS; i++) {
        protocol.put(key(i), 0);
      }
      double share;
      long residentBytes;
      try (Receivers receivers = new Receivers(server, protocol, watched)) {
        receivers.subscribe();
        write(server, protocol, receivers, setting.warmUp(), 900);
        share = write(server, protocol, receivers, setting.measured(), 300);
        residentBytes = server.residentBytes();
      }
      return Workload.Measurement.of(
          share,
          "%.1f %% of a core | %.1f %% without watchers | %.0f MB resident",
          share * 100,
          write(server, protocol, null, setting.measured(), 300) * 100,
          residentBytes / 1e6);
    }
  }

  private static String key(long number) {
    return MARKER + "p" + number % PREFIXES + "/k" + number % KEYS / PREFIXES;
  }

  /// Returns the share of a core that the server needs for this rate.
  private static double write(
      ServerProcess server,
      WatchProtocol protocol,
      @Nullable Receivers receivers,
      Duration time,
      int perSecond)
      throws IOException {
    Watchers.awaitQuiet(server);
    double cpuBefore = server.cpuSeconds();
    long start = System.nanoTime();
    for (long i = 0; i < time.toSeconds() * perSecond; i++) {
      LockSupport.parkNanos(start + TimeUnit.SECONDS.toNanos(i) / perSecond - System.nanoTime());
      protocol.put(key(i), System.currentTimeMillis());
      if (receivers != null) {
        receivers.await(2); // the key and its prefix
      }
    }
    return (server.cpuSeconds() - cpuBefore) / time.toSeconds();
  }

  /// The connections of the watchers. Threading: confined to one thread.
  private static final class Receivers implements AutoCloseable {
    private final ServerProcess server;
    private final WatchProtocol protocol;
    private final List<String> watched;
    private final Selector selector = Selector.open();
    private final List<Connection> connections = new ArrayList<>();
    private final ByteBuffer received = ByteBuffer.allocate(1 << 16);

    /// For each connection, how many characters of the marker its last bytes match.
    private final int[] matched;

    Receivers(ServerProcess server, WatchProtocol protocol, List<String> watched)
        throws IOException {
      this.server = server;
      this.protocol = protocol;
      this.watched = watched;
      matched = new int[watched.size()];
    }

    /// Sends the requests, and discards what arrives before the first change.
    void subscribe() throws IOException {
      protocol.refresh();
      for (int i = 0; i < watched.size(); i++) {
        if (i == connections.size()) {
          Connection opened = Connection.open(i, server, Security.NONE);
          opened.channel.register(selector, SelectionKey.OP_READ, opened);
          connections.add(opened);
        }
        connections.get(i).send(protocol.watch(watched.get(i)));
      }
      Watchers.awaitQuiet(server);
      while (selector.selectNow() > 0) {
        readSelected();
      }
    }

    void await(int changes) throws IOException {
      for (int missing = changes; missing != 0; missing -= readSelected()) {
        if (missing < 0 || selector.select(60_000) == 0) {
          throw new IOException((changes - missing) + " deliveries instead of " + changes);
        }
      }
    }

    private int readSelected() throws IOException {
      int changes = 0;
      for (SelectionKey key : selector.selectedKeys()) {
        Connection connection = (Connection) key.attachment();
        if (connection.read(received.clear()) < 0) {
          throw new EOFException("the server closed connection " + connection.number);
        }
        int length = matched[connection.number];
        for (int i = 0; i < received.position(); i++) {
          byte next = received.get(i);
          length = next == MARKER.charAt(length) ? length + 1 : next == MARKER.charAt(0) ? 1 : 0;
          if (length == MARKER.length()) {
            changes++;
            length = 0;
          }
        }
        matched[connection.number] = length;
      }
      selector.selectedKeys().clear();
      return changes;
    }

    @Override
    public void close() throws IOException {
      for (Connection connection : connections) {
        connection.close();
      }
      selector.close();
    }
  }
}
