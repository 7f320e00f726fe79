package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.consulkv.benchmarks.load.SurveyRow.Attribute;
import org.consulkv.benchmarks.load.Workload.Measurement;
import org.consulkv.benchmarks.load.Workload.Setting;

/// Times every command, and the main routes and DNS names, at one server with small and then with
/// large data. The executables alternate after each run. The rows are in `survey.txt`.
///
/// `tests/benchmarks/README.md` describes that file and the system properties.
final class Survey implements Scenario {
  static final String NAME = "survey";

  private static final Pattern ONLY = Pattern.compile(System.getProperty("only", ""));
  private static final int RUNS = Integer.getInteger("runs", 2);

  /// A run of a route or DNS name has this many requests, or as many as fit into [#RUN_LIMIT].
  private static final int REQUESTS_PER_RUN = 15;

  private static final Duration RUN_LIMIT = Duration.ofMillis(100);
  private static final Duration SETTLING = Duration.ofSeconds(10);

  private static final int SMALL_INSTANCES = 3;
  private static final int LARGE_INSTANCES = 10_000;
  private static final int LARGE_KEYS = 10_000;
  private static final int LARGE_TOKENS = 500;
  private static final int TXN_KEYS = 50;

  private static final String SETTINGS =
      """
      "node_name": "server", "connect": {"enabled": true}, "enable_debug": true,
      "telemetry": {"prometheus_retention_time": "1m", "disable_hostname": true},
      """;

  /// Settings that Consul refuses.
  private static final String OURS =
      """
      "kv_history": {"enabled": true},
      "watches": [{"type": "activity", "failures": true, "shared": "alerts", "args": ["true"]}],
      """;

  @Override
  public Map<String, Measurement> rows(Setting setting) throws IOException {
    Turns turns = setting.turns();
    var results = new LinkedHashMap<String, Measurement>();
    try (ServerProcess server = turns.together(() -> start(setting));
        var runner = new SurveyRunner(setting.consul(), server)) {
      boolean isLarge = false;
      for (SurveyRow row : SurveyRow.all()) {
        if (row.has(Attribute.SKIP) || !ONLY.matcher(row.name()).find()) {
          continue;
        }
        if (row.isLarge() && !isLarge) {
          isLarge = turns.together(() -> addLargeData(server));
        }
        results.put(": " + row.name(), measure(row, runner, turns));
        server.checkAlive();
      }
      turns.pass(); // The others finish before this server is stopped.
    }
    return results;
  }

  private static ServerProcess start(Setting setting) throws IOException {
    Path consul = setting.consul();
    // Without access control, a third of the commands would only fail.
    Security security = setting.security().hasTls() ? setting.security() : Security.ACL;
    String settings = SETTINGS + (ServerProcess.accepts(consul, OURS) ? OURS : "");
    ServerProcess server = security.start(consul, settings);
    try (Client client = Client.connect(server.http())) {
      client.sendOk(Requests.put("bench/key").with(0));
      ServiceWorkloads.register(client, SMALL_INSTANCES);
      Watchers.awaitQuiet(List.of(server), SETTLING);
      return server;
    } catch (IOException e) {
      server.close();
      throw e;
    }
  }

  private static boolean addLargeData(ServerProcess server) throws IOException {
    new LargeCatalog(LARGE_INSTANCES).register(server);
    LargeCatalog.sendAll(
        server,
        LARGE_KEYS / TXN_KEYS,
        txn -> Requests.txn("bench/large/", txn * TXN_KEYS, TXN_KEYS).with(txn));
    String token = "{\"Policies\":[{\"Name\":\"bench\"}]}";
    LargeCatalog.sendAll(server, LARGE_TOKENS, _ -> Requests.putOnce("/v1/acl/token", token));
    Watchers.awaitQuiet(List.of(server), SETTLING);
    return true;
  }

  /// A row that fails has no number. It still takes its turns, so that all executables stay at the
  /// same row.
  private static Measurement measure(SurveyRow row, SurveyRunner runner, Turns turns)
      throws IOException {
    List<Double> results = new ArrayList<>();
    String failure = null;
    for (int run = 0; run < RUNS; run++) {
      turns.pass();
      try {
        if (run == 0) {
          runner.setUp(row);
        }
        if (failure == null) {
          results.addAll(run(row, runner));
        }
      } catch (SurveyRunner.Failure e) {
        failure = e.getMessage();
      }
    }
    if (failure != null) {
      return Measurement.of(Double.NaN, "none | | %s", failure);
    }
    List<Double> sorted = results.stream().sorted().toList();
    double median = (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    return Measurement.of(
        median,
        "%.2f %s | | from %.2f to %.2f",
        median,
        row.has(Attribute.MEMORY) ? "MB" : "ms",
        sorted.getFirst(),
        sorted.getLast());
  }

  private static List<Double> run(SurveyRow row, SurveyRunner runner)
      throws IOException, SurveyRunner.Failure {
    int count = row.isQuery() || SurveyRow.isRequest(row.line()) ? REQUESTS_PER_RUN : 1;
    List<Double> results = new ArrayList<>();
    long start = System.nanoTime();
    do {
      results.add(runner.measure(row));
    } while (results.size() < count && System.nanoTime() - start < RUN_LIMIT.toNanos());
    return results;
  }
}
