package org.consulkv.benchmarks.load;

import static org.consulkv.benchmarks.load.AgentlessInstances.PER_SERVICE;
import static org.consulkv.benchmarks.load.AgentlessInstances.deregistration;
import static org.consulkv.benchmarks.load.AgentlessInstances.heartbeat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.benchmarks.load.Workload.Measurement;
import org.consulkv.benchmarks.load.Workload.Setting;

/// The cost of requests about one agentless service of ten instances, on a server with 100 other
/// instances on the virtual node, and on one with many. The servers get single requests
/// alternately, so that other work on the machine affects them alike.
///
/// A lookup follows a change of the service, so no cache answers it. Only the lookup's latency
/// counts, but the CPU time includes the change, and any work that it causes in the background.
record AgentlessCosts(int others) implements Scenario {
  private static final int FEW_OTHERS = 100;
  private static final int OWN = 10;
  private static final int LOADERS = 32;
  private static final String SERVICE = AgentlessInstances.service(0);

  private interface Step {
    void run(Target target, int number) throws IOException;
  }

  /// @param before is not timed
  private record Kind(Step before, Step timed) {}

  @Override
  public Map<String, Measurement> rows(Setting setting) throws IOException {
    var rows = new LinkedHashMap<String, Measurement>();
    try (ServerProcess smallServer = ServerProcess.agentless(setting.consul());
        ServerProcess largeServer = ServerProcess.agentless(setting.consul());
        Target small = load(smallServer, FEW_OTHERS);
        Target large = load(largeServer, others)) {
      for (Map.Entry<String, Kind> kind : kinds().entrySet()) {
        alternate(kind.getValue(), List.of(small, large), setting.warmUp());
        alternate(kind.getValue(), List.of(small, large), setting.measured());
        double ratio = large.medianMillis() / small.medianMillis();
        rows.put(
            ": " + kind.getKey(),
            Measurement.of(
                ratio,
                "%.2f times the median latency | %.2f times | %.2f and %.2f ms; %d requests each",
                ratio,
                large.cpuSeconds / small.cpuSeconds,
                small.medianMillis(),
                large.medianMillis(),
                small.latencies.total()));
      }
    }
    return rows;
  }

  private static Map<String, Kind> kinds() {
    Step nothing = (_, _) -> {};
    Step change = (target, number) -> target.send(registration(number % OWN, number));
    var kinds = new LinkedHashMap<String, Kind>();
    kinds.put("HTTP lookup", new Kind(change, get(CatalogLookups.health(SERVICE))));
    kinds.put("DNS lookup", new Kind(change, (target, _) -> target.dns.resolveService(SERVICE)));
    kinds.put(
        "agent's lookup",
        new Kind(change, get("/v1/agent/health/service/name/" + SERVICE + "?agentless")));
    kinds.put(
        "registration",
        new Kind((target, number) -> target.send(deregistration(number % OWN)), change));
    kinds.put(
        "heartbeat",
        new Kind(nothing, (target, number) -> target.send(heartbeat(number % OWN, "pass"))));
    kinds.put(
        "heartbeat with a new status",
        new Kind(
            nothing,
            (target, number) -> target.send(heartbeat(0, number % 2 == 0 ? "fail" : "pass"))));
    return kinds;
  }

  private static Step get(String path) {
    ByteBuffer request = Requests.get(path);
    return (target, _) -> target.send(request.rewind());
  }

  /// Returns a registration whose port depends on the number, so that it changes the instance.
  private static ByteBuffer registration(int instance, int number) {
    return AgentlessInstances.registration(instance, 10_000 + number % 9973, "1h", "passing");
  }

  /// Sends each server the same number of registrations, so that their code is compiled alike.
  private Target load(ServerProcess server, int instances) throws IOException {
    Client.awaitOk(server, Requests.put("bench/first").with(0));
    var next = new AtomicInteger();
    Threads.runAll(
        LOADERS,
        () -> {
          try (Client client = Client.connect(server.http())) {
            for (int i = next.getAndIncrement(); i < others; i = next.getAndIncrement()) {
              client.sendOk(registration(PER_SERVICE + i % instances, i));
            }
          }
        });
    var target = new Target(server);
    for (int i = 0; i < OWN; i++) {
      target.send(registration(i, i));
    }
    return target;
  }

  private static void alternate(Kind kind, List<Target> targets, Duration duration)
      throws IOException {
    for (Target target : targets) {
      target.latencies = new Histogram();
      target.cpuSeconds = -target.server.cpuSeconds();
    }
    long endNanos = System.nanoTime() + duration.toNanos();
    for (int number = 0; System.nanoTime() - endNanos < 0; number++) {
      for (Target target : targets) {
        kind.before().run(target, number);
        long startNanos = System.nanoTime();
        kind.timed().run(target, number);
        target.latencies.add(System.nanoTime() - startNanos);
      }
    }
    for (Target target : targets) {
      target.cpuSeconds += target.server.cpuSeconds();
    }
  }

  /// The connections to a server, and its costs in the last measurement.
  ///
  /// Threading: confined to one thread.
  private static final class Target implements AutoCloseable {
    final ServerProcess server;
    final Client client;
    final DnsClient dns;
    Histogram latencies = new Histogram();
    double cpuSeconds;

    Target(ServerProcess server) throws IOException {
      this.server = server;
      client = Client.connect(server.http());
      dns = new DnsClient(server);
    }

    void send(ByteBuffer request) throws IOException {
      client.sendOk(request);
    }

    double medianMillis() {
      return latencies.millisAt(0.5);
    }

    @Override
    public void close() throws IOException {
      dns.close();
      client.close();
    }
  }
}
