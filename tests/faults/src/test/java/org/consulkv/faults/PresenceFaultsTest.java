package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.Registration;
import org.consulkv.client.ServiceInstance;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.net.MachineName;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Presence makes an instance critical when its process dies, and at no other time: for `consul
/// services run`, `consul kv heartbeat` and the Java client. All TTLs are an hour, so no heartbeat
/// can hide a wrong status, and no expiry can cause a right one.
@FaultTier
class PresenceFaultsTest {
  private static final String KEY = "/v1/kv-health/worker";
  private static final String WRAPPED = "/v1/health/checks/wrapped?details";
  private static final String JAVA = "/v1/health/checks/java?details";
  private static final List<String> ALL = List.of(KEY, WRAPPED, JAVA);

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
  void faultsOfAgentsNeverMakeALivingInstanceCritical() throws Exception {
    try (Cluster cluster = Cluster.start(folder, 3, settings -> settings)) {
      // One that leaves the cluster would take its services with it.
      Node agent = cluster.startClientAgent(it -> it.with("leave_on_terminate", "false"));
      agent.awaitRegistered();
      agent.client().put("/v1/kv/worker?check-ttl=1h", "").reply();
      Process key = start(agent, "kv", "heartbeat", "-every=20m", "worker");
      Process wrapped = run(agent, "-name=wrapped", "--", "sleep", "600");
      try (ConsulClient java = ConsulClient.of(URI.create("http://" + agent.httpAddress()))) {
        java.services()
            .register(
                ServiceInstance.of("java", "10.0.0.1", 80),
                Registration.Options.DEFAULT.withTtl(Duration.ofHours(1)).withDrain(Duration.ZERO));
        awaitStatus(agent, ALL, "passing");
        List<Integer> before = ALL.stream().map(path -> timesCritical(agent, path)).toList();

        Node leader = cluster.leader();
        leader.kill();
        leader.start();
        agent.terminate();
        agent.start();
        awaitPresence(agent);
        agent.kill();
        agent.start();
        awaitPresence(agent);
        agent.pause();
        leader = cluster.leader();
        leader.kill();
        agent.resume();
        leader.start();

        awaitStatus(agent, ALL, "passing");
        assertThat(ALL.stream().map(path -> timesCritical(agent, path))).isEqualTo(before);

        // All requests were opened again, and their ends are reported across an election.
        cluster.leader().kill();
        key.destroyForcibly();
        wrapped.destroyForcibly();
        awaitStatus(agent, List.of(KEY, WRAPPED), "critical");
        awaitStatus(agent, List.of(JAVA), "passing");
      }
    }
  }

  /// Each command reports that it has opened its request again.
  private void awaitPresence(Node agent) {
    int starts = agent.log().split("Consul agent running", -1).length - 1;
    Await.until(
        TimeLimits.HANG,
        () -> output().split("reach the agent again", -1).length - 1 >= 2 * (starts - 1),
        this::output);
  }

  @Test
  void aBrokenConnectionReleasesNoLock() throws Exception {
    try (Node node = new Node(NodeSettings.alone(folder)).start()) {
      node.awaitRegistered();
      Process wrapped = run(node, "-name=wrapped", "-id=wrapped", "--", "sleep", "600");
      awaitStatus(node, List.of(WRAPPED), "passing");
      String session =
          node.client()
              .put("/v1/session/create", "{\"ServiceChecks\":[{\"ID\":\"service:wrapped\"}]}")
              .reply()
              .body()
              .replaceAll("(?s).*\"([0-9a-f-]{36})\".*", "$1");
      assertThat(node.client().put("/v1/kv/lock?acquire=" + session, "").reply().body())
          .contains("true");

      wrapped.destroyForcibly();
      awaitStatus(node, List.of(WRAPPED), "critical");
      assertThat(body(node, "/v1/kv/lock")).contains(session);

      node.terminate();
      node.start();
      node.awaitRegistered();
      awaitStatus(node, List.of(WRAPPED), "critical");
      assertThat(body(node, "/v1/kv/lock")).as("after the log was applied again").contains(session);

      node.client().put("/v1/agent/check/fail/service:wrapped", "").reply();
      Await.until(
          TimeLimits.HANG, () -> !body(node, "/v1/kv/lock").contains(session), () -> "a release");
    }
  }

  @Test
  void servicesRunFollowsTheLifeOfItsProgram() throws Exception {
    try (Node node = new Node(NodeSettings.alone(folder)).start()) {
      node.awaitRegistered();
      assertThat(run(node, "-name=wrapped", "--", "sh", "-c", "exit 42").waitFor()).isEqualTo(42);
      assertThat(run(node, "-name=wrapped", "--", "no-such-program").waitFor()).isEqualTo(127);
      assertThat(run(node, "-name=wrapped", "sh", "-c", "kill -USR1 $$; exit 0").waitFor())
          .as("after a signal that the launcher ignores")
          .isEqualTo(138);
      Path started = folder.resolve("started");
      assertThat(run(node, "-name=wrapped", "-meta=consul-x=y", "touch", "" + started).waitFor())
          .isEqualTo(1);
      assertThat(started).doesNotExist();
      Await.until(TimeLimits.HANG, () -> body(node, WRAPPED).contains("with 138"), this::output);
      assertThat(run(node, "-name=wrapped", "true").waitFor()).isZero();
      Await.until(TimeLimits.HANG, () -> body(node, WRAPPED).equals("[]"), this::output);

      // When it gets the signal, the program records whether it is still registered.
      Path seen = folder.resolve("seen");
      String script =
          "trap 'curl -s %s%s >%s; exit 7' TERM; sleep 600 & touch %s; wait"
              .formatted(node.httpAddress(), WRAPPED, seen, started);
      int port = FreePort.next();
      Process wrapped =
          run(node, "-name=wrapped", "-port=" + port, "-drain=100ms", "--", "sh", "-c", script);
      Await.until(TimeLimits.HANG, () -> Files.exists(started), this::output);
      awaitStatus(node, List.of(WRAPPED), "critical");
      try (var _ = new ServerSocket(port, 50, InetAddress.getLoopbackAddress())) {
        awaitStatus(node, List.of(WRAPPED), "passing");
        assertThat(run(node, "-name=wrapped", "-port=" + port, "true").waitFor()).isEqualTo(1);
        assertThat(output()).contains("is in use already");
      }

      node.client()
          .put("/v1/agent/service/deregister/wrapped-" + MachineName.VALUE + "-" + port, "")
          .reply();
      awaitStatus(node, List.of(WRAPPED), "passing");

      wrapped.destroy();
      assertThat(wrapped.waitFor()).isEqualTo(7);
      assertThat(Files.readString(seen).strip()).isEqualTo("[]");
    }
  }

  @Test
  void servicesRunStartsBeforeItsAgentAndWorksWithHashiCorpConsul() throws Exception {
    try (Node node = new Node(NodeSettings.alone(folder).runningConsul())) {
      Process wrapped =
          start(
              node,
              "services run -name=wrapped -id=wrapped -check-ttl=3s -drain=0s sleep 600"
                  .split(" "));
      Await.until(TimeLimits.HANG, () -> output().contains("will retry"), this::output);
      node.start();
      awaitStatus(node, List.of(WRAPPED), "passing");

      node.client().put("/v1/agent/service/deregister/wrapped", "").reply();
      awaitStatus(node, List.of(WRAPPED), "passing");

      wrapped.destroy();
      assertThat(wrapped.waitFor()).isEqualTo(143);
      assertThat(body(node, WRAPPED)).isEqualTo("[]");
    }
  }

  private Process run(Node agent, String... arguments) throws IOException {
    return start(
        agent,
        Stream.concat(Stream.of("services", "run", "-check-ttl=1h"), Stream.of(arguments))
            .toArray(String[]::new));
  }

  private Process start(Node agent, String... arguments) throws IOException {
    ProcessBuilder command = agent.command(arguments).redirectErrorStream(true);
    command.redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("output").toFile()));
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

  private void awaitStatus(Node node, List<String> paths, String status) {
    for (String path : paths) {
      Await.until(
          TimeLimits.HANG,
          () ->
              body(node, path).replaceFirst("(?s).*?\"Status\":\"(\\w+)\".*", "$1").equals(status),
          () -> path + " is " + status + ": " + body(node, path) + output());
    }
  }

  /// Counts the statuses in the history of a check.
  private static int timesCritical(Node node, String path) {
    String body = body(node, path);
    assertThat(body).contains("\"Changes\"");
    return body.split("\"Status\":\"critical\"", -1).length - 1;
  }

  private static String body(Node node, String path) {
    return node.client().get(path) instanceof Answer.Reply reply ? reply.body().strip() : "";
  }
}
