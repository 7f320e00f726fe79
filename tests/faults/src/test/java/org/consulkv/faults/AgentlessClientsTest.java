package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.FencedLock;
import org.consulkv.client.Registration;
import org.consulkv.client.ServiceInstance;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Distribution;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.docs.GuidePolicies;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.RandomBalancer;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// The command line and the Java client without client agents, with the guide's ACL rules.
@FaultTier
class AgentlessClientsTest {
  private static final String GUIDE = "service-discovery.md";
  private static final String CHECKS = "/v1/health/checks/web?details";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private final List<Process> commands = new ArrayList<>();

  @AfterEach
  void stopCommands() {
    for (Process command : commands) {
      command.descendants().forEach(ProcessHandle::destroyForcibly);
      command.destroyForcibly();
    }
  }

  @Test
  void instancesAndLocksSurviveARollingRestartBehindABalancer() throws Exception {
    try (Cluster cluster =
            Cluster.start(
                folder, 3, it -> it.withAccessControl().with("agentless", "{ enabled = true }"));
        var balancer = new RandomBalancer(cluster.nodes().stream().map(this::address).toList())) {
      WriteAvailability.untilAllTakeWrites(cluster.nodes());
      Node first = cluster.nodes().getFirst();
      String token = token(first, "sends heartbeats", "takes locks");
      String agent = "127.0.0.1:" + balancer.port();
      String run = "services run -name=web -port=80 -await-port=false -drain=0s -address=";
      Process killed = start(agent, token, run + "10.0.0.1 sleep 600");
      Process stopped = start(agent, token, run + "10.0.0.2 sleep 600");
      Process holder = start(agent, token, "lock locks/web/command sleep 600");
      awaitText(first, "/v1/kv/locks/web/command/.lock", "\"Session\"", 1);
      Process waiter = start(agent, token, "lock locks/web/command true");

      try (ConsulClient java = ConsulClient.builder(balancer.uri()).token(token).build()) {
        Registration registration =
            java.services().register(ServiceInstance.of("web", "10.0.0.3", 80));
        FencedLock lock = java.locks().acquire("locks/web/java");
        var next = new FutureTask<>(() -> java.locks().acquire("locks/web/java"));
        Thread.ofPlatform().daemon().start(next);
        awaitText(first, "/v1/session/list", "\"_agentless\"", 4);
        awaitText(first, "/v1/health/service/web?passing", "\"ServiceID\"", 3);
        int timesCritical = count(first, CHECKS, "\"critical\"");

        for (Node server : cluster.nodes()) {
          server.terminate();
          WriteAvailability.untilAllTakeWrites(cluster.others(server));
          server.start();
          WriteAvailability.untilAllTakeWrites(cluster.nodes());
        }

        assertThat(count(first, CHECKS, "\"Changes\"")).isEqualTo(3);
        assertThat(count(first, CHECKS, "\"critical\"")).as(this::output).isEqualTo(timesCritical);
        assertThat(List.of(holder, waiter)).as(this::output).allMatch(Process::isAlive);
        assertThat(lock.isHeld()).isTrue();
        assertThat(next).isNotDone();

        // From here on, a third of all connections fail.
        cluster.others(first).getFirst().kill();
        WriteAvailability.untilAllTakeWrites(List.of(first));
        registration.close();
        stopped.destroy();
        stopped.waitFor();
        assertThat(body(first, CHECKS)).as(this::output).doesNotContain("10.0.0.2", "10.0.0.3");
        lock.close();
        assertThat(next.get().fence()).isGreaterThan(lock.fence());
        holder.destroy();
        assertThat(holder.waitFor()).as(this::output).isEqualTo(2); // its job was killed
        assertThat(waiter.waitFor()).as(this::output).isZero();
        killed.destroyForcibly();
        awaitText(first, "/v1/health/service/web?passing", "\"ServiceID\"", 0);
        assertThat(body(first, CHECKS)).contains("Presence lost");
      }
    }
  }

  @Test
  void anExternalDatabaseOutlivesTheAgentThatRegisteredIt() throws Exception {
    try (Cluster cluster = Cluster.start(folder, 1, it -> it.withAccessControl())) {
      Node server = cluster.leader();
      Node client = cluster.startClientAgent(it -> it.withAccessControl());
      client.awaitRegistered();
      String token = token(server, "the servers probe");
      String path = "/v1/health/service/db?passing";
      try (var database = new ServerSocket(0, 1000)) {
        String target = cluster.network().testHostAddress() + ":" + database.getLocalPort();
        Path file =
            Files.writeString(
                folder.resolve("db.hcl"),
                "service { name = \"db\" check { tcp = \"" + target + "\" interval = \"1s\" } }");
        assertThat(
                start(client.httpAddress(), token, "services register -agentless " + file)
                    .waitFor())
            .as(this::output)
            .isZero();
        client.terminate();
        awaitText(server, path, "\"ServiceID\"", 1);
      }
      awaitText(server, path, "\"ServiceID\"", 0);

      String agent = server.httpAddress();
      assertThat(start(agent, token, "maint -enable -agentless -service=db").waitFor()).isZero();
      assertThat(start(agent, token, "maint -agentless").waitFor()).isZero();
      assertThat(start(agent, token, "services deregister -id=db").waitFor()).isOne();
      assertThat(output()).contains("ID:     db", "give -agentless");
      assertThat(start(agent, token, "services deregister -agentless -id=db").waitFor()).isZero();
      assertThat(body(server, "/v1/catalog/service/db")).isEqualTo("[]");
    }
  }

  /// Creates a token with the rules of these rows of the guide.
  private static String token(Node server, String... uses) throws IOException {
    List<String> rules = new ArrayList<>();
    for (String use : uses) {
      rules.addAll(GuidePolicies.rules(GUIDE, use));
    }
    String text = String.join(" ", rules).replace("\"", "\\\"");
    server.client().put("/v1/acl/policy", "{\"Name\":\"p\",\"Rules\":\"" + text + "\"}").reply();
    String created =
        server.client().put("/v1/acl/token", "{\"Policies\":[{\"Name\":\"p\"}]}").reply().body();
    assertThat(created).contains("SecretID");
    return created.replaceAll("(?s).*\"SecretID\":\"([^\"]+)\".*", "$1");
  }

  private InetSocketAddress address(Node node) {
    return new InetSocketAddress(node.settings().host().address(), node.settings().ports().http());
  }

  private Process start(String agent, String token, String line) throws IOException {
    List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
    words.addFirst(Distribution.current().program().toString());
    ProcessBuilder command = new ProcessBuilder(words).redirectErrorStream(true);
    command.redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("output").toFile()));
    command.environment().put("CONSUL_HTTP_ADDR", agent);
    command.environment().put("CONSUL_HTTP_TOKEN", token);
    commands.add(command.start());
    return commands.getLast();
  }

  private String output() {
    try {
      return Files.readString(folder.resolve("output"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void awaitText(Node node, String path, String text, int times) {
    Await.until(
        TimeLimits.HANG,
        () -> count(node, path, text) == times,
        () -> path + " has " + text + " " + times + " times: " + body(node, path) + output());
  }

  /// Returns -1 if the request fails.
  private static int count(Node node, String path, String text) {
    return node.client().get(path) instanceof Answer.Reply reply && reply.status() == 200
        ? reply.body().split(text, -1).length - 1
        : -1;
  }

  private static String body(Node node, String path) {
    return node.client().get(path).reply().body().strip();
  }
}
