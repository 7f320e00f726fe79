package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// No command ends on a signal that Consul 1.7.3 was observed to survive, and SIGTERM always ends
/// an agent.
@EnabledOnOs(OS.LINUX)
@FaultTier
class SignalsTest {
  private static final String SURVIVED =
      "USR1 USR2 PIPE ALRM CHLD CONT URG XCPU XFSZ VTALRM PROF WINCH IO PWR $(seq 34 64)";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path folder;

  @SuppressWarnings("NullAway.Init") // set before all tests
  private static Node node;

  @BeforeAll
  static void start() {
    node = new Node(NodeSettings.alone(folder)).start();
    node.awaitRegistered();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void anAgentPrintsItsMetricsAndContinues() throws Exception {
    sendAll(node.pid());

    Await.until(() -> node.log().contains("][G] 'consul."));
    Await.until(() ->
        node.log().contains("Caught: signal=user_defined_1")
            && node.log().contains("Caught: signal=alarm"));
    assertThat(node.client().get("/v1/status/leader").reply().status()).isEqualTo(200);
  }

  @Test
  void aShortCommandContinuesWithUnchangedOutput() throws Exception {
    Process put = node.command("kv", "put", "key", "-").start();
    Await.until(() -> runsJavaThreads(put));

    sendAll(put.pid());
    put.getOutputStream().close();

    assertThat(put.inputReader().lines()).containsExactly("Success! Data written to: key");
    assertThat(put.waitFor()).isZero();
  }

  @Test
  void lockContinuesAndItsProgramCanHandleSignals() throws Exception {
    String script = "trap 'echo handled' USR1; echo up; read line; kill -USR1 $$";
    Process lock = node.command("lock", "-pass-stdin", "signals", script).start();
    assertThat(lock.inputReader().readLine()).isEqualTo("up");

    sendAll(lock.pid());
    lock.getOutputStream().close();

    assertThat(lock.inputReader().lines()).containsExactly("handled");
    assertThat(lock.waitFor()).isZero();
  }

  /// Opening a pipe that has no reader blocks, like a hung disk.
  @Test
  void terminatesAnAgentWhoseStartHangs(@TempDir Path other) throws Exception {
    String pipe = other.resolve("pid").toString();
    assertThat(new ProcessBuilder("mkfifo", pipe).start().waitFor()).isZero();
    try (var hung = new Node(NodeSettings.alone(other))) {
      hung.launchWith("-pid-file=" + pipe);
      ProcessHandle process = ProcessHandle.of(hung.pid()).orElseThrow();
      Await.until(() -> hung.log().contains("[WARN]"));

      process.destroy();

      Await.until(Duration.ofMinutes(2), () -> !hung.isRunning(), hung::tail);
      assertThat(hung.awaitExit()).isOne();
      assertThat(hung.log()).contains("The agent did not stop within", "PidFile.write");
    }
  }

  /// While the JVM creates its first threads, its own handler of USR2 can deadlock in `malloc`.
  private static boolean runsJavaThreads(Process process) {
    String[] threads = Path.of("/proc/" + process.pid() + "/task").toFile().list();
    return threads != null && threads.length > 5;
  }

  private static void sendAll(long pid) throws IOException, InterruptedException {
    String script = "for signal in " + SURVIVED + "; do kill -s $signal " + pid + " || exit; done";
    assertThat(new ProcessBuilder(List.of("sh", "-c", script)).start().waitFor()).isZero();
  }
}
