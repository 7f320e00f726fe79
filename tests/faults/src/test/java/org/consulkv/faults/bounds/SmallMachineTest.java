package org.consulkv.faults.bounds;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consulkv.faults.node.Distribution;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Runs scripts and watches on an agent with the limits of a small container.
@FaultTier
class SmallMachineTest {

  /// Leaves 150 processes and threads to the agent. The limit does not bind root.
  private static final String LIMITED =
      """
      #!/bin/sh
      user=$(id -u)
      if [ "$user" = 0 ]; then
        user=$((60000 + $$ % 5000))
        other="setpriv --reuid=$user --inh-caps=+dac_override --ambient-caps=+dac_override"
      fi
      exec $other prlimit --nproc=$(($(ps -L -U $user --no-headers | wc -l) + 150)) PROGRAM "$@"
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void failsScriptChecksAtTheLimitOnProcesses() throws IOException {
    Path program = folder.resolve("limited");
    Files.writeString(
        program, LIMITED.replace("PROGRAM", Distribution.current().executable().toString()));
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
    String script = "args = [\"sleep\", \"60\"], interval = \"1s\", timeout = \"4s\"";
    NodeSettings settings =
        NodeSettings.alone(folder)
            .secured(false)
            .running(new Distribution(program, Map.of(), false))
            .withJavaOptions("-XX:ActiveProcessorCount=2")
            .with("enable_local_script_checks", "true")
            .with("checks", list(100, i -> "{ name = \"c" + i + "\", " + script + " }"));
    try (var node = new Node(settings)) {
      node.start();

      awaitOutput(node, "limit on processes and threads");
      awaitOutput(node, "Timed out");

      assertThat(send(node, "PUT", "/v1/kv/a", "b").isSuccess()).as(node::tail).isTrue();
      assertThat(send(node, "GET", "/v1/snapshot", "").isSuccess()).as(node::tail).isTrue();
      var _ = node.terminate(); // Java needs a thread for each signal
    }
  }

  @Test
  void passesLargeResultsToManyWatches() throws IOException {
    Path sizes = Files.createFile(folder.resolve("sizes"));
    String handler = "args = [\"sh\", \"-c\", \"wc -c >>" + sizes + "\"]";
    String watch = "{ type = \"keyprefix\", prefix = \"big/\", " + handler + ", changes = ";
    NodeSettings settings = NodeSettings.alone(folder).secured(false).withJavaOptions("-Xmx128m");
    try (var node = new Node(settings)) {
      node.start();
      for (int i = 0; i < 40; i++) {
        assertThat(send(node, "PUT", "/v1/kv/big/" + i, "v".repeat(500_000)).isSuccess()).isTrue();
      }
      var _ = node.terminate();
      node.change(settings.with("watches", list(4, i -> watch + (i % 2 == 0) + " }")));
      node.start();

      Await.until(TimeLimits.HANG, () -> !node.isRunning() || lines(sizes).size() == 4, node::tail);

      assertThat(lines(sizes))
          .as(node::tail)
          .hasSize(4)
          .allMatch(size -> Long.parseLong(size.strip()) > 26_000_000);
    }
  }

  private static void awaitOutput(Node node, String text) {
    String path = "/v1/agent/checks?filter=Output+contains+%22" + text.replace(' ', '+') + "%22";
    Await.until(
        TimeLimits.HANG,
        () -> !node.isRunning() || send(node, "GET", path, "").text().contains(text),
        node::tail);
    assertThat(node.isRunning()).as(node::tail).isTrue();
  }

  private static Request.Response send(Node node, String method, String target, String body) {
    return new Request(method, target, body).send(node.settings().ports().http(), "");
  }

  private static String list(int length, IntFunction<String> element) {
    return IntStream.range(0, length).mapToObj(element).collect(Collectors.joining(", ", "[", "]"));
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
