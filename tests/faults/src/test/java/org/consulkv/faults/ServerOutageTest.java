package org.consulkv.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Client;
import org.consulkv.faults.node.Credentials;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.Ports;
import org.consulkv.faults.node.RandomDelays;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// All servers hang and then die, while a client agent serves DNS to programs and to HAProxy.
@Timeout(value = 1, unit = TimeUnit.HOURS)
@FaultTier
class ServerOutageTest {
  private static final int DNS_PORT = 8600;

  /// The outage has four phases of this length.
  private final Duration phase =
      TimeSlice.ofThisRun().cap(Duration.ofSeconds(TestScale.isLong() ? 300 : 16)).dividedBy(4);

  private final List<HttpServer> backends = new ArrayList<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong lookups = new AtomicLong();
  private final AtomicLong requests = new AtomicLong();

  /// Held during each lookup, and while the agent restarts.
  private final Lock agentRuns = new ReentrantLock(true);

  private volatile boolean ended;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @AfterEach
  void stopBackends() {
    backends.forEach(backend -> backend.stop(0));
  }

  @ParameterizedTest(name = "secured={0}")
  @ValueSource(booleans = {false, true})
  void noKnownNameFailsAndTheCatalogIsRightAfterwards(boolean secured) throws Exception {
    try (Cluster cluster =
        Cluster.start(
            folder,
            3,
            server -> server.secured(secured).with("performance", "{ raft_multiplier = 3 }"))) {
      Node agent =
          cluster.startClientAgent(client -> {
            String acl =
                client
                    .options()
                    .getOrDefault("acl", "{}")
                    .replace(" agent =", " dns = \"" + Credentials.TOKEN + "\" agent =");
            return client.on(new Ports(8500, 8300, 8301, 8302, DNS_PORT)).with("acl", acl);
          });
      String address = cluster.network().testHostAddress();
      registerServices(agent, address);
      Map<String, String> names =
          Map.of(
              "web.service.consul A", address,
              "_web._tcp.service.consul SRV", "external.node.dc1.consul",
              "own.service.consul A", agent.settings().host().address(),
              "external.node.consul A", address,
              "any-web.query.consul A", address);
      names.forEach((name, expected) -> Await.until(() -> dig(agent, name).contains(expected)));

      int port = FreePort.next();
      Process haproxy = haproxy(agent, port);
      try (Client proxy = new Client("http://127.0.0.1:" + port);
          ExecutorService traffic = Executors.newVirtualThreadPerTaskExecutor()) {
        awaitBackends(proxy, Set.of("external", "local"));
        List<Future<?>> loops =
            List.of(
                traffic.submit(() ->
                    repeat(() -> names.forEach((name, expected) -> lookUp(agent, name, expected)))),
                traffic.submit(() -> repeat(() -> request(proxy))));
        try {
          awaitSaved(agent);
          outage(cluster, agent, proxy);
          assertRecovery(cluster, agent);
        } finally {
          ended = true;
        }
        for (Future<?> loop : loops) {
          loop.get();
        }
      } finally {
        haproxy.destroyForcibly().waitFor();
      }
      assertThat(failures).as("of %s lookups and %s requests", lookups, requests).isEmpty();
      assertThat(agent.log()).contains("serving stale answers");
      System.out.println(
          "outage: " + lookups + " lookups and " + requests + " requests, none failed");
    }
  }

  private void registerServices(Node agent, String address) throws IOException {
    put(
        agent,
        "/v1/catalog/register",
        """
        {"Node":"external","Address":"%s","Service":{"Service":"web","Port":%d}}\
        """
            .formatted(address, backend(address, "external")));
    put(
        agent,
        "/v1/agent/service/register",
        """
        {"Name":"web","Address":"%s","Port":%d,"Check":{"TTL":"1h"}}\
        """
            .formatted(address, backend(address, "local")));
    put(agent, "/v1/agent/check/pass/service:web", "");
    // After a restart, this check is critical until it has run.
    put(
        agent,
        "/v1/agent/service/register",
        """
        {"Name":"own","Check":{"TCP":"%s:%d","Interval":"5s"}}\
        """
            .formatted(address, backend(address, "own")));
    put(agent, "/v1/agent/service/register", "{\"Name\":\"old\"}");
    String query = "{\"Name\":\"any-web\",\"Service\":{\"Service\":\"web\"}}";
    Await.until(() -> {
      Answer _ = agent.client().post("/v1/query", query);
      return agent.client().get("/v1/query").reply().body().contains("any-web");
    });
  }

  /// The long form waits for the promised minute, and the short one only for the next file.
  private static void awaitSaved(Node agent) {
    long asked = System.currentTimeMillis();
    if (TestScale.isLong()) {
      pause(Duration.ofMinutes(1));
    } else {
      File file = agent.settings().dataDir().resolve("last-known").toFile();
      Await.until(() -> file.lastModified() > asked);
    }
  }

  private void outage(Cluster cluster, Node agent, Client proxy) {
    cluster.nodes().forEach(Node::pause);
    passPhase();
    cluster.nodes().forEach(Node::kill);
    passPhase();
    awaitBackends(proxy, Set.of("external", "local"));

    // After the restart, the agent would not know what the token permits.
    put(agent, "/v1/agent/check/fail/service:web", "");
    put(agent, "/v1/agent/service/deregister/old", "");
    put(agent, "/v1/agent/service/register", "{\"Name\":\"new\"}");
    awaitBackends(proxy, Set.of("external"));
    passPhase();
    restart(agent);
    passPhase();
    awaitBackends(proxy, Set.of("external"));
    assertThat(agent.client().get("/v1/health/service/web").reply().status()).isEqualTo(500);
  }

  private void passPhase() {
    long lookupsBefore = lookups.get();
    long requestsBefore = requests.get();
    pause(phase);
    Await.until(() -> lookups.get() > lookupsBefore + 10 && requests.get() > requestsBefore + 10);
  }

  private void restart(Node agent) {
    agentRuns.lock();
    try {
      long starts = starts(agent);
      agent.kill();
      agent.launch();
      Await.until(
          TimeLimits.HANG, () -> starts(agent) > starts, () -> "the agent runs" + agent.tail());
    } finally {
      agentRuns.unlock();
    }
  }

  private static long starts(Node agent) {
    return agent.log().lines().filter(line -> line.contains("Consul agent running!")).count();
  }

  private void assertRecovery(Cluster cluster, Node agent) {
    cluster.nodes().forEach(Node::launch);
    cluster.nodes().forEach(Node::awaitServing);
    Map<String, Integer> passing = Map.of("web", 1, "own", 1, "new", 1, "old", 0);
    passing.forEach((service, count) ->
        Await.until(
            TimeLimits.HANG,
            () -> instances(cluster.leader(), service + "?passing") == count,
            () -> service + " has " + count + " passing instances" + agent.tail()));
    assertThat(instances(cluster.leader(), "web")).isEqualTo(2);
    Await.until(
        () -> dig(agent, "new.service.consul A").contains(agent.settings().host().address()));
    Await.until(() -> !dig(agent, "web.service.consul A +comments").contains("Stale"));
  }

  private static int instances(Node server, String serviceAndQuery) {
    return server.client().get("/v1/health/service/" + serviceAndQuery)
                instanceof Answer.Reply reply
            && reply.status() == 200
        ? reply.body().split("\"Checks\"", -1).length - 1
        : -1;
  }

  private void repeat(Runnable step) {
    while (!ended) {
      step.run();
      pause(Duration.ofMillis(100));
    }
  }

  private void lookUp(Node agent, String name, String expected) {
    agentRuns.lock();
    try {
      String answer = dig(agent, name + " +comments");
      lookups.incrementAndGet();
      if (!answer.contains(expected)) {
        failures.add(Instant.now() + " " + name + ": " + answer);
      }
    } finally {
      agentRuns.unlock();
    }
  }

  private void request(Client proxy) {
    Answer answer = proxy.get("/");
    requests.incrementAndGet();
    if (!(answer instanceof Answer.Reply reply && reply.status() == 200)) {
      failures.add(Instant.now() + " HAProxy: " + answer);
    }
  }

  /// One attempt, with the timeout of the C library's resolver.
  private static String dig(Node agent, String question) {
    String command =
        "dig @%s -p %d +tries=1 +time=5 +noall +answer %s"
            .formatted(agent.settings().host().address(), DNS_PORT, question);
    try (var output = new ProcessBuilder(command.split(" ", -1)).start().inputReader(UTF_8)) {
      return output
          .lines()
          .filter(line -> !line.contains("communications error"))
          .collect(Collectors.joining("\n"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void awaitBackends(Client proxy, Set<String> expected) {
    Await.until(() -> {
      pause(Duration.ofMillis(100));
      return Stream.generate(() -> proxy.get("/"))
          .limit(8)
          .map(answer -> answer instanceof Answer.Reply reply ? reply.body() : "")
          .collect(Collectors.toSet())
          .equals(expected);
    });
  }

  /// HAProxy drops its servers a second after errors begin. It keeps them while the agent restarts.
  private Process haproxy(Node agent, int port) throws IOException {
    Path config =
        Files.writeString(
            folder.resolve("haproxy.cfg"),
            """
            resolvers consul
              nameserver consul %s:%d
              accepted_payload_size 8192
              hold valid 1s
              hold nx 1s
              hold other 1s
              hold timeout 1m
            defaults
              mode http
              timeout connect 10s
              timeout client 1m
              timeout server 1m
            listen web
              bind 127.0.0.1:%d
              balance roundrobin
              server-template web 4 _web._tcp.service.consul resolvers consul resolve-prefer ipv4 resolve-opts allow-dup-ip init-addr none
            """
                .formatted(agent.settings().host().address(), DNS_PORT, port));
    return new ProcessBuilder("haproxy", "-db", "-f", config.toString())
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("haproxy.log").toFile())
        .start();
  }

  /// Starts an HTTP server that returns its name, and returns its port.
  private int backend(String address, String name) throws IOException {
    HttpServer backend =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral(address), 0), 0);
    backend.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, name.length());
          exchange.getResponseBody().write(name.getBytes(UTF_8));
          exchange.close();
        });
    backend.start();
    backends.add(backend);
    return backend.getAddress().getPort();
  }

  /// Repeats the request, because a server that has just started may lose its answer.
  private static void put(Node agent, String path, String body) {
    var last = new AtomicReference<Answer>();
    Await.until(
        TimeLimits.HANG,
        () -> {
          last.set(agent.client().put(path, body));
          return last.get() instanceof Answer.Reply reply && reply.status() == 200;
        },
        () -> path + " succeeds: " + last.get());
  }

  private static void pause(Duration time) {
    new RandomDelays(0).pause(time, time.plusMillis(1));
  }
}
