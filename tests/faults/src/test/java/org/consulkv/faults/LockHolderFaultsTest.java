package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.FencedLock;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.node.Host;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.Ports;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// The holder of a lock stops before its successor starts, with `consul lock` and with the Java
/// client. The programs also lock a file, which is free only when all their processes have ended.
@FaultTier
class LockHolderFaultsTest {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @SuppressWarnings("NullAway.Init") // set before each test
  private Node server;

  private final List<Process> commands = new ArrayList<>();

  @BeforeEach
  void start() {
    server = new Node(NodeSettings.alone(folder)).start();
    server.awaitRegistered();
  }

  @AfterEach
  void stop() {
    for (Process command : commands) {
      command.descendants().forEach(ProcessHandle::destroyForcibly);
      command.destroyForcibly();
    }
    server.close();
  }

  @Test
  void holdersStopBeforeTheirSuccessorsStartWhenTheirAgentFreezes() throws Exception {
    try (Node agent = clientAgent().start();
        ConsulClient viaAgent = javaClient(agent);
        ConsulClient viaServer = javaClient(server)) {
      agent.awaitRegistered();
      Process mutex = hold(agent, "mutex", "-n=1", "mutex");
      Process semaphore = hold(agent, "slot", "-n=2", "pool");
      hold(server, "other-slot", "-n=2", "pool");
      FencedLock first =
          viaAgent
              .locks()
              .withTtl(Duration.ofSeconds(12))
              .withLockDelay(Duration.ZERO)
              .acquire("java");

      agent.pause();
      Process nextMutex = follow("mutex", "-n=1", "mutex");
      Process nextSemaphore = follow("slot", "-n=2", "pool");
      try (FencedLock second = viaServer.locks().acquire("java")) {
        assertThat(first.isHeld()).as("the Java client's first lock is held").isFalse();
        assertThat(second.fence()).isGreaterThan(first.fence());
      }
      assertThat(exitStatus(nextMutex)).as("the successor in the mutex").isZero();
      assertThat(exitStatus(nextSemaphore)).as("the successor in the semaphore").isZero();
      assertThat(exitStatus(mutex)).isEqualTo(1);
      assertThat(exitStatus(semaphore)).isEqualTo(1);
      agent.kill();
    }
  }

  /// The agent keeps running and has a view of the lock, which must not hide the loss.
  @Test
  void holdersStopBeforeTheirSuccessorsStartWhenTheirAgentIsCutOff() throws Exception {
    server.close();
    try (Cluster cluster =
        Cluster.start(Files.createDirectory(folder.resolve("cluster")), 1, settings -> settings)) {
      server = cluster.leader();
      Node agent = cluster.startClientAgent(settings -> settings);
      agent.awaitRegistered();
      Process mutex = hold(agent, "mutex", "-n=1", "mutex");
      Process semaphore = hold(agent, "slot", "-n=2", "pool");
      hold(server, "other-slot", "-n=2", "pool");
      // Clients of other projects watch their lock with a default query.
      String lock = "/v1/kv/mutex/.lock?index=";
      String watch = lock + agent.client().get(lock + 1).reply().index();
      CompletableFuture<Integer> watcher =
          CompletableFuture.supplyAsync(
              () -> agent.client().get(watch, TimeLimits.HANG).reply().status(),
              Thread::startVirtualThread);

      cluster.network().cut(cluster.machine(agent), cluster.machine(server));
      Process nextMutex = follow("mutex", "-n=1", "mutex");
      Process nextSemaphore = follow("slot", "-n=2", "pool");

      assertThat(exitStatus(nextMutex)).as("the successor in the mutex").isZero();
      assertThat(watcher).as("the default query on the agent").isCompletedWithValue(500);
      assertThat(exitStatus(nextSemaphore)).as("the successor in the semaphore").isZero();
      assertThat(exitStatus(mutex)).isEqualTo(1);
      assertThat(exitStatus(semaphore)).isEqualTo(1);
    }
  }

  @Test
  void theProgramStopsWhenTheCommandIsKilled() throws Exception {
    hold(server, "orphan", "-n=1", "orphan").destroyForcibly();

    // The session lasts for another 30 s, and the lock delay follows.
    Process next = new ProcessBuilder("flock", "-w", "25", file("orphan"), "true").start();
    assertThat(exitStatus(next)).isZero();
  }

  /// Starts a program that ignores SIGTERM and has a process that is not its descendant.
  private Process hold(Node node, String name, String holders, String prefix) throws IOException {
    String script =
        "trap '' TERM; exec 9>%1$s; flock 9; (sleep 300 &); touch %1$s.up; sleep 300"
            .formatted(file(name));
    Process command = run(node, name, "lock", holders, prefix, script);
    Await.until(
        TimeLimits.HANG, () -> Files.exists(Path.of(file(name) + ".up")), () -> name + " runs");
    return command;
  }

  /// Starts a program that fails if a process of the former holder is left.
  private Process follow(String name, String holders, String prefix) throws IOException {
    String script = "flock -n " + file(name) + " true";
    return run(server, "next-" + name, "lock", "-child-exit-code", holders, prefix, script);
  }

  private Process run(Node node, String name, String... arguments) throws IOException {
    Path log = folder.resolve(name + ".log");
    commands.add(node.command(arguments).redirectOutput(log.toFile()).start());
    return commands.getLast();
  }

  private String file(String name) {
    return folder.resolve(name).toString();
  }

  private static int exitStatus(Process process) throws InterruptedException {
    assertThat(process.waitFor(TimeLimits.HANG)).as("%s has ended", process.info()).isTrue();
    return process.exitValue();
  }

  private Node clientAgent() {
    List<String> join = List.of("127.0.0.1:" + server.settings().ports().serfLan());
    return new Node(NodeSettings.client("agent", Host.LOOPBACK, folder, join).on(Ports.free()));
  }

  /// Errors in the background are expected while the agent is frozen.
  private static ConsulClient javaClient(Node node) {
    return ConsulClient.builder(URI.create("http://127.0.0.1:" + node.settings().ports().http()))
        .token(node.settings().token())
        .onError(error -> System.out.println("Java client: " + error.getMessage()))
        .build();
  }
}
