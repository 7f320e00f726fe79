package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.consulkv.cli.command.Terminal;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Counts the requests that fail at a real client agent during the switch. Failure detection is
/// off, so the agent forgets a server only if the new servers announce its stop.
@ProcessTier
class SwitchPauseTest {
  private static final String NO_PROBES = "gossip_lan { probe_interval = \"1000h\" }\n";
  private static final String OLD = "server = true bootstrap_expect = 2\n";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder = Path.of("");

  @Test
  void failsNoRequestThatARunningServerCouldAnswer() throws IOException {
    try (var first = new ConsulAgent(folder, "old-1", "127.0.0.1", "", NO_PROBES + OLD);
        var second = new ConsulAgent(folder, "old-2", "127.0.0.1", "", join(first) + OLD);
        var ours = new TestAgent(false, join(first) + newServer());
        var client = new ConsulAgent(folder, "client", "127.0.36.9", "", join(first))) {
      String from = "-from=" + first.api + "," + second.api;
      await("a write", () -> client.put("/v1/kv/key", "old").equals("200 true"));
      await("the checks", () -> migrate(ours, _ -> {}, from, "-dry-run").startsWith("0 "));
      List<String> answers = new ArrayList<>();
      Consumer<String> beforeNextStep =
          line -> {
            if (line.startsWith("Consul has lost its quorum")) {
              awaitForgotten(client, 1);
              answers.addAll(readAndRotate(client));
            } else if (line.startsWith("Switched")) {
              awaitForgotten(client, 2);
              answers.addAll(readAndRotate(client));
              answers.add(client.put("/v1/kv/key", "new"));
            }
          };

      String kill = "-stop-command=kill $(cat " + folder + "/$CONSUL_SERVER_NAME.pid)";
      String output = migrate(ours, beforeNextStep, from, kill);

      assertThat(output)
          .startsWith("0 ")
          .containsOnlyOnce("Copied the state")
          .containsSubsequence(
              "Rehearsed the copy",
              "Stopped old-",
              "Copied the state",
              "Consul has lost its quorum",
              "Switched")
          .containsPattern("Agents that have reconnected: 1 of 1, \\S+ after the pause began");
      assertThat(answers).hasSize(7).allMatch(answer -> answer.startsWith("200 "));
    }
  }

  /// The agent takes its next server after any error, so this reads from each that it knows.
  private static List<String> readAndRotate(ConsulAgent client) {
    return IntStream.range(0, 3)
        .mapToObj(_ -> {
          assertThat(client.get("/v1/catalog/nodes?stale&filter=%28")).doesNotStartWith("200");
          return client.get("/v1/kv/key?stale");
        })
        .toList();
  }

  /// Waits until the agent considers so many members failed, and knows one server.
  private static void awaitForgotten(ConsulAgent client, int stopped) {
    await(
        "the agent to forget " + stopped + " stopped servers",
        () -> {
          String self = client.get("/v1/agent/self");
          return self.contains("\"failed\":\"" + stopped + "\"")
              && self.contains("\"known_servers\":\"1\"");
        });
  }

  private static void await(String what, BooleanSupplier condition) {
    Await.until(Duration.ofSeconds(60), condition, () -> what);
  }

  private String newServer() {
    return """
    node_name = "new" bind_addr = "127.0.0.1" data_dir = "%s"
    server = true bootstrap_expect = 1 consul_clients { enabled = true }
    """
        .formatted(folder.resolve("new"));
  }

  private static String join(ConsulAgent other) {
    return NO_PROBES + "retry_join = [\"" + other.gossip + "\"]\n";
  }

  /// Returns the exit status and the output.
  ///
  /// @param onLine receives each line, while the command waits
  private static String migrate(TestAgent ours, Consumer<String> onLine, String from, String flag) {
    var out =
        new ByteArrayOutputStream() {
          private int reported;

          @Override
          public void flush() {
            String text = toString(UTF_8);
            int end = text.lastIndexOf('\n') + 1;
            text.substring(reported, end).lines().forEach(onLine);
            reported = end;
          }
        };
    int status =
        Main.cli()
            .run(
                List.of("migrate", "switch", "-timeout=60s", from, flag),
                new Terminal(
                    Map.of("CONSUL_HTTP_ADDR", "127.0.0.1:" + ours.port, "PATH", "/usr/bin:/bin"),
                    new ByteArrayInputStream(new byte[0]),
                    out,
                    out));
    return status + " " + out.toString(UTF_8);
  }
}
