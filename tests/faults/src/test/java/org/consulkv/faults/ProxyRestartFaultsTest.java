package org.consulkv.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.Registration;
import org.consulkv.client.ServiceInstance;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.node.Distribution;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.FaultTier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// HAProxy restarts in front of three servers, and closes every kind of presence request. All TTLs
/// are an hour, so no heartbeat can hide a wrong status, and no expiry can cause a right one.
@FaultTier
class ProxyRestartFaultsTest {
  private static final int INSTANCES = 50;
  private static final int KEYS = 6;
  private static final String CRITICAL = "\"Status\":\"critical\"";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  /// HAProxy spreads the requests to this port over all servers.
  private final int anyServer = FreePort.next();

  private final int firstServer = FreePort.next();
  private final List<Process> processes = new ArrayList<>();
  private final List<Holder> holders = new ArrayList<>();
  private String token = "";

  @AfterEach
  void stop() throws IOException {
    for (Holder holder : holders) {
      holder.die();
    }
    for (Process process : processes) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"h1", "h2"})
  void livingInstancesStayListedAndDeadOnesAreReported(String protocol) throws Exception {
    try (Cluster cluster =
        Cluster.start(
            folder, 3, it -> it.withAccessControl().with("agentless", "{ enabled = true }"))) {
      WriteAvailability.untilAllTakeWrites(cluster.nodes());
      Node server = cluster.nodes().getFirst();
      token = createToken(server);
      configure(cluster, protocol);
      Process proxy = haproxy();
      List<String> living = new ArrayList<>(List.of(checks("web"), checks("local")));
      for (int i = 0; i < KEYS; i++) {
        server.client().put("/v1/kv/app/" + i + "?check-ttl=1h", "").reply();
        hold(anyServer, "/v1/kv-heartbeat/app/" + i + "?presence");
        living.add("/v1/kv-health/app/" + i);
      }
      register(server, "local", "10.0.1.1", false);
      register(server, "local", "10.0.1.2", false);
      runService();
      try (ConsulClient java =
          ConsulClient.builder(URI.create("http://127.0.0.1:" + anyServer)).token(token).build()) {
        var options =
            Registration.Options.DEFAULT.withTtl(Duration.ofHours(1)).withDrain(Duration.ZERO);
        for (int i = 1; i <= INSTANCES; i++) {
          java.services().register(ServiceInstance.of("web", "10.0.0." + i, 80), options);
        }
        awaitPassing(server, "web", INSTANCES + 1);
        List<Integer> before = timesCritical(server, living);

        // It dies with the proxy. Once that is reported, the wait for the others has ended too.
        Holder victim = register(server, "victim", "10.0.2.1", true);
        proxy.destroyForcibly().waitFor();
        victim.die();
        proxy = haproxy();
        awaitPassing(server, "victim", 0);
        assertThat(timesCritical(server, living)).as("after a kill").isEqualTo(before);

        // After a reload, the old process closes the requests when `hard-stop-after` has passed.
        victim = register(server, "victim", "10.0.2.2", true);
        victim.stopReconnecting();
        Process old = proxy;
        haproxy("-sf", Long.toString(old.pid()));
        old.waitFor();
        awaitPassing(server, "victim", 0);
        assertThat(timesCritical(server, living)).as("after a reload").isEqualTo(before);

        assertOneMachineIsNoProxy(server);
        assertThat(timesCritical(server, living)).isEqualTo(before);
      }
    }
  }

  /// Neither one process nor two with the same address get the wait of a proxy.
  private void assertOneMachineIsNoProxy(Node server) throws Exception {
    List<Holder> machine =
        List.of(
            register(server, "machine", "10.0.3.1", true),
            register(server, "machine", "10.0.3.1", true));
    Holder single = register(server, "single", "10.0.3.2", true);
    long startNanos = System.nanoTime();
    single.die();
    awaitPassing(server, "single", 0);
    System.out.println("single loss: " + Duration.ofNanos(System.nanoTime() - startNanos));

    startNanos = System.nanoTime();
    for (Holder process : machine) {
      process.die();
    }
    awaitPassing(server, "machine", 0);
    assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
        .as("sooner than the wait for a proxy")
        .isLessThan(Duration.ofSeconds(5));
  }

  private static String createToken(Node server) {
    String rules =
        "service_prefix \\\"\\\" {policy=\\\"write\\\"} key_prefix \\\"app/\\\""
            + " {policy=\\\"write\\\"}";
    server.client().put("/v1/acl/policy", "{\"Name\":\"p\",\"Rules\":\"" + rules + "\"}").reply();
    return server
        .client()
        .put("/v1/acl/token", "{\"Policies\":[{\"Name\":\"p\"}]}")
        .reply()
        .body()
        .replaceAll("(?s).*\"SecretID\":\"([^\"]+)\".*", "$1");
  }

  private void configure(Cluster cluster, String protocol) throws IOException {
    List<String> servers =
        cluster.nodes().stream()
            .map(it ->
                "  server %s %s proto %s"
                    .formatted(it.settings().name(), it.httpAddress(), protocol))
            .toList();
    Files.writeString(
        folder.resolve("haproxy.cfg"),
        """
        global
          hard-stop-after 500ms
        defaults
          mode http
          option abortonclose
          timeout connect 10s
          timeout client 1m
          timeout server 1m
        listen any
          bind 127.0.0.1:%d
          balance roundrobin
        %s
        listen first
          bind 127.0.0.1:%d
        %s
        """
            .formatted(anyServer, String.join("\n", servers), firstServer, servers.getFirst()));
  }

  private Process haproxy(String... more) throws IOException {
    List<String> words =
        new ArrayList<>(List.of("haproxy", "-db", "-f", folder.resolve("haproxy.cfg").toString()));
    words.addAll(List.of(more));
    return start(new ProcessBuilder(words));
  }

  private void runService() throws IOException {
    String line = "services run -name=web -address=10.0.0.99 -port=80 -await-port=false";
    List<String> words =
        new ArrayList<>(List.of((line + " -check-ttl=1h sleep 600").split(" ", -1)));
    words.addFirst(Distribution.current().program().toString());
    var command = new ProcessBuilder(words);
    command.environment().put("CONSUL_HTTP_ADDR", "127.0.0.1:" + anyServer);
    command.environment().put("CONSUL_HTTP_TOKEN", token);
    start(command);
  }

  private Process start(ProcessBuilder command) throws IOException {
    command.redirectErrorStream(true);
    command.redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("output").toFile()));
    processes.add(command.start());
    return processes.getLast();
  }

  /// Registers an instance, and opens its presence request at the first server.
  private Holder register(Node server, String name, String address, boolean agentless)
      throws InterruptedException {
    String id = name + holders.size();
    String definition =
        "{\"ID\":\"%s\",\"Name\":\"%s\",\"Address\":\"%s\",\"Check\":{\"TTL\":\"1h\"}}"
            .formatted(id, name, address);
    int passing = count(server, passing(name), "\"ServiceID\":\"" + name);
    server.client().put("/v1/agent/service/register?agentless=" + agentless, definition).reply();
    Holder holder =
        hold(
            firstServer, "/v1/agent/check/pass/service:" + id + "?presence&agentless=" + agentless);
    awaitPassing(server, name, passing + 1);
    return holder;
  }

  private Holder hold(int port, String target) throws InterruptedException {
    var holder = new Holder(port, target);
    holders.add(holder);
    Thread.ofVirtual().start(holder::run);
    assertThat(holder.accepted.await(TimeLimits.HANG.toSeconds(), TimeUnit.SECONDS))
        .as("%s is accepted", target)
        .isTrue();
    return holder;
  }

  private static String checks(String service) {
    return "/v1/health/checks/" + service + "?details";
  }

  private static String passing(String service) {
    return "/v1/health/service/" + service + "?passing";
  }

  private static void awaitPassing(Node server, String service, int instances) {
    Await.until(
        TimeLimits.HANG,
        () -> count(server, passing(service), "\"ServiceID\":\"" + service) == instances,
        () -> instances + " passing instances: " + body(server, checks(service)));
  }

  /// Counts the statuses in the histories of the checks.
  private static List<Integer> timesCritical(Node server, List<String> paths) {
    assertThat(paths).allMatch(path -> body(server, path).contains("\"Changes\""));
    return paths.stream().map(path -> count(server, path, CRITICAL)).toList();
  }

  private static int count(Node server, String path, String text) {
    return body(server, path).split(text, -1).length - 1;
  }

  private static String body(Node server, String path) {
    return server.client().get(path).reply().body();
  }

  /// A client that sends no ordinary heartbeats, and reopens its presence request.
  ///
  /// Threading: one thread runs it; any thread may stop it.
  private final class Holder {
    private final int port;
    private final String target;
    private final CountDownLatch accepted = new CountDownLatch(1);
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile @Nullable Socket socket;

    Holder(int port, String target) {
      this.port = port;
      this.target = target;
    }

    void run() {
      try {
        do {
          open();
        } while (!stopped.await(200, TimeUnit.MILLISECONDS));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    private void open() {
      String request =
          "PUT %s HTTP/1.1\r\nHost: localhost\r\nX-Consul-Token: %s\r\n\r\n"
              .formatted(target, token);
      try (var opened = new Socket(InetAddress.getLoopbackAddress(), port)) {
        socket = opened;
        opened.getOutputStream().write(request.getBytes(UTF_8));
        if (new String(opened.getInputStream().readNBytes(12), UTF_8).endsWith("200")) {
          accepted.countDown();
          opened.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
      } catch (IOException _) {
        // The proxy is down, or the holder has died.
      }
    }

    void stopReconnecting() {
      stopped.countDown();
    }

    void die() throws IOException {
      stopReconnecting();
      Socket open = socket;
      if (open != null) {
        open.close();
      }
    }
  }
}
