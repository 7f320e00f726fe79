package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;

/// A client agent that has joined a server and runs a service: its memory when it is idle, and
/// after forwarded reads, DNS queries and heartbeats of checks.
final class ClientAgentMemory implements Workload {
  private static final int INSTANCES = 10;
  private static final int CHECKS = 100;
  private static final String SERVICE = "{\"Name\":\"local\",\"Check\":{\"TTL\":\"1h\"}}";

  /// Long enough for the first round of periodic tasks, such as that of the metrics.
  private static final Duration IDLE = Duration.ofSeconds(15);

  @Override
  public Measurement run(Setting setting) throws IOException {
    try (ServerProcess server = ServerProcess.durable(setting.consul())) {
      Client.awaitOk(server, Requests.put("bench/first").with(0));
      try (Client client = Client.connect(server.http())) {
        ServiceWorkloads.register(client, INSTANCES);
      }
      try (ServerProcess agent = ServerProcess.client(setting.consul(), server)) {
        return measure(setting, agent);
      }
    }
  }

  private static Measurement measure(Setting setting, ServerProcess agent) throws IOException {
    ByteBuffer get = Requests.get("/v1/kv/bench/first");
    Client.awaitOk(agent, get);
    Client.awaitOk(agent, Requests.withBody("/v1/agent/service/register", SERVICE).with(0));
    Memory idle = whenIdle(setting, agent);
    Measurement reads =
        new Throughput(_ -> {}, _ -> get.rewind()).measure(setting, agent, List.of(agent));
    Measurement dns = new DnsThroughput(INSTANCES, DnsThroughput.Type.SRV).measure(setting, agent);
    Measurement checks =
        ServiceWorkloads.heartbeats(CHECKS).measure(setting, agent, List.of(agent));
    return Measurement.of(
        (double) idle.residentBytes(),
        "idle: %s; after load: %s | | `get`: %s; `dns-srv`: %s; `check-pass`: %s",
        idle.text(),
        whenIdle(setting, agent).text(),
        rateAndCpu(reads),
        rateAndCpu(dns),
        rateAndCpu(checks));
  }

  /// Gives up the turn while it waits, so that the agents that are compared are idle together.
  private static Memory whenIdle(Setting setting, ServerProcess agent) throws IOException {
    long endNanos = System.nanoTime() + IDLE.toNanos();
    while (System.nanoTime() < endNanos) {
      setting.turns().pass();
      LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
    }
    agent.checkAlive();
    return Memory.of(agent.pid());
  }

  private static String rateAndCpu(Measurement measurement) {
    return String.join(",", List.of(measurement.result().split(" [|]", -1)).subList(0, 2));
  }

  /// @param proportionalBytes the PSS: each shared page is divided among the processes that use it
  /// @param privateBytes the resident memory that no file holds
  private record Memory(long residentBytes, long proportionalBytes, long privateBytes) {
    static Memory of(long pid) throws IOException {
      List<String> lines = Files.readAllLines(Path.of("/proc/" + pid + "/smaps_rollup"));
      return new Memory(bytes(lines, "Rss:"), bytes(lines, "Pss:"), bytes(lines, "Anonymous:"));
    }

    private static long bytes(List<String> lines, String field) {
      String line = lines.stream().filter(it -> it.startsWith(field)).findFirst().orElseThrow();
      return Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024;
    }

    String text() {
      return String.format(
          Locale.ROOT,
          "%.0f MB resident (%.0f private, %.0f PSS)",
          residentBytes / 1e6,
          privateBytes / 1e6,
          proportionalBytes / 1e6);
    }
  }
}
