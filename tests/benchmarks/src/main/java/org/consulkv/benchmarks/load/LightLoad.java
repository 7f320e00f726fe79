package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.consulkv.benchmarks.load.Workload.Measurement;
import org.consulkv.benchmarks.load.Workload.Setting;

/// A [SmallCluster] at rest, and then with one request at a time. The compared clusters start
/// together and are idle together; their requests alternate.
final class LightLoad implements Scenario {
  private static final Duration IDLE = Duration.ofSeconds(Long.getLong("idle", 30));
  private static final Duration WINDOW = Duration.ofSeconds(Long.getLong("window", 30));
  private static final Duration PAUSE = Duration.ofMillis(Long.getLong("pause", 10));
  private static final int REQUESTS = Integer.getInteger("requests", 300);

  /// Short, because a real agent gets too few requests to compile all of its code.
  private static final int WARM_UP_REQUESTS = Math.min(REQUESTS, 200);

  /// Requests of each kind without pauses before those, for an agent that has run for long.
  private static final int EARLIER_REQUESTS = Integer.getInteger("earlier", 0);

  /// The writes of an agent that is otherwise silent. Its knowledge of the cluster ages meanwhile.
  private static final int RARE_WRITES = Integer.getInteger("rare", 15);

  private static final Duration RARE_INTERVAL = Duration.ofSeconds(5);

  /// Time for the cluster of the previous turn to finish replicating its write.
  private static final Duration SETTLING = Duration.ofMillis(200);

  private static final int REQUESTS_PER_TURN = 5;
  private static final String WATCHED = "bench/watched";

  private interface Request {
    /// Sends one request, and returns its latency in nanoseconds.
    long time() throws IOException;
  }

  @Override
  public Map<String, Measurement> rows(Setting setting) throws IOException {
    long windowStartNanos = System.nanoTime() + IDLE.toNanos();
    Turns turns = setting.turns();
    try (SmallCluster cluster = turns.together(() -> SmallCluster.start(setting.consul()))) {
      Map<String, Measurement> rows = turns.together(() -> atRest(cluster, windowStartNanos));
      rows.putAll(latencies(cluster, turns));
      if (cluster.agent().isJvm()) {
        rows.put(": code of the leader", compiledCode(cluster.servers().leader()));
        rows.put(": code of the agent", compiledCode(cluster.agent()));
      }
      return rows;
    }
  }

  private static Map<String, Measurement> atRest(SmallCluster cluster, long startNanos)
      throws IOException {
    sleepUntil(startNanos);
    var before = new HashMap<ServerProcess, ProcessUsage>();
    for (ServerProcess process : cluster.all()) {
      before.put(process, ProcessUsage.of(process.pid()));
    }
    sleepUntil(System.nanoTime() + WINDOW.toNanos());
    var usage = new HashMap<ServerProcess, Measurement>();
    for (var earlier : before.entrySet()) {
      ServerProcess process = earlier.getKey();
      ProcessUsage now = ProcessUsage.of(process.pid());
      double percent = now.percentOfCoreSince(earlier.getValue());
      usage.put(
          process,
          Measurement.of(
              percent,
              "%.2f %% of a core | | %.0f context switches per s; %.0f MB anonymous",
              percent,
              now.switchesPerSecondSince(earlier.getValue()),
              process.anonymousBytes() / 1e6));
    }
    // Asking for the leader causes work, so it comes after the window.
    var rows = new LinkedHashMap<String, Measurement>();
    rows.put(": idle leader", Objects.requireNonNull(usage.get(cluster.servers().leader())));
    rows.put(": idle follower", Objects.requireNonNull(usage.get(cluster.servers().follower())));
    if (cluster.client() != null) {
      rows.put(": idle agent", Objects.requireNonNull(usage.get(cluster.client())));
    }
    return rows;
  }

  private static Map<String, Measurement> latencies(SmallCluster cluster, Turns turns)
      throws IOException {
    ServerProcess agent = cluster.agent();
    Requests.Numbered put = agent.put("bench/put");
    ByteBuffer get =
        agent.isEtcd()
            ? Requests.etcdGet("bench/first")
            : Requests.get("/v1/kv/bench/first?consistent");
    try (Client atLeader = Client.connect(cluster.servers().leader().http());
        Client atAgent = Client.connect(agent.http());
        Client watcher = Client.connect(agent.http())) {
      var requests = new LinkedHashMap<String, Request>();
      requests.put(": write at the leader", () -> time(atLeader, put.with(System.nanoTime())));
      requests.put(": write through the agent", () -> time(atAgent, put.with(System.nanoTime())));
      requests.put(": read through the agent", () -> time(atAgent, get.rewind()));
      requests.put(": write until watched", watchedWrite(agent, atLeader, watcher));
      var nanos = new LinkedHashMap<String, List<Long>>();
      for (int i = -EARLIER_REQUESTS; i < WARM_UP_REQUESTS + REQUESTS; i++) {
        for (var request : requests.entrySet()) {
          sleepUntil(System.nanoTime() + (i < 0 ? 0 : PAUSE.toNanos()));
          long latency = request.getValue().time();
          if (i >= WARM_UP_REQUESTS) {
            nanos.computeIfAbsent(request.getKey(), _ -> new ArrayList<>()).add(latency);
          }
        }
        if (i % REQUESTS_PER_TURN == 0) {
          turns.pass();
        }
      }
      if (RARE_WRITES > 0) {
        nanos.put(
            ": write through the agent every 5 s",
            rarely(() -> time(atAgent, put.with(System.nanoTime())), turns));
      }
      turns.pass(); // The others finish before this cluster is inspected and stopped.
      var rows = new LinkedHashMap<String, Measurement>();
      nanos.forEach((name, all) -> rows.put(name, quantiles(all)));
      return rows;
    }
  }

  /// Returns the latencies of requests with long pauses, which the compared clusters share.
  private static List<Long> rarely(Request request, Turns turns) throws IOException {
    var nanos = new ArrayList<Long>();
    while (nanos.size() < RARE_WRITES) {
      long dueNanos = System.nanoTime() + RARE_INTERVAL.toNanos();
      turns.pass();
      sleepUntil(Math.max(dueNanos, System.nanoTime() + SETTLING.toNanos()));
      nanos.add(request.time());
    }
    return nanos;
  }

  private static long time(Client client, ByteBuffer request) throws IOException {
    long start = System.nanoTime();
    client.sendOk(request);
    return System.nanoTime() - start;
  }

  /// Starts a watch, and returns a write whose latency ends when the watcher has the change.
  private static Request watchedWrite(ServerProcess agent, Client writer, Client watcher)
      throws IOException {
    Requests.Numbered put = agent.put(WATCHED);
    writer.sendOk(put.with(0));
    if (agent.isEtcd()) {
      watcher.send(Requests.etcdWatch(WATCHED));
      watcher.awaitText("\"created\"");
    } else {
      watcher.sendOk(Requests.get("/v1/kv/" + WATCHED + "?consistent"));
      watcher.send(nextChange(watcher));
    }
    return () -> {
      long index = watcher.index();
      long start = System.nanoTime();
      writer.send(put.with(start));
      if (agent.isEtcd()) {
        watcher.awaitText("\"events\"");
      } else if (watcher.await() != 200 || watcher.index() <= index) {
        throw new IOException("the blocking query ended without the change");
      }
      long nanos = System.nanoTime() - start;
      if (writer.await() != 200) {
        throw new IOException("the watched write failed");
      }
      if (!agent.isEtcd()) {
        watcher.send(nextChange(watcher));
      }
      return nanos;
    };
  }

  private static ByteBuffer nextChange(Client watcher) {
    return Requests.get("/v1/kv/" + WATCHED + "?index=" + watcher.index());
  }

  /// Exact, because the buckets of a [Histogram] are as wide as the differences of interest.
  private static Measurement quantiles(List<Long> nanos) {
    double[] millis = nanos.stream().mapToDouble(each -> each / 1e6).sorted().toArray();
    double median = millis[millis.length / 2];
    return Measurement.of(
        median,
        "%.2f ms | | p99 %.2f ms",
        median,
        millis[Math.ceilDiv(millis.length * 99, 100) - 1]);
  }

  /// Counts the compiled methods that are in use. Tiers 1 to 3 are those of C1, and tier 4 is C2.
  private static Measurement compiledCode(ServerProcess jvm) throws IOException {
    Map<String, Long> byTier =
        jvm.jcmd("Compiler.codelist")
            .lines()
            .map(line -> line.split(" ", 4)) // id, tier, state, method
            .filter(fields -> fields.length == 4 && fields[2].equals("0"))
            .collect(
                Collectors.groupingBy(fields -> fields[1], TreeMap::new, Collectors.counting()));
    long total = byTier.values().stream().mapToLong(Long::longValue).sum();
    return Measurement.of((double) total, "%d compiled methods | | by tier: %s", total, byTier);
  }

  private static void sleepUntil(long endNanos) {
    while (System.nanoTime() < endNanos) {
      LockSupport.parkNanos(endNanos - System.nanoTime());
    }
  }
}
