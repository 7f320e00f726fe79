package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.benchmarks.load.Workload.Measurement;
import org.consulkv.testkit.machine.FreePort;

/// Runs the workloads and prints their results as a Markdown table.
///
/// Arguments: the executables, separated by commas; the number of rounds; the seconds per round;
/// and the names of the workloads (default: all but the [LongRows]). Several executables, and
/// workloads that are joined by `+`, are measured in [Turns]; those of etcd and ZooKeeper run once,
/// whatever the executables. Each row shows the round with the median result. The rows of the
/// [Survey] get a table of [Ratios].
///
/// Agents have TLS and ACLs, unless the property `plain` is true: see [Security].
///
/// With the property `compare`, the default is the hot paths, and the exit status is 1 if the
/// second executable is worse than the first in a [Comparison].
public final class BenchmarkTable {
  private static final int PUT_KEYS = 10_000;
  private static final int TXN_SETS = 10;
  private static final Set<String> OTHER_PROGRAMS = Set.of("etcd", "zookeeper");
  private static final List<String> HOT_PATHS =
      List.of(
          "get",
          "put",
          "txn-10",
          "register-service",
          "health-service-50",
          "dns-srv",
          "1000-health-watchers",
          "cluster-put-leader");

  public static void main(String[] args) throws IOException {
    List<String> executables = List.of(args[0].split(",", -1));
    int rounds = Integer.parseInt(args[1]);
    Duration measured = Duration.ofSeconds(Integer.parseInt(args[2]));
    List<String> names = List.of(args).subList(3, args.length);
    if (names.equals(List.of(ApplicationTable.NAME))) {
      timeApplications(executables, rounds, measured);
      return;
    }

    boolean comparesBuilds = Boolean.getBoolean("compare");
    Collection<String> defaults = comparesBuilds ? HOT_PATHS : workloads().keySet();
    Set<String> known = all().keySet();
    List<List<String>> groups =
        (names.isEmpty() ? defaults : names)
            .stream().map(group -> List.of(group.split("[+]", -1))).toList();
    if (!groups.stream().allMatch(known::containsAll)) {
      System.err.println("Unknown workload. Choose from: " + String.join(" ", known));
      System.exit(2);
    }

    // Each round runs all workloads, so that changing load on the machine affects all rows alike.
    var results = new LinkedHashMap<String, List<Measurement>>();
    var rowNames = new LinkedHashSet<String>();
    try (Certificates certificates = Certificates.create(path(executables.getFirst()))) {
      Security security = security(certificates);
      for (int round = 1; round <= rounds; round++) {
        // The order alternates, so that no executable always starts first.
        List<String> order = round % 2 == 1 ? executables : executables.reversed();
        for (List<String> group : groups) {
          for (Row row : measure(group, order, measured, security)) {
            rowNames.add(row.name());
            results.computeIfAbsent(row.label(), _ -> new ArrayList<>()).add(row.measurement());
            if (!isOfSurvey(row.name()) || Double.isNaN(row.measurement().sortedBy())) {
              System.err.println(
                  "round " + round + ", " + row.label() + ": " + row.measurement().result());
            }
          }
        }
      }
    }
    var medians = new LinkedHashMap<String, Measurement>();
    results.forEach((label, all) -> medians.put(label, Measurement.median(all)));
    List<Ratios> survey = new ArrayList<>();
    for (String name : rowNames.stream().filter(BenchmarkTable::isOfSurvey).toList()) {
      List<Measurement> ofExecutables =
          executables.stream()
              .map(it -> medians.remove(executables.size() == 1 ? name : label(name, it)))
              .map(Objects::requireNonNull)
              .toList();
      survey.add(new Ratios(name.substring(name.indexOf(' ') + 1), ofExecutables));
    }
    if (!medians.isEmpty()) {
      System.out.println("| workload | result | server CPU | more |");
      System.out.println("| --- | --- | --- | --- |");
      medians.forEach((name, it) -> System.out.println("| " + name + " | " + it.result() + " |"));
    }
    if (!survey.isEmpty()) {
      System.out.print("\n" + Ratios.table(executables, survey));
    }
    if (comparesBuilds) {
      List<Comparison> comparisons = new ArrayList<>();
      for (String name : rowNames) {
        comparisons.add(
            Comparison.of(
                name,
                Objects.requireNonNull(results.get(label(name, executables.getFirst()))),
                Objects.requireNonNull(results.get(label(name, executables.getLast())))));
      }
      System.exit(report(comparisons));
    }
  }

  private static Security security(Certificates certificates) {
    return Boolean.getBoolean("plain") ? Security.NONE : Security.deployed(certificates);
  }

  private static void timeApplications(List<String> executables, int rounds, Duration measured)
      throws IOException {
    var bySuffix = new LinkedHashMap<String, Path>();
    executables.forEach(it -> bySuffix.put(executables.size() == 1 ? "" : label("", it), path(it)));
    try (Certificates certificates = Certificates.create(path(executables.getFirst()))) {
      ApplicationTable.run(bySuffix, rounds, measured, security(certificates));
    }
  }

  private static boolean isOfSurvey(String row) {
    return row.startsWith(Survey.NAME + ": ");
  }

  /// Prints the comparisons, and returns the exit status.
  private static int report(List<Comparison> comparisons) {
    System.out.println("\n| workload | loss | noise | |");
    System.out.println("| --- | --- | --- | --- |");
    comparisons.forEach(comparison -> System.out.println(comparison.tableRow()));
    List<String> worse =
        comparisons.stream().filter(Comparison::isWorse).map(Comparison::row).toList();
    System.out.println(
        "\nWorse beyond the noise: " + (worse.isEmpty() ? "none" : String.join(" ", worse)));
    return worse.isEmpty() ? 0 : 1;
  }

  private static String label(String workload, String executable) {
    return workload + " (" + executable + ")";
  }

  /// Agents run in directories of their own. A name without a slash is looked up in the `PATH`.
  private static Path path(String executable) {
    return executable.contains("/") ? Path.of(executable).toAbsolutePath() : Path.of(executable);
  }

  private record Row(String name, String label, Measurement measurement) {}

  private static List<Row> measure(
      List<String> names, List<String> executables, Duration measured, Security security)
      throws IOException {
    Duration warmUp = Duration.ofSeconds(Long.getLong("warmup", measured.toSeconds()));
    Turns turns = new Turns();
    List<Callable<List<Row>>> rows = new ArrayList<>();
    for (String name : names) {
      Scenario scenario = Objects.requireNonNull(all().get(name));
      String suffix = name.substring(name.lastIndexOf('-') + 1);
      List<String> measuredWith = OTHER_PROGRAMS.contains(suffix) ? List.of(suffix) : executables;
      for (String executable : measuredWith) {
        var setting = new Workload.Setting(path(executable), warmUp, measured, security, turns);
        rows.add(() ->
            scenario.rows(setting).entrySet().stream()
                .map(part -> {
                  String row = name + part.getKey();
                  return new Row(
                      row,
                      measuredWith.size() == 1 ? row : label(row, executable),
                      part.getValue());
                })
                .toList());
      }
    }
    return turns.runAll(rows).stream().flatMap(List::stream).toList();
  }

  private static Map<String, Scenario> all() {
    var rows = new LinkedHashMap<String, Scenario>(workloads());
    rows.putAll(LongRows.all());
    return rows;
  }

  private static Map<String, Workload> workloads() {
    var rows = new LinkedHashMap<String, Workload>();
    ByteBuffer read = Requests.get("/v1/kv/bench/first");
    Throughput get = new Throughput(_ -> {}, _ -> read.rewind());
    Throughput put = writes(PUT_KEYS, key -> Requests.put("bench/put/" + key));
    rows.put("get", get);
    rows.put("put", put);
    rows.put(
        "txn-10",
        writes(PUT_KEYS / TXN_SETS, txn -> Requests.txn("bench/txn/", txn * TXN_SETS, TXN_SETS)));
    rows.put("first-put", new StartTimes.FirstPut());
    rows.put("stop-200000", new StartTimes.Stop(200_000));
    rows.put("health-service-50", ServiceWorkloads.health(50));
    rows.put("1000-health-watchers", ServiceWorkloads.watched(1000, 50));
    rows.put("5000-key-watchers", new KeyWatchers(5_000, 300));
    rows.put("register-service", ServiceWorkloads.registrations());
    rows.put("dns-a", new DnsThroughput(50, DnsThroughput.Type.A));
    rows.put("dns-srv", new DnsThroughput(50, DnsThroughput.Type.SRV));
    rows.put("1000-leaves", new LeafRenewals(1_000, 3));
    rows.put("cluster-put-leader", ThreeServers.through(ThreeServers::leader, put));
    rows.put("cluster-put-follower", ThreeServers.through(ThreeServers::follower, put));
    if (hasEtcd()) {
      rows.putAll(ofEtcd());
    }
    return rows;
  }

  private static boolean hasEtcd() {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder).resolve(ServerProcess.ETCD)));
  }

  private static Map<String, Workload> ofEtcd() {
    var rows = new LinkedHashMap<String, Workload>();
    Throughput put = writes(PUT_KEYS, key -> Requests.etcdPut("bench/put/" + key));
    ByteBuffer read = Requests.etcdGet("bench/first");
    rows.put("get-etcd", onEtcd(new Throughput(_ -> {}, _ -> read.rewind())));
    rows.put("put-etcd", onEtcd(put));
    rows.put("cluster-put-leader-etcd", ThreeServers.through(ThreeServers::leader, put));
    return rows;
  }

  private static Workload onEtcd(Throughput throughput) {
    return setting -> {
      try (ServerProcess server =
          ServerProcess.etcd(List.of(FreePort.next()), setting.security())) {
        Client.awaitOk(server, Requests.etcdPut("bench/first").with(0));
        return throughput.measure(setting, server, List.of(server));
      }
    };
  }

  private interface Writes {
    Requests.Numbered request(int number);
  }

  private static Throughput writes(int different, Writes writes) {
    List<Requests.Numbered> requests =
        IntStream.range(0, different).mapToObj(writes::request).toList();
    return new Throughput(
        client -> {}, number -> requests.get((int) (number % different)).with(number));
  }

  private BenchmarkTable() {}
}
