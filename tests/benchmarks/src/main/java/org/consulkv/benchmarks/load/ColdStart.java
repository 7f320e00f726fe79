package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import org.consulkv.benchmarks.load.Workload.Measurement;
import org.consulkv.benchmarks.load.Workload.Setting;

/// Kills three servers that share one core, and starts them again while their clients reconnect.
///
/// `tests/benchmarks/README.md` describes the rows and the system properties.
enum ColdStart implements Scenario {
  /// Measures the time until the first write, with and without watchers.
  WATCHERS,
  /// Counts the living instances that expire after a restart and after a restore.
  HEARTBEATS;

  private static final int TXN_KEYS = 50;
  private static final int WRITERS = 8;
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Duration TTL = Duration.ofSeconds(10);

  @Override
  public Map<String, Measurement> rows(Setting setting) throws IOException {
    try (var cluster = new StormCluster()) {
      cluster.start(setting, SmallCluster.SETTINGS, 0);
      try {
        return this == WATCHERS ? withWatchers(cluster) : withHeartbeats(cluster);
      } finally {
        String directory = System.getProperty("logs");
        if (directory != null) {
          cluster.saveLogs(Path.of(directory));
        }
      }
    }
  }

  /// A start can leave a snapshot for the next one, so the start alone is measured twice.
  private static Map<String, Measurement> withWatchers(StormCluster cluster) throws IOException {
    int keys = Integer.getInteger("keys", 100_000);
    sendAll(
        cluster,
        keys / TXN_KEYS,
        txn -> Requests.txn("bench/cold/", txn * TXN_KEYS, TXN_KEYS).with(txn));
    var rows = new LinkedHashMap<String, Measurement>();
    killAll(cluster);
    double before = firstWrite(cluster, cluster.restartServers());
    rows.put(": alone", Measurement.of(before, "%.1f s | |", before));
    killAll(cluster);
    double crowded;
    try (var watchers =
        new Crowd(
            cluster.entries(),
            Integer.getInteger("watchers", 8_000),
            Duration.ZERO,
            (client, index) ->
                Requests.getOnce("/v1/kv/bench/cold/" + client % keys + "?index=" + index))) {
      long startNanos = cluster.restartServers();
      crowded = firstWrite(cluster, startNanos);
      watchers.awaitAnswers(LIMIT);
      rows.put(
          ": among watchers",
          Measurement.of(
              crowded, "%.1f s | | all have an answer after %.1f s", crowded, since(startNanos)));
      killAll(cluster);
    }
    double after = firstWrite(cluster, cluster.restartServers());
    rows.put(": alone again", Measurement.of(after, "%.1f s | |", after));
    double ratio = crowded / ((before + after) / 2);
    rows.put(": ratio", Measurement.of(ratio, "%.2f times the mean time alone | |", ratio));
    return rows;
  }

  private static Map<String, Measurement> withHeartbeats(StormCluster cluster) throws IOException {
    int instances = Integer.getInteger("instances", 5_000);
    String ttl = TTL.toSeconds() + "s";
    sendAll(cluster, instances, i -> AgentlessInstances.registration(i, 8080, ttl, "critical"));
    var rows = new LinkedHashMap<String, Measurement>();
    try (var senders =
        new Crowd(
            cluster.entries(),
            instances,
            TTL.dividedBy(2),
            (client, _) -> AgentlessInstances.heartbeat(client, "pass"))) {
      senders.awaitAnswers(LIMIT);
      LockSupport.parkNanos(TTL.toNanos());
      long index = lastChange(cluster);
      killAll(cluster);
      double _ = firstWrite(cluster, cluster.restartServers());
      rows.put(": restart", changedSince(cluster, index));
      index = lastChange(cluster);
      saveAndRestore(cluster.servers().leader());
      rows.put(": restore", changedSince(cluster, index));
    }
    return rows;
  }

  private static void sendAll(StormCluster cluster, int count, IntFunction<ByteBuffer> request)
      throws IOException {
    ServerProcess leader = cluster.servers().leader();
    var next = new AtomicInteger();
    Threads.runAll(
        WRITERS,
        () -> {
          try (var client = new RetryingClient(leader)) {
            for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
              client.sendUntilOk(request.apply(i));
            }
          }
        });
  }

  private static void killAll(StormCluster cluster) throws IOException {
    cluster.entries().forEach(ServerProcess::sendKill);
    for (ServerProcess server : cluster.entries()) {
      server.kill();
    }
  }

  /// Returns the seconds until a write succeeds.
  private static double firstWrite(StormCluster cluster, long startNanos) throws IOException {
    long _ = Client.awaitOk(cluster.entries().getFirst(), Requests.put("bench/first").with(1));
    return since(startNanos);
  }

  private static double since(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e9;
  }

  private static void saveAndRestore(ServerProcess leader) throws IOException {
    var url = URI.create("http://127.0.0.1:" + leader.http().getPort() + "/v1/snapshot").toURL();
    var restore = (HttpURLConnection) url.openConnection();
    restore.setRequestMethod("PUT");
    restore.setDoOutput(true);
    try (InputStream saved = url.openStream()) {
      saved.transferTo(restore.getOutputStream());
    }
    restore.getInputStream().close(); // throws unless it has succeeded
  }

  /// Counts the checks that were written, because one may be critical only for a moment.
  private static Measurement changedSince(StormCluster cluster, long index) throws IOException {
    LockSupport.parkNanos(Duration.ofSeconds(Long.getLong("seconds", 40)).toNanos());
    long changed = modifyIndexes(cluster).filter(it -> it > index).count();
    return Measurement.of((double) changed, "%d instances turned critical | |", changed);
  }

  private static long lastChange(StormCluster cluster) throws IOException {
    return modifyIndexes(cluster).max().orElseThrow();
  }

  private static LongStream modifyIndexes(StormCluster cluster) throws IOException {
    String checks =
        cluster.get("/v1/health/node/_agentless?consistent", System.nanoTime() + LIMIT.toNanos());
    return StormCluster.find("\"ModifyIndex\": ?(\\d+)", checks).stream()
        .mapToLong(Long::parseLong);
  }
}
