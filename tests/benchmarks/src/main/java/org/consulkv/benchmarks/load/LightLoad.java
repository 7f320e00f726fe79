package org.consulkv.benchmarks.load;

import java.io.IOException;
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

/// A small cluster at rest, and with one request at a time. The compared clusters start together
/// and are idle together; their requests alternate.
///
/// `tests/benchmarks/README.md` describes the parts and the system properties.
record LightLoad(Launcher launcher) implements Scenario {
  private static final String PARTS =
      System.getProperty("parts", "first,rest,steady,rare,code,later");

  private static final Duration DELAY = Duration.ofSeconds(Long.getLong("delay", 0));
  private static final Duration IDLE = Duration.ofSeconds(Long.getLong("idle", 30));
  private static final Duration WINDOW = Duration.ofSeconds(Long.getLong("window", 30));
  private static final Duration PAUSE = Duration.ofMillis(Long.getLong("pause", 10));
  private static final int REQUESTS = Integer.getInteger("requests", 300);

  /// Short, because a real agent gets too few requests to compile all of its code.
  private static final int WARM_UP_REQUESTS = Math.min(REQUESTS, 200);

  private static final int REQUESTS_PER_TURN = 5;

  /// The requests of each kind in the parts `first` and `later`.
  private static final int SPARSE_REQUESTS = 20;

  private static final Duration SPARSE_INTERVAL = Duration.ofMillis(150);

  /// The requests of all kinds together that the part `later` first sends without pauses.
  private static final int EARLIER_REQUESTS = Integer.getInteger("earlier", 3_000);

  /// The writes of an agent that is otherwise silent. Its knowledge of the cluster ages meanwhile.
  private static final int RARE_WRITES = Integer.getInteger("rare", 15);

  private static final Duration RARE_INTERVAL = Duration.ofSeconds(5);

  /// The share of an interval that is left to the cluster of the previous turn, to finish
  /// replicating its write.
  private static final int SETTLING_DIVISOR = 5;

  interface Launcher {
    /// Returns a cluster in which all members have caught up.
    Cluster start(Setting setting) throws IOException;
  }

  /// Three servers, and an agent: a client agent, or a follower in its place.
  interface Cluster extends AutoCloseable {
    List<ServerProcess> all();

    ServerProcess leader() throws IOException;

    ServerProcess follower() throws IOException;

    ServerProcess agent() throws IOException;

    Caller connect() throws IOException;

    @Override
    void close() throws IOException;
  }

  /// Sends single requests on kept connections. Each method returns the latency in nanoseconds.
  interface Caller extends AutoCloseable {
    long writeAtLeader() throws IOException;

    long writeThroughAgent() throws IOException;

    /// The read is linearizable.
    long readThroughAgent() throws IOException;

    /// Writes at the leader, and waits until a watcher at the agent has the value.
    long writeUntilWatched() throws IOException;

    @Override
    void close() throws IOException;
  }

  private record Request(String name, Turns.Step<Long> timed) {}

  @Override
  public Map<String, Measurement> rows(Setting setting) throws IOException {
    Turns turns = setting.turns();
    var rows = new LinkedHashMap<String, Measurement>();
    try (Cluster cluster = turns.together(() -> launcher.start(setting));
        Caller caller = turns.together(() -> connectAfterDelay(cluster))) {
      for (String part : PARTS.split(",", -1)) {
        rows.putAll(
            switch (part) {
              case "first" -> spaced(writes(caller, "first 20, "), turns);
              case "rest" -> turns.together(() -> atRest(cluster));
              case "steady" -> steady(caller, turns);
              case "rare" -> rare(caller, turns);
              case "code" -> compiledCode(cluster);
              case "later" -> later(caller, turns);
              default -> throw new IOException("unknown part: " + part);
            });
        turns.pass(); // The others finish before this cluster is inspected or stopped.
      }
    }
    return rows;
  }

  private static Caller connectAfterDelay(Cluster cluster) throws IOException {
    sleepUntil(System.nanoTime() + DELAY.toNanos());
    return cluster.connect();
  }

  private static Map<String, Measurement> atRest(Cluster cluster) throws IOException {
    sleepUntil(System.nanoTime() + IDLE.toNanos());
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
    rows.put(": idle leader", Objects.requireNonNull(usage.get(cluster.leader())));
    rows.put(": idle follower", Objects.requireNonNull(usage.get(cluster.follower())));
    if (cluster.agent() != cluster.follower()) {
      rows.put(": idle agent", Objects.requireNonNull(usage.get(cluster.agent())));
    }
    return rows;
  }

  private static List<Request> writes(Caller caller, String prefix) {
    return List.of(
        new Request(prefix + "write at the leader", caller::writeAtLeader),
        new Request(prefix + "write through the agent", caller::writeThroughAgent),
        new Request(prefix + "write until watched", caller::writeUntilWatched));
  }

  private static Map<String, Measurement> steady(Caller caller, Turns turns) throws IOException {
    var requests = new ArrayList<>(writes(caller, ""));
    requests.add(2, new Request("read through the agent", caller::readThroughAgent));
    var latencies = new Latencies();
    for (int i = 0; i < WARM_UP_REQUESTS + REQUESTS; i++) {
      for (Request request : requests) {
        sleepUntil(System.nanoTime() + PAUSE.toNanos());
        long nanos = request.timed().run();
        if (i >= WARM_UP_REQUESTS) {
          latencies.add(request, nanos);
        }
      }
      if (i % REQUESTS_PER_TURN == 0) {
        turns.pass();
      }
    }
    return latencies.rows();
  }

  private static Map<String, Measurement> rare(Caller caller, Turns turns) throws IOException {
    var write = new Request("write through the agent every 5 s", caller::writeThroughAgent);
    return spaced(List.of(write), RARE_WRITES, RARE_INTERVAL, turns);
  }

  private static Map<String, Measurement> later(Caller caller, Turns turns) throws IOException {
    List<Request> requests = writes(caller, "after " + EARLIER_REQUESTS + ", ");
    for (int i = 0; i < EARLIER_REQUESTS; i++) {
      long _ = requests.get(i % requests.size()).timed().run();
      if (i % 100 == 0) {
        turns.pass();
      }
    }
    turns.pass();
    return spaced(requests, turns);
  }

  private static Map<String, Measurement> spaced(List<Request> requests, Turns turns)
      throws IOException {
    return spaced(requests, SPARSE_REQUESTS, SPARSE_INTERVAL, turns);
  }

  /// Sends the requests in rotation, with pauses that the compared clusters share.
  private static Map<String, Measurement> spaced(
      List<Request> requests, int count, Duration interval, Turns turns) throws IOException {
    var latencies = new Latencies();
    for (int i = 0; i < count; i++) {
      for (Request request : requests) {
        long dueNanos = System.nanoTime() + interval.toNanos();
        turns.pass();
        sleepUntil(Math.max(dueNanos, System.nanoTime() + interval.toNanos() / SETTLING_DIVISOR));
        latencies.add(request, request.timed().run());
      }
    }
    return latencies.rows();
  }

  private static final class Latencies {
    private final Map<String, List<Long>> nanos = new LinkedHashMap<>();

    void add(Request request, long latency) {
      nanos.computeIfAbsent(request.name(), _ -> new ArrayList<>()).add(latency);
    }

    Map<String, Measurement> rows() {
      var rows = new LinkedHashMap<String, Measurement>();
      nanos.forEach((name, all) -> rows.put(": " + name, quantiles(all)));
      return rows;
    }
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

  private static Map<String, Measurement> compiledCode(Cluster cluster) throws IOException {
    var rows = new LinkedHashMap<String, Measurement>();
    if (cluster.agent().isJvm()) {
      rows.put(": code of the leader", compiledCode(cluster.leader()));
      rows.put(": code of the agent", compiledCode(cluster.agent()));
    }
    return rows;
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
