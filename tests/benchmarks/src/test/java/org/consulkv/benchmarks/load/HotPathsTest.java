package org.consulkv.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.consulkv.benchmarks.load.OperationCounter.Step;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/// Counts what the hot paths of the distribution cost, and compares that with `budgets.txt`.
/// `-Dcounted.dist=DIRECTORY` counts another distribution.
@ProcessTier
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class HotPathsTest {
  private static final String KEY = "bench/first";
  private static final int INSTANCES = 50;
  private static final int WATCHERS = 10;

  @TempDir(factory = InMemory.class)
  Path directory;

  private final List<String> exceeded = new ArrayList<>();
  private Budgets budgets;
  private Path consul;
  private int writes;

  static final class InMemory implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
        throws IOException {
      return Files.createTempDirectory(Path.of("/dev/shm"), "consul-counts");
    }
  }

  @BeforeEach
  void prepare() throws IOException {
    budgets = Budgets.parse(Files.readString(Path.of("budgets.txt")));
    consul = launcher(OperationCounter.RARE_TIMERS);
  }

  private Path launcher(String arguments) throws IOException {
    Path distribution = Path.of(System.getProperty("counted.dist", "../../app/target/dist"));
    return OperationCounter.launcher(distribution, directory, arguments);
  }

  @Test
  void oneServerStaysWithinItsBudgets() throws IOException {
    try (ServerProcess server = Security.NONE.start(consul);
        Client client = Client.connect(server.http());
        var counter = new OperationCounter(directory, List.of(server))) {
      count("get", counter, repeat(client, Requests.get("/v1/kv/" + KEY)));
      count("put", counter, write(client, Requests.put(KEY)));
      count("txn-10", counter, write(client, Requests.txn("bench/txn/", 0, 10)));
      countBlockingQueries(server, counter);
      ServiceWorkloads.register(client, INSTANCES);
      Step change = write(client, ServiceWorkloads.check(0, "passing"));
      Step health = repeat(client, Requests.get(ServiceWorkloads.HEALTH));
      count("health-service-50", counter, health);
      count("health-after-change", counter, change, health);
      try (var socket = new DatagramSocket()) {
        socket.connect(server.dns());
        socket.setSoTimeout(60_000);
        count("dns-a", counter, () -> resolve(socket, DnsThroughput.Type.A));
        count("dns-srv", counter, () -> resolve(socket, DnsThroughput.Type.SRV));
        count("dns-after-change", counter, change, () -> resolve(socket, DnsThroughput.Type.SRV));
      }
      count(
          "register-service",
          counter,
          () -> client.sendOk(ServiceWorkloads.registration("other", INSTANCES + writes++)));
    }
    assertWithinBudgets();
  }

  @Test
  void aServerWithAccessControlStaysWithinItsBudgets() throws IOException {
    try (ServerProcess server = Security.ACL.start(consul);
        Client client = Client.connect(server.http());
        var counter = new OperationCounter(directory, List.of(server))) {
      String keyWithToken = KEY + "?token=" + Security.ACL.secret();
      count("get-acl", counter, repeat(client, Requests.get("/v1/kv/" + keyWithToken)));
      count("put-acl", counter, write(client, Requests.put(keyWithToken)));
    }
    assertWithinBudgets();
  }

  @Test
  void threeServersStayWithinTheirBudgets() throws IOException {
    try (ThreeServers servers = ThreeServers.start(consul);
        Client leader = Client.connect(servers.leader().http());
        Client follower = Client.connect(servers.follower().http());
        var counter = new OperationCounter(directory, servers.all())) {
      count("cluster-put-leader", counter, write(leader, Requests.put(KEY)));
      count("cluster-put-follower", counter, write(follower, Requests.put(KEY)));
    }
    assertWithinBudgets();
  }

  /// Counts the server too, because a read that misses the cache costs both agents.
  @Test
  void aClientAgentStaysWithinItsBudgets() throws IOException {
    String useCache = "\"dns_config\": {\"use_cache\": true}, ";
    try (ServerProcess server = Security.NONE.start(consul);
        ServerProcess agent = ServerProcess.client(consul, server, useCache)) {
      try (Client writer = Client.connect(server.http())) {
        ServiceWorkloads.register(writer, INSTANCES);
      }
      Client.awaitOk(agent, Requests.get("/v1/kv/" + KEY));
      try (Client client = Client.connect(agent.http());
          var socket = new DatagramSocket();
          var counter = new OperationCounter(directory, List.of(server, agent))) {
        socket.connect(agent.dns());
        socket.setSoTimeout(60_000);
        Await.until(() -> isListening(socket));
        count("client-dns-service", counter, () -> resolve(socket, DnsThroughput.Type.A));
        ByteBuffer node = DnsThroughput.question("node-0.node.consul", DnsThroughput.Type.A);
        count("client-dns-node", counter, () -> resolve(socket, node.rewind()));
        String health = "/v1/health/service/" + ServiceWorkloads.NAME + "?cached";
        count("client-cached-health", counter, repeat(client, Requests.get(health)));
        String services = "/v1/catalog/services?cached";
        count("client-cached-services", counter, repeat(client, Requests.get(services)));
      }
    }
    assertWithinBudgets();
  }

  @Test
  void anIdleClusterWithDefaultSettingsStaysWithinItsBudgets() throws IOException {
    try (var cluster = SmallCluster.start(launcher(""), ServerProcess.DEFAULTS, Security.NONE);
        var servers = new OperationCounter(directory, cluster.servers().all());
        var agent = new OperationCounter(directory, List.of(cluster.agent()))) {
      check("idle-three-servers", servers.countIdle(isWithin("idle-three-servers")));
      check("idle-client-agent", agent.countIdle(isWithin("idle-client-agent")));
    }
    assertWithinBudgets();
  }

  /// Counts a query until it waits, and a write until the waiting queries have their responses.
  ///
  /// Connections alternate between the two event loops, and no watcher shares that of the writer.
  /// There, the scheduler would decide whether the two kinds of responses need one wake-up or two.
  private void countBlockingQueries(ServerProcess server, OperationCounter counter)
      throws IOException {
    List<Client> connections = new ArrayList<>();
    try {
      for (int i = 0; i < 2 * WATCHERS; i++) {
        connections.add(Client.connect(server.http()));
        connections.getLast().sendOk(Requests.get("/v1/kv/" + KEY));
      }
      Step write = write(connections.getFirst(), Requests.put(KEY));
      List<Client> watchers =
          IntStream.range(0, WATCHERS).mapToObj(i -> connections.get(2 * i + 1)).toList();
      Step wakeAll = () -> wake(write, watchers);
      count("wake-up-10", counter, () -> block(watchers), wakeAll);
      List<Client> one = watchers.subList(0, 1);
      block(one);
      count("blocking-query", counter, () -> wake(write, one), () -> block(one));
    } finally {
      for (Client connection : connections) {
        connection.close();
      }
    }
  }

  private static void block(List<Client> watchers) throws IOException {
    for (Client watcher : watchers) {
      watcher.send(Requests.get("/v1/kv/" + KEY + "?index=" + watcher.index()));
    }
  }

  private static void wake(Step write, List<Client> watchers) throws IOException {
    write.run();
    for (Client watcher : watchers) {
      assertThat(watcher.await()).isEqualTo(200);
    }
  }

  private static Step repeat(Client client, ByteBuffer request) {
    return () -> client.sendOk(request.rewind());
  }

  private Step write(Client client, Requests.Numbered request) {
    return () -> client.sendOk(request.with(++writes));
  }

  /// An agent opens its port for DNS after that for HTTP.
  private static boolean isListening(DatagramSocket socket) {
    try {
      resolve(socket, DnsThroughput.Type.A);
      return true;
    } catch (PortUnreachableException e) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void resolve(DatagramSocket socket, DnsThroughput.Type type) throws IOException {
    resolve(socket, DnsThroughput.question(type));
  }

  private static void resolve(DatagramSocket socket, ByteBuffer question) throws IOException {
    byte[] message = new byte[4096];
    int length = question.remaining();
    question.get(message, 0, length);
    socket.send(new DatagramPacket(message, length));
    socket.receive(new DatagramPacket(message, message.length));
    assertThat(ByteBuffer.wrap(message).getShort(6)).as("answers").isPositive();
  }

  private void count(String path, OperationCounter counter, Step operation) throws IOException {
    count(path, counter, () -> {}, operation);
  }

  private void count(String path, OperationCounter counter, Step preparation, Step operation)
      throws IOException {
    check(path, counter.count(preparation, operation, isWithin(path)));
  }

  private Predicate<Map<String, Long>> isWithin(String path) {
    return counts -> budgets.exceeded(path, counts).isEmpty();
  }

  private void check(String path, Map<String, Long> counts) {
    System.out.printf(
        Locale.ROOT,
        "counted %-22s %7d bytes %3d hand-overs %3d system-calls%n",
        path,
        counts.get("bytes"),
        counts.get("hand-overs"),
        counts.get("system-calls"));
    exceeded.addAll(budgets.exceeded(path, counts));
  }

  private void assertWithinBudgets() {
    assertThat(exceeded).as("counts above tests/benchmarks/budgets.txt").isEmpty();
  }
}
