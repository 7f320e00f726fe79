package org.consulkv.benchmarks.load;

import static org.consulkv.benchmarks.load.LargeCatalog.LARGE;

import com.google.errorprone.annotations.FormatMethod;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.consulkv.benchmarks.load.ServerProcess.AgentTraffic;
import org.consulkv.benchmarks.load.ServiceWatchers.Protocol;

/// Takes one durable server with a [LargeCatalog] through its life: registration, lookups, changes
/// that watchers behind a client agent wait for, the failure of a tenth of the nodes, and a
/// restart.
///
/// @param watchers the number of blocking queries or streams on a watched service
record MillionInstances(LargeCatalog catalog, int watchers) implements Workload {
  /// The request of the first page of the web interface.
  static final String OVERVIEW = "/v1/internal/ui/health?stale&failing";

  private static final LargeCatalog SMALL_CATALOG = new LargeCatalog(1000);
  private static final int SINGLE_CHANGES = 9;

  /// Longer than the pause of a server after the response to a large query.
  private static final Duration BETWEEN_CHANGES = Duration.ofMillis(1200);

  private static final Duration DEPLOYMENT = Duration.ofSeconds(20);
  private static final int DEPLOYING_CLIENTS = 16;

  @Override
  public Measurement run(Setting setting) throws IOException {
    try (ServerProcess server = start(setting)) {
      var run = new Run(server);
      double rate = run.register();
      run.read("first view of the web interface", OVERVIEW);
      run.compareLookups(setting);
      run.read("list of nodes in the web interface", "/v1/internal/ui/health?stale");
      try (ServerProcess agent = ServerProcess.client(setting.consul(), server)) {
        Client.awaitOk(agent, Requests.get("/v1/kv/bench/first"));
        run.changeOneInstance(agent, Protocol.BLOCKING_QUERIES, catalog.firstInstanceOf(0));
        for (Protocol protocol : Protocol.values()) {
          run.changeOneInstance(agent, protocol, 0);
          run.deploy(agent, protocol);
        }
        run.failATenth(agent);
      }
      run.read("overview after the failure", OVERVIEW);
      run.restart();
      return Measurement.ofRate(rate, "%,.0f registrations per s | | %s", rate, run.lines);
    }
  }

  private static ServerProcess start(Setting setting) throws IOException {
    ServerProcess server = ServerProcess.withPrometheus(setting.consul());
    try {
      Client.awaitOk(server, Requests.put("bench/first").with(0));
      return server;
    } catch (IOException e) {
      server.close();
      throw e;
    }
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private static void parkUntil(long nanos) {
    while (System.nanoTime() < nanos) {
      LockSupport.parkNanos(nanos - System.nanoTime());
    }
  }

  /// The steps, each of which reports a line.
  private final class Run {
    private final ServerProcess server;
    private final StringJoiner lines = new StringJoiner("<br>");

    /// Each change gives an instance a port that it has not had.
    private int port = 30_000;

    Run(ServerProcess server) {
      this.server = server;
    }

    @FormatMethod
    void report(String format, Object... values) {
      String line = String.format(Locale.ROOT, format, values);
      System.err.println(line);
      lines.add(line);
    }

    /// Returns the registrations per second.
    double register() throws IOException {
      double cpu = server.cpuSeconds();
      long start = System.nanoTime();
      catalog.register(server);
      double seconds = secondsSince(start);
      int requests = catalog.nodes() + catalog.instances();
      report(
          "%,d instances on %,d nodes registered in %.0f s, %.0f us of CPU each; %.2f GB of live"
              + " heap, %.2f GB on disk",
          catalog.instances(),
          catalog.nodes(),
          seconds,
          (server.cpuSeconds() - cpu) * 1e6 / requests,
          server.liveHeapBytes() / 1e9,
          server.diskBytes() / 1e9);
      return requests / seconds;
    }

    void compareLookups(Setting setting) throws IOException {
      try (ServerProcess small = start(setting)) {
        SMALL_CATALOG.register(small);
        try (var lookups = new CatalogLookups(server, catalog);
            var baseline = new CatalogLookups(small, SMALL_CATALOG)) {
          lookups.compareWith(baseline, setting).forEach(line -> report("%s", line));
        }
      }
    }

    void read(String name, String path) throws IOException {
      try (Client client = Client.connect(server.http())) {
        double cpu = server.cpuSeconds();
        long start = System.nanoTime();
        client.sendOk(Requests.get(path));
        report(
            "%s: %.2f s, %.2f s of CPU, %.1f MB",
            name, secondsSince(start), server.cpuSeconds() - cpu, client.responseBytes() / 1e6);
      }
    }

    /// Times from sending a change until the last watcher has the whole response.
    void changeOneInstance(ServerProcess agent, Protocol protocol, int instance)
        throws IOException {
      String service = catalog.serviceOf(instance);
      try (var watching = new ServiceWatchers(agent, service, protocol, watchers);
          Client writer = Client.connect(server.http())) {
        var delays = new Histogram();
        parkUntil(System.nanoTime() + BETWEEN_CHANGES.toNanos());
        AgentTraffic traffic = server.agentTraffic();
        for (int change = 0; change < SINGLE_CHANGES; change++) {
          long before = watching.index();
          long start = System.nanoTime();
          writer.sendOk(catalog.instance(instance, port++));
          watching.awaitIndex(before + 1);
          delays.add(System.nanoTime() - start);
          parkUntil(System.nanoTime() + BETWEEN_CHANGES.toNanos());
        }
        report(
            "%d changes of %s reach %d %s: median %.0f ms, slowest %.0f ms; %s",
            SINGLE_CHANGES,
            service,
            watchers,
            protocol.text,
            delays.millisAt(0.5),
            delays.maxMillis(),
            sentSince(traffic));
      }
    }

    /// An agent that forwards long responses uses a connection for each, whose bytes are unknown.
    private String sentSince(AgentTraffic before) throws IOException {
      AgentTraffic now = server.agentTraffic();
      long closed = now.closed().stream().filter(it -> !before.closed().contains(it)).count();
      return String.format(
          Locale.ROOT,
          "%,d bytes to their agent%s",
          now.sentBytes() - before.sentBytes(),
          closed == 0 ? "" : ", without those of " + closed + " closed connections");
    }

    /// Gives each instance of the large service another port, at an even rate.
    void deploy(ServerProcess agent, Protocol protocol) throws IOException {
      int count = catalog.largeInstances();
      int newPort = port++;
      var next = new AtomicLong();
      watch(
          "deployment of " + count + " instances",
          agent,
          protocol,
          () -> {
            long start = System.nanoTime();
            Threads.runAll(
                DEPLOYING_CLIENTS,
                () -> {
                  try (Client writer = Client.connect(server.http())) {
                    for (long at; (at = next.getAndIncrement()) < count; ) {
                      parkUntil(start + DEPLOYMENT.toNanos() * at / count);
                      writer.sendOk(catalog.instance((int) at, newPort));
                    }
                  }
                });
          });
    }

    /// The checks of every tenth node become critical, and with them a tenth of each service.
    void failATenth(ServerProcess agent) throws IOException {
      int count = catalog.nodes() / 10;
      watch(
          "failure of " + count + " nodes",
          agent,
          Protocol.STREAMS,
          () -> LargeCatalog.sendAll(server, count, at -> LargeCatalog.node(at * 10, "critical")));
    }

    /// Runs writes while the large service is watched through the agent.
    private void watch(String name, ServerProcess agent, Protocol protocol, Threads.Task writes)
        throws IOException {
      try (var watching = new ServiceWatchers(agent, LARGE, protocol, watchers)) {
        AgentTraffic traffic = server.agentTraffic();
        double serverCpu = server.cpuSeconds();
        double agentCpu = agent.cpuSeconds();
        long start = System.nanoTime();
        writes.run();
        long end = System.nanoTime();
        watching.awaitIndex(indexOfLargeService());
        report(
            "%s: written in %.1f s, and %d %s have the result %.2f s later; %d updates, %s; CPU of"
                + " the server %.1f s, of the agent %.1f s",
            name,
            (end - start) / 1e9,
            watchers,
            protocol.text,
            secondsSince(end),
            watching.updates(),
            sentSince(traffic),
            server.cpuSeconds() - serverCpu,
            agent.cpuSeconds() - agentCpu);
      }
    }

    /// No instance has the tag, so the response is short.
    private long indexOfLargeService() throws IOException {
      try (Client client = Client.connect(server.http())) {
        client.sendOk(Requests.get("/v1/catalog/service/" + LARGE + "?tag=none"));
        return client.index();
      }
    }

    void restart() throws IOException {
      long peak = server.peakResidentBytes();
      server.kill();
      long start = System.nanoTime();
      server.restart();
      Client.awaitOk(server, Requests.get(CatalogLookups.health(LargeCatalog.smallService(0))));
      report(
          "killed at a peak of %.1f GB resident: %.1f s and %.1f s of CPU until the first read",
          peak / 1e9, secondsSince(start), server.cpuSeconds());
    }
  }
}
