package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Runs `consul lock` and `consul watch` as separate processes against a real server.
@FaultTier
class LockCommandTest {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path serverFolder;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @SuppressWarnings("NullAway.Init") // set before all tests
  private static Node node;

  @SuppressWarnings("NullAway.Init") // set before each test
  private Path file;

  @BeforeAll
  static void start() {
    node = new Node(NodeSettings.alone(serverFolder)).start();
    node.awaitRegistered();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void chooseFile() {
    file = folder.resolve("file");
  }

  private List<String> lines() throws IOException {
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  @Test
  void runsOneProgramAtATime() throws IOException, InterruptedException {
    List<Process> programs = new ArrayList<>();
    String script = "echo begin >>" + file + "; sleep 0.3; echo end >>" + file;
    for (int i = 0; i < 4; i++) {
      programs.add(node.command("lock", "turns", script).start());
    }
    for (Process program : programs) {
      assertThat(program.waitFor()).isZero();
    }
    assertThat(lines())
        .isEqualTo(
            Collections.nCopies(4, List.of("begin", "end")).stream()
                .flatMap(List::stream)
                .toList());
    assertThat(node.client().get("/v1/kv/turns?keys").reply().status()).isEqualTo(404);
  }

  @Test
  void aSuccessorWaitsForAProgramWhoseLockWasDeleted() throws IOException, InterruptedException {
    Process first = startStubborn("deleted");

    assertThat(node.command("kv", "delete", "-recurse", "deleted/").start().waitFor()).isZero();

    assertThat(node.command("lock", "deleted", "flock -n " + file + " true").start().waitFor())
        .isZero();
    assertThat(first.waitFor()).isOne();
  }

  @Test
  void aSuccessorWaitsForTheProgramOfAKilledCommand() throws IOException, InterruptedException {
    assertThat(startStubborn("-ttl=3s", "killed").destroyForcibly().waitFor()).isNotZero();

    assertThat(node.command("lock", "killed", "flock -n " + file + " true").start().waitFor())
        .isZero();
  }

  /// Runs a program that ignores SIGTERM, and has the file locked for as long as it lives.
  private Process startStubborn(String... arguments) throws IOException {
    List<String> words = new ArrayList<>(List.of("lock"));
    Collections.addAll(words, arguments);
    words.add("trap '' TERM; exec 9>>" + file + "; flock 9; echo up >&9; sleep 600");
    Process command = node.command(words.toArray(String[]::new)).start();
    Await.until(TimeLimits.HANG, this::isUp, () -> "the program is up");
    return command;
  }

  @Test
  void passesStandardInputToTheProgram() throws IOException, InterruptedException {
    Process program = node.command("lock", "-pass-stdin", "input", "cat >" + file).start();
    program.getOutputStream().write("hello\n".getBytes(StandardCharsets.UTF_8));
    program.getOutputStream().close();
    assertThat(program.waitFor()).isZero();
    assertThat(lines()).containsExactly("hello");
  }

  @Test
  void stopsTheProgramAndReleasesTheLockWhenTerminated() throws IOException, InterruptedException {
    String script =
        "trap 'echo ended >>" + file + "; exit 0' TERM; echo up >>" + file + "; sleep 600 & wait";
    Process program = node.command("lock", "signal", script).start();
    Await.until(TimeLimits.HANG, this::isUp, () -> "the program is up");
    program.destroy();
    assertThat(program.waitFor()).isZero();
    assertThat(lines()).containsExactly("up", "ended");
    assertThat(node.client().get("/v1/kv/signal?keys").reply().status()).isEqualTo(404);
    assertThat(node.command("lock", "-try=5s", "signal", "true").start().waitFor()).isZero();
  }

  @Test
  void lockEndsOnAnInterruptThatWasIgnoredAtItsStart() throws IOException, InterruptedException {
    interruptWhenUp("lock", "interrupt", "echo up >>" + file + "; exec sleep 600");

    assertThat(node.client().get("/v1/kv/interrupt?keys").reply().status()).isEqualTo(404);
  }

  @Test
  void watchEndsOnAnInterruptThatWasIgnoredAtItsStart() throws IOException, InterruptedException {
    assertThat(interruptWhenUp("watch", "-type=nodes", "cat >/dev/null; echo up >>" + file))
        .isZero();
  }

  /// Starts a command with SIGINT ignored, as `&` in a script does, and returns its exit status
  /// after SIGINT.
  private int interruptWhenUp(String... arguments) throws IOException, InterruptedException {
    ProcessBuilder command = node.command(arguments);
    command.command().addAll(0, List.of("sh", "-c", "trap '' INT; exec \"$@\"", "sh"));
    Process program = command.redirectOutput(folder.resolve("output").toFile()).start();
    try {
      Await.until(TimeLimits.HANG, this::isUp, () -> "the program is up");
      assertThat(new ProcessBuilder("sh", "-c", "kill -INT " + program.pid()).start().waitFor())
          .isZero();
      assertThat(program.waitFor(TimeLimits.HANG)).as("ended after SIGINT").isTrue();
      return program.exitValue();
    } finally {
      if (program.isAlive()) {
        program.descendants().forEach(ProcessHandle::destroyForcibly);
        program.destroyForcibly();
      }
    }
  }

  private boolean isUp() {
    try {
      return lines().contains("up");
    } catch (IOException e) {
      throw new IllegalStateException("reading " + file, e);
    }
  }
}
