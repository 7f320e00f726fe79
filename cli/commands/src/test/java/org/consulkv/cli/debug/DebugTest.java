package org.consulkv.cli.debug;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consulkv.cli.FakeAgent;
import org.consulkv.cli.ScriptedClock;
import org.consulkv.cli.command.Terminal;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DebugTest {
  private final FakeAgent agent = new FakeAgent();
  private final List<Duration> pauses = new ArrayList<>();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @TempDir Path folder;

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  @ProcessTier
  void collectsTheDataOfAnAgentInAnArchive() throws IOException, InterruptedException {
    prepare();
    Path output = folder.resolve("report");
    assertThat(run("-duration=25s", "-interval=10s", "-output=" + output)).isZero();
    assertThat(pauses)
        .containsExactly(Duration.ofSeconds(10), Duration.ofSeconds(10), Duration.ofSeconds(5));
    assertThat(output).doesNotExist();
    Path unpacked = Files.createDirectory(folder.resolve("unpacked"));
    Process tar =
        new ProcessBuilder("tar", "-xzf", output + ".tar.gz", "-C", unpacked.toString())
            .redirectErrorStream(true)
            .start();
    assertThat(tar.waitFor()).isZero();
    Path report = unpacked.resolve("report");
    assertThat(Files.readString(report.resolve("host.json"))).isEqualTo("{\"Host\":{}}");
    assertThat(Files.readString(report.resolve("members.json"))).isEqualTo("[]");
    assertThat(Files.readString(report.resolve("metrics.json")))
        .isEqualTo("{\"Gauges\":[]}\n".repeat(3));
    assertThat(Files.readString(report.resolve("consul.log"))).startsWith("a message\n");
    assertThat(Files.readString(report.resolve("index.json")))
        .contains("\"AgentVersion\": \"1.10.12\"");
    assertThat(err.toString(StandardCharsets.UTF_8))
        .containsOnlyOnce("Error capturing a flight recording");
  }

  @Test
  void recordsInsteadOfWaitingAndDumpsTheThreadsInEachInterval() {
    prepare();
    agent
        .on("GET /v1/agent/debug/threads", 200, "stacks")
        .on("GET /v1/agent/debug/recording?seconds=10", 200, "first,")
        .on("GET /v1/agent/debug/recording?seconds=5", 200, "second");
    Path output = folder.resolve("report");
    assertThat(
            run(
                "-duration=15s",
                "-interval=10s",
                "-capture=pprof",
                "-archive=false",
                "-output=" + output))
        .isZero();
    assertThat(pauses).containsOnly(Duration.ZERO);
    assertThat(output.resolve("recording.jfr")).hasContent("first,second");
    assertThat(output.resolve("threads-1.txt")).hasContent("stacks");
  }

  @Test
  void writesOnlyTheRequestedDataToADirectory() throws IOException {
    prepare();
    Path output = folder.resolve("report");
    assertThat(run("-duration=10s", "-capture=host", "-archive=false", "-output=" + output))
        .isZero();
    try (var files = Files.list(output)) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .containsExactlyInAnyOrder("host.json", "index.json");
    }
  }

  @Test
  void refusesInvalidArgumentsAndExistingFiles() {
    prepare();
    assertThat(run("-duration=9s")).isEqualTo(1);
    assertThat(run("-interval=4s")).isEqualTo(1);
    assertThat(run("-capture=nosuch")).isEqualTo(1);
    assertThat(run("-output=" + folder)).isEqualTo(1);
    assertThat(err.toString(StandardCharsets.UTF_8))
        .contains("duration must be longer than 10s")
        .contains("interval must be longer than 5s")
        .contains("unknown capture target nosuch")
        .contains("already exists");
    assertThat(agent.requests()).isEmpty();
  }

  private void prepare() {
    agent
        .on("GET /v1/agent/self", 200, "{\"Config\":{\"Version\":\"1.10.12\"}}")
        .on("GET /v1/agent/host", 200, "{\"Host\":{}}")
        .on("GET /v1/agent/members", 200, "[]")
        .on("GET /v1/agent/metrics", 200, "{\"Gauges\":[]}")
        .on("GET /v1/agent/monitor?loglevel=DEBUG", 200, "a message\n");
  }

  private int run(String... arguments) {
    Terminal terminal =
        new Terminal(
            Map.of("CONSUL_HTTP_ADDR", agent.address()),
            new ByteArrayInputStream(new byte[0]),
            out,
            err);
    return new Debug(new ScriptedClock(this::pause)).execute(List.of(arguments), terminal);
  }

  /// Waits until the thread that copies log messages has written the first one.
  private void pause(Duration length) {
    pauses.add(length);
    Path messages = folder.resolve("report").resolve("consul.log");
    long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
    while (Files.exists(messages) && messages.toFile().length() == 0 && System.nanoTime() < end) {
      Thread.onSpinWait();
    }
  }
}
