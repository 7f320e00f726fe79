package org.consulkv.benchmarks.load;

import static org.consulkv.benchmarks.load.StormCluster.find;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.benchmarks.load.Workload.Measurement;
import org.consulkv.benchmarks.load.Workload.Setting;
import org.jspecify.annotations.Nullable;

/// Overloads three servers with callers that time out and retry, and then lowers the load to half
/// of the capacity. Meanwhile bystanders hold locks and send heartbeats.
///
/// `tests/benchmarks/README.md` describes the rows and the system properties.
record Storm(Load load, Variant variant) implements Scenario {
  private static final int LOCKS = 30;
  private static final int INSTANCES = 30;
  private static final int KEYS = 9_600;
  private static final int TXN_KEYS = 48;
  private static final int SECONDS_TO_RECOVER = 10;
  private static final String SAMPLES = "bench/sample/";

  enum Load {
    TRANSACTIONS,
    WRITES,
    READS,
    DNS
  }

  enum Variant {
    SERVERS,
    CLIENT_AGENTS,
    FROZEN_LEADER
  }

  static Map<String, Scenario> all() {
    var rows = new LinkedHashMap<String, Scenario>();
    rows.put("storm", new Storm(Load.TRANSACTIONS, Variant.SERVERS));
    rows.put("storm-writes", new Storm(Load.WRITES, Variant.SERVERS));
    rows.put("storm-reads", new Storm(Load.READS, Variant.SERVERS));
    rows.put("storm-dns", new Storm(Load.DNS, Variant.SERVERS));
    rows.put("storm-agents", new Storm(Load.TRANSACTIONS, Variant.CLIENT_AGENTS));
    rows.put("storm-frozen-leader", new Storm(Load.TRANSACTIONS, Variant.FROZEN_LEADER));
    return rows;
  }

  @Override
  public Map<String, Measurement> rows(Setting setting) throws IOException {
    try (var cluster = new StormCluster()) {
      cluster.start(setting, SmallCluster.SETTINGS, variant == Variant.CLIENT_AGENTS ? 3 : 0);
      try {
        return measure(cluster);
      } finally {
        String directory = System.getProperty("logs");
        if (directory != null) {
          cluster.saveLogs(Path.of(directory));
        }
      }
    }
  }

  private Map<String, Measurement> measure(StormCluster cluster) throws IOException {
    boolean freezes = variant == Variant.FROZEN_LEADER;
    int stormSeconds = Integer.getInteger("seconds", freezes ? 10 : 30);
    int calmSeconds = Integer.getInteger("after", 30);
    double factor = Double.parseDouble(System.getProperty("factor", freezes ? "0.6" : "3"));
    var report = new Report();
    var log = new StormLog(System::nanoTime);
    if (load == Load.DNS) {
      registerService(cluster.entries().getFirst());
    }
    try (var generator = new OpenLoop(target(cluster), log)) {
      double capacity = capacity(generator);
      report.add("capacity", capacity, "%.0f/s; %d failures", capacity, log.patientFailures());
      try (var heartbeats = startBystanders(cluster)) {
        Health before = awaitHealthy(cluster);
        ServerProcess leader = cluster.servers().leader();
        for (ServerProcess server : cluster.servers().all()) {
          System.err.printf(
              Locale.ROOT,
              "%s: pid %d, HTTP port %d%n",
              server == leader ? "leader" : "follower",
              server.pid(),
              server.http().getPort());
        }
        System.err.printf(Locale.ROOT, "the storm starts: %.0f calls/s%n", capacity * factor);
        var freezer = new Threads();
        if (freezes) {
          freezer.start(() -> freeze(leader, Duration.ofSeconds(stormSeconds)));
        }
        generator.run(
            List.of(
                new OpenLoop.Phase(capacity * factor, stormSeconds),
                new OpenLoop.Phase(capacity * (freezes ? factor : 0.5), calmSeconds)));
        freezer.join();
        if (Boolean.getBoolean("timeline")) {
          System.err.print(log.timeline());
        }
        reportCalls(report, log, capacity, stormSeconds, stormSeconds + calmSeconds);
        reportDamage(report, log, cluster, before);
        report.add("renewals and heartbeats", 0, "%s", heartbeats.finish());
      }
    }
    reportMemory(report, cluster.servers().all());
    report.add("generator", 0, "%s", log.generator());
    return report.rows;
  }

  private static double capacity(OpenLoop generator) throws IOException {
    var _ = generator.runPatiently(Duration.ofSeconds(Long.getLong("warmup", 40)));
    String given = System.getProperty("capacity");
    return given != null
        ? Double.parseDouble(given)
        : generator.runPatiently(Duration.ofSeconds(Long.getLong("measure", 10)));
  }

  private static void freeze(ServerProcess server, Duration duration) throws IOException {
    server.signal("STOP");
    LockSupport.parkNanos(duration.toNanos());
    server.signal("CONT");
  }

  private OpenLoop.Target target(StormCluster cluster) {
    Security security = cluster.entries().getFirst().security();
    Function<ServerProcess, InetSocketAddress> address = ServerProcess::http;
    CallerConnection.Opener opener = CallerConnection.Http::new;
    if (load == Load.DNS) {
      address = ServerProcess::dns;
      opener = CallerConnection.Dns::new;
    } else if (security.hasTls()) {
      address = ServerProcess::https;
      opener = CallerConnection.Https.opener(security.certificates().nativeContext());
    }
    return new OpenLoop.Target(
        cluster.entries().stream().map(address).toList(),
        opener,
        requests(security.secret()),
        !Boolean.getBoolean("reconnect"));
  }

  private LongFunction<ByteBuffer> requests(@Nullable String secret) {
    return switch (load) {
      case TRANSACTIONS ->
          writes(
              secret,
              IntStream.range(0, KEYS / TXN_KEYS)
                  .mapToObj(txn -> Requests.txn("bench/storm/", txn * TXN_KEYS, TXN_KEYS))
                  .toList(),
              Requests.txn(
                  IntStream.range(0, TXN_KEYS)
                      .mapToObj(key -> key == 0 ? SAMPLES + Requests.NUMBER : "bench/storm/" + key)
                      .toList()));
      case WRITES ->
          writes(
              secret,
              IntStream.range(0, KEYS).mapToObj(key -> Requests.put("bench/storm/" + key)).toList(),
              Requests.put(SAMPLES + Requests.NUMBER));
      case READS -> always(Requests.get("/v1/kv/bench/first", secret));
      case DNS ->
          always(DnsThroughput.question("service-1.service.consul", DnsThroughput.Type.SRV));
    };
  }

  private static LongFunction<ByteBuffer> writes(
      @Nullable String secret, List<Requests.Numbered> usual, Requests.Numbered sampled) {
    List<Requests.Numbered> all =
        Stream.concat(Stream.of(sampled), usual.stream())
            .map(request -> secret == null ? request : request.withToken(secret))
            .toList();
    return attempt ->
        all.get(StormLog.isSampled(attempt) ? 0 : 1 + (int) (attempt % usual.size())).with(attempt);
  }

  private static LongFunction<ByteBuffer> always(ByteBuffer request) {
    return _ -> request.rewind();
  }

  private static void registerService(ServerProcess agent) throws IOException {
    try (Client client = Client.connect(agent.http())) {
      for (int i = 0; i < 50; i++) {
        int instance = AgentlessInstances.PER_SERVICE + i;
        client.sendOk(AgentlessInstances.registration(instance, 8080, "1h", "passing"));
      }
    }
  }

  private static Heartbeats startBystanders(StormCluster cluster) throws IOException {
    boolean reconnect = Boolean.getBoolean("tlsBystanders");
    return new Heartbeats(
        cluster.entries().stream()
            .map(it -> (reconnect ? it.https() : it.http()).getPort())
            .toList(),
        createBystanders(cluster),
        reconnect ? Optional.of(cluster.certificates().authority()) : Optional.empty());
  }

  /// Acquires the locks and registers the instances. Returns the paths that keep them alive.
  private static List<String> createBystanders(StormCluster cluster) throws IOException {
    List<String> paths = new ArrayList<>();
    for (int i = 0; i < LOCKS + INSTANCES; i++) {
      ServerProcess agent = cluster.entries().get(i % cluster.entries().size());
      if (i < LOCKS) {
        String session = "{\"TTL\":\"10s\",\"Checks\":[],\"NodeChecks\":[]}";
        String id =
            find("\"ID\": ?\"([^\"]+)", cluster.send(agent, "/v1/session/create", session))
                .getFirst();
        var _ = cluster.send(agent, "/v1/kv/bench/lock/" + i + "?acquire=" + id, "");
        paths.add("/v1/session/renew/" + id);
      } else {
        try (Client client = Client.connect(agent.http())) {
          client.sendOk(AgentlessInstances.registration(i, 8080, "10s", "passing"));
        }
        paths.add("/v1/agent/check/pass/service:" + AgentlessInstances.id(i));
      }
    }
    return paths;
  }

  /// @param passing the `ModifyIndex` of each passing check, which changes with its status
  private record Health(int locks, Map<String, String> passing, long term) {
    static Health of(StormCluster cluster, long deadlineNanos) throws IOException {
      String locks = cluster.get("/v1/kv/bench/lock/?recurse&consistent", deadlineNanos);
      String checks = cluster.get("/v1/health/checks/service-0?consistent", deadlineNanos);
      List<String> ids = find("\"CheckID\": ?\"([^\"]+)", checks);
      List<String> statuses = find("\"Status\": ?\"([^\"]+)", checks);
      List<String> indexes = find("\"ModifyIndex\": ?(\\d+)", checks);
      String self = cluster.get("/v1/agent/self", deadlineNanos);
      return new Health(
          find("\"Session\": ?\"([^\"]+)", locks).size(),
          IntStream.range(0, ids.size())
              .filter(i -> statuses.get(i).equals("passing"))
              .boxed()
              .collect(Collectors.toMap(ids::get, indexes::get)),
          Long.parseLong(find("\"term\": ?\"(\\d+)", self).getFirst()));
    }
  }

  private static Health awaitHealthy(StormCluster cluster) throws IOException {
    long deadlineNanos = System.nanoTime() + Duration.ofSeconds(30).toNanos();
    while (true) {
      Health health = Health.of(cluster, deadlineNanos);
      if (health.locks() == LOCKS && health.passing().size() == INSTANCES) {
        return health;
      }
      LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
    }
  }

  private static void reportCalls(Report report, StormLog log, double capacity, int calm, int end) {
    double rate = (double) log.sum(0, calm, second -> second.answered) / calm;
    report.add(
        "answered in time", rate, "%.0f/s, %.0f %% of the capacity", rate, 100 * rate / capacity);
    OptionalInt recovery = log.secondsUntilRecovery(calm, end);
    report.add(
        "recovery",
        recovery.orElse(Integer.MAX_VALUE),
        "%s",
        recovery.isPresent()
            ? "after " + recovery.getAsInt() + " s"
            : "none in " + (end - calm) + " s");
    int late = Math.min(calm + SECONDS_TO_RECOVER, end - 1);
    double percent = 100.0 / log.sum(late, end, second -> second.calls);
    double succeeded = percent * log.sum(late, end, second -> second.succeeded);
    report.add(
        "answered afterwards",
        succeeded,
        "%.1f %% of the calls from %d s after the storm on, %.1f %% without a retry",
        succeeded,
        late - calm,
        percent * log.sum(late, end, second -> second.succeededAtOnce));
    long refused = log.sum(0, Integer.MAX_VALUE, second -> second.refused);
    report.add("attempts", (double) refused, "%d refused; in all %s", refused, log.outcomes());
  }

  /// Waits until the servers answer again, which may be long after the load has ended.
  private void reportDamage(Report report, StormLog log, StormCluster cluster, Health before) {
    long deadlineNanos =
        System.nanoTime() + Duration.ofSeconds(Long.getLong("settle", 120)).toNanos();
    try {
      Health after = Health.of(cluster, deadlineNanos);
      int lost = LOCKS - after.locks();
      report.add("locks lost", lost, "%d of %d", lost, LOCKS);
      long critical =
          before.passing().entrySet().stream()
              .filter(check -> !check.getValue().equals(after.passing().get(check.getKey())))
              .count();
      report.add("instances turned critical", (double) critical, "%d of %d", critical, INSTANCES);
      long elections = after.term() - before.term();
      report.add("elections", (double) elections, "%d", elections);
      if (load == Load.TRANSACTIONS || load == Load.WRITES) {
        String keys = cluster.get("/v1/kv/" + SAMPLES + "?keys&consistent", deadlineNanos);
        var applied =
            find("/(\\d+)\"", keys).stream().map(Long::valueOf).collect(Collectors.toSet());
        report.add("sample of writes", 0, "%s", log.compareWith(applied));
      }
    } catch (IOException e) {
      report.add("state afterwards", 0, "**unknown**: %s", e);
    }
  }

  private static void reportMemory(Report report, List<ServerProcess> servers) throws IOException {
    List<String> peaks = new ArrayList<>();
    long highest = 0;
    for (ServerProcess server : servers) {
      long megabytes = server.isAlive() ? server.peakResidentBytes() >> 20 : 0;
      peaks.add(megabytes == 0 ? "**exited**" : megabytes + " MiB");
      highest = Math.max(highest, megabytes);
    }
    report.add("peak resident memory", (double) highest, "%s", String.join(", ", peaks));
  }

  private static final class Report {
    final Map<String, Measurement> rows = new LinkedHashMap<>();

    @FormatMethod
    void add(String name, double sortedBy, @FormatString String format, Object... values) {
      rows.put(": " + name, Measurement.of(sortedBy, format, values).followedBy(" | |"));
    }
  }
}
