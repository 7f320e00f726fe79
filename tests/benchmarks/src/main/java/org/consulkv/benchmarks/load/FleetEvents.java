package org.consulkv.benchmarks.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.consulkv.base.time.Durations;
import org.consulkv.benchmarks.fleet.Fleet;
import org.consulkv.testkit.machine.FreePort;

/// Three servers and a [Fleet] of client agents go through a series of events. Reports for each the
/// time until all agents see the truth, and what it has cost. No wait exceeds the event's limit.
///
/// It runs in a JVM of its own, because each agent keeps a list of all members.
///
/// Threading: confined to one thread.
public final class FleetEvents {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int REQUEST_TIMEOUT_MILLIS = 10_000;
  private static final Duration DEPLOYMENT = Duration.ofSeconds(10);
  private static final Duration TOTAL_LIMIT = Duration.ofMinutes(10);
  private static final Duration IDLE = Duration.ofSeconds(15);
  private static final String METRICS = "\"telemetry\": {\"prometheus_retention_time\": \"1h\"}, ";

  private final ThreeServers servers;
  private final Fleet fleet;
  private final int agents;
  private final int slowdown;

  /// The consumption of each server's process at the last reading.
  private final Map<ServerProcess, Usage> lastUsage = new HashMap<>();

  /// The state of the current event.
  private final List<String> times = new ArrayList<>();

  private final Set<String> killed = new HashSet<>();
  private Usage usage = Usage.NONE;
  private long startNanos;
  private long deadlineNanos;

  private record Usage(double cpuSeconds, double gossipBytes) {
    static final Usage NONE = new Usage(0, 0);
  }

  private record Reply(long index, String body) {}

  private interface Event {
    void run() throws IOException;
  }

  private FleetEvents(ThreeServers servers, Fleet fleet, int agents, int slowdown) {
    this.slowdown = slowdown;
    this.servers = servers;
    this.fleet = fleet;
    this.agents = agents;
  }

  /// The row, with a line for each event.
  ///
  /// @param slowdown multiplies the intervals of gossip and all limits, for a slow machine
  static Workload of(int agents, int slowdown) {
    return setting -> {
      long start = System.nanoTime();
      Path results = Files.createTempFile("consul-benchmark", ".md");
      Process process =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:+UseG1GC",
                  "-XX:+ExitOnOutOfMemoryError",
                  "-Xms1g",
                  // The agents divide the shares of one heap, and each needs a view of all
                  // instances.
                  "-Xmx" + Math.min(1024 + (long) agents * agents / 10, 16_384) + "m",
                  "--enable-native-access=ALL-UNNAMED",
                  "--sun-misc-unsafe-memory-access=allow",
                  "-Dio.netty.leakDetection.level=disabled",
                  "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                  "-Dslf4j.internal.verbosity=WARN",
                  "-cp",
                  System.getProperty("java.class.path"),
                  FleetEvents.class.getName(),
                  setting.consul().toString(),
                  Integer.toString(agents),
                  Integer.toString(slowdown))
              .redirectOutput(results.toFile())
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      int status = awaitExit(process, Durations.multiply(TOTAL_LIMIT, slowdown));
      String rows = String.join(" |\n| ", Files.readAllLines(results));
      Files.delete(results);
      return Workload.Measurement.of(
          System.nanoTime() - (double) start,
          "%d agents%s | | |\n| %s",
          agents,
          status == 0 ? "" : "; **ended with status " + status + "**",
          rows);
    };
  }

  /// Returns the exit status, and leaves no server running.
  private static int awaitExit(Process process, Duration limit) {
    Set<ProcessHandle> started = new HashSet<>(Set.of(process.toHandle()));
    long start = System.nanoTime();
    while (process.isAlive() && System.nanoTime() - start < limit.toNanos()) {
      process.children().forEach(started::add);
      LockSupport.parkNanos(10 * POLL_NANOS);
    }
    started.forEach(ProcessHandle::destroyForcibly);
    return process.onExit().join().exitValue();
  }

  /// Arguments: the executable of the servers, the number of agents, and the slowdown.
  public static void main(String[] args) throws IOException {
    int slowdown = Integer.parseInt(args[2]);
    try (ThreeServers servers =
            ThreeServers.start(Path.of(args[0]), METRICS + gossip(slowdown) + ", ", Security.NONE);
        Fleet fleet = new Fleet()) {
      var events = new FleetEvents(servers, fleet, Integer.parseInt(args[1]), slowdown);
      events.measure("all agents start", Duration.ofMinutes(3), events::start);
      events.measure("idle", IDLE, () -> events.poll(() -> false));
      events.measure("deployment", Duration.ofSeconds(40), events::deploy);
      events.measure("the leader is killed", Duration.ofSeconds(30), events::killLeader);
      events.measure("all servers restart", Duration.ofMinutes(1), events::restartServers);
      events.measure("a third fails", Duration.ofMinutes(2), events::failThird);
    }
  }

  /// The default timings, multiplied, as a field of the configuration.
  private static String gossip(int slowdown) {
    return String.format(
        Locale.ROOT,
        "\"gossip_lan\": {\"probe_interval\": \"%dms\", \"probe_timeout\": \"%dms\","
            + " \"gossip_interval\": \"%dms\"}",
        1000 * slowdown,
        500 * slowdown,
        200 * slowdown);
  }

  private void start() throws IOException {
    long key = writeKey();
    fleet.start(
        agents,
        FreePort.next(),
        servers.all().stream().map(ServerProcess::lanPort).toList(),
        gossip(slowdown));
    awaitAgents("key", agent -> fleet.hasSeenKey(agent, key));
    awaitInstances(Fleet.FIRST_PORT, 0);
    awaitMembers();
  }

  private void deploy() {
    fleet.deploy(Fleet.FIRST_PORT + 1, DEPLOYMENT);
    awaitInstances(Fleet.FIRST_PORT + 1, 0);
  }

  private void killLeader() throws IOException {
    ServerProcess leader = servers.all().getFirst();
    String address = request("GET", "/v1/status/leader").map(Reply::body).orElse("");
    for (ServerProcess server : servers.all()) {
      leader = address.contains(server.serverAddress()) ? server : leader;
    }
    kill(leader);
    long key = writeKey();
    awaitAgents("key", agent -> fleet.hasSeenKey(agent, key));
  }

  private void restartServers() throws IOException {
    for (ServerProcess server : servers.all()) {
      kill(server);
    }
    for (ServerProcess server : servers.all()) {
      server.restart();
    }
    long key = writeKey();
    awaitAgents("key", agent -> fleet.hasSeenKey(agent, key));
    awaitInstances(Fleet.FIRST_PORT + 1, 0);
    awaitMembers();
  }

  private void failThird() {
    fleet.fail(agents / 3);
    awaitInstances(Fleet.FIRST_PORT + 1, agents / 3);
    awaitMembers();
  }

  private void kill(ServerProcess server) throws IOException {
    readUsage(server);
    lastUsage.remove(server);
    killed.add("n" + server.lanPort());
    server.kill();
  }

  /// Returns the index of a new value of the key; one that no agent sees if the write failed.
  private long writeKey() {
    String path = "/v1/kv/" + Fleet.KEY;
    boolean written =
        await("write", () -> request("PUT", path + "?flags=" + Math.abs(startNanos)).isPresent());
    return written ? awaitReply(path, _ -> true) : Long.MAX_VALUE;
  }

  /// Waits until the catalog has all instances at a port, with the true health of their nodes, and
  /// then until all load balancers have received that.
  private void awaitInstances(int port, int failedAgents) {
    long index =
        awaitReply(
            Fleet.INSTANCES,
            body ->
                count(body, "\"Port\":" + port) == 2 * agents
                    && count(body, "\"Status\":\"critical\"") == 2 * failedAgents
                    && count(body, "\"Status\":\"passing\"") == 4 * agents - 2 * failedAgents);
    record("catalog", index != Long.MAX_VALUE);
    awaitAgents("load balancers", agent -> fleet.hasSeenInstances(agent, index));
  }

  private void awaitMembers() {
    awaitAgents("members", agent -> fleet.knowsMembers(agent, servers.all().size()));
  }

  /// Returns the index of the first matching response; the greatest number if there is none.
  private long awaitReply(String path, Predicate<String> matches) {
    long seen = 0;
    do {
      Optional<Reply> reply = request("GET", path + "?wait=2s&index=" + seen);
      if (reply.isPresent() && matches.test(reply.get().body())) {
        return reply.get().index();
      }
      seen = reply.map(Reply::index).orElse(0L);
      LockSupport.parkNanos(3 * POLL_NANOS);
    } while (System.nanoTime() - deadlineNanos < 0);
    return Long.MAX_VALUE;
  }

  private static int count(String text, String part) {
    int count = 0;
    for (int at = text.indexOf(part); at >= 0; at = text.indexOf(part, at + 1)) {
      count++;
    }
    return count;
  }

  /// Waits until each agent has fulfilled the condition once.
  private void awaitAgents(String name, IntPredicate condition) {
    int[] next = {0};
    boolean all =
        poll(() -> {
          while (next[0] < fleet.size() && condition.test(next[0])) {
            next[0]++;
          }
          return next[0] == fleet.size();
        });
    long missing =
        all ? 0 : IntStream.range(next[0], fleet.size()).filter(condition.negate()).count();
    record(all ? name : name + " (" + missing + " agents missing)", all);
  }

  private boolean await(String name, BooleanSupplier condition) {
    boolean reached = poll(condition);
    record(name, reached);
    return reached;
  }

  private boolean poll(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadlineNanos >= 0) {
        return false;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return true;
  }

  private void record(String name, boolean reached) {
    times.add(
        String.format(
            Locale.ROOT, reached ? "%s %.1f s" : "%s **not within %.0f s**", name, seconds()));
  }

  private double seconds() {
    return (System.nanoTime() - startNanos) / 1e9;
  }

  /// Asks the first server that runs.
  private Optional<Reply> request(String method, String path) {
    return servers.all().stream()
        .filter(ServerProcess::isAlive)
        .findFirst()
        .flatMap(server -> request(server, method, path));
  }

  /// Returns the response; empty unless it is successful and in time.
  private static Optional<Reply> request(ServerProcess server, String method, String path) {
    try {
      var connection =
          (HttpURLConnection)
              URI.create("http://127.0.0.1:" + server.http().getPort() + path)
                  .toURL()
                  .openConnection();
      connection.setRequestMethod(method);
      connection.setConnectTimeout(REQUEST_TIMEOUT_MILLIS);
      connection.setReadTimeout(REQUEST_TIMEOUT_MILLIS);
      try (var body = connection.getInputStream()) {
        return Optional.of(
            new Reply(
                connection.getHeaderFieldLong("X-Consul-Index", 0),
                new String(body.readAllBytes(), UTF_8)));
      }
    } catch (IOException _) {
      return Optional.empty(); // expected while servers are down; callers retry until their limit
    }
  }

  /// Adds the server's consumption since the last reading to that of the event.
  private void readUsage(ServerProcess server) throws IOException {
    if (!server.isAlive()) {
      return;
    }
    Usage last = lastUsage.getOrDefault(server, Usage.NONE);
    double gossipBytes =
        request(server, "GET", "/v1/agent/metrics?format=prometheus")
            .map(reply ->
                reply
                    .body()
                    .lines()
                    .filter(line ->
                        line.matches("consul_memberlist_(udp_sent|udp_received|tcp_sent)\\W.*"))
                    .mapToDouble(
                        line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum())
            .orElse(last.gossipBytes());
    Usage now = new Usage(server.cpuSeconds(), gossipBytes);
    lastUsage.put(server, now);
    usage =
        new Usage(
            usage.cpuSeconds() + now.cpuSeconds() - last.cpuSeconds(),
            usage.gossipBytes() + now.gossipBytes() - last.gossipBytes());
  }

  private void measure(String name, Duration limit, Event event) throws IOException {
    for (ServerProcess server : servers.all()) {
      readUsage(server);
    }
    usage = Usage.NONE;
    times.clear();
    Duration agentsCpu = ownCpu();
    startNanos = System.nanoTime();
    deadlineNanos = startNanos + limit.toNanos() * slowdown;
    event.run();
    double seconds = seconds();
    agentsCpu = ownCpu().minus(agentsCpu);
    Fleet.Counts counts = fleet.takeCounts(killed);
    long residentBytes = 0;
    for (ServerProcess server : servers.all()) {
      readUsage(server);
      residentBytes = Math.max(residentBytes, server.isAlive() ? server.residentBytes() : 0);
    }
    String line =
        String.format(
            Locale.ROOT,
            "fleet: %s | %s | %.1f s in %.0f s | %d false failures; %d failed requests; largest"
                + " server %.0f MB; %d calls with %.1f MB; gossip of servers %.1f MB; CPU of agents"
                + " %.0f s",
            name,
            String.join("; ", times),
            usage.cpuSeconds(),
            seconds,
            counts.falseFailures(),
            counts.failedRequests(),
            residentBytes / 1e6,
            counts.calls(),
            counts.callBytes() / 1e6,
            usage.gossipBytes() / 1e6,
            agentsCpu.toMillis() / 1e3);
    System.out.println(line);
    System.err.println(line);
  }

  private static Duration ownCpu() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }
}
