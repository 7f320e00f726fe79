package org.consulkv.cli.debug;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.Terminal;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.jspecify.annotations.Nullable;

/// Requests diagnostic data from an agent, and writes each response to a file.
///
/// Threading: confined to one thread. A virtual thread copies the log messages.
final class DebugCollector {
  private static final Duration LONGEST_RECORDING = Duration.ofMinutes(5);

  private final Client client;
  private final Path folder;
  private final Set<String> targets;
  private final ClientClock clock;
  private final Terminal terminal;
  private @Nullable Thread copier;

  /// False after a failure, which would only repeat.
  private boolean records = true;

  DebugCollector(
      Client client, Path folder, Set<String> targets, ClientClock clock, Terminal terminal) {
    this.client = client;
    this.folder = folder;
    this.targets = targets;
    this.clock = clock;
    this.terminal = terminal;
  }

  void collect(String version, Duration duration, Duration interval)
      throws IOException, InterruptedException {
    writeIndex(version, duration, interval);
    capture("agent", "/v1/agent/self", "agent.json");
    capture("host", "/v1/agent/host", "host.json");
    capture("members", "/v1/agent/members", "members.json");
    Response logs = targets.contains("logs") ? logs() : null;
    try (logs) {
      captureRepeatedly(duration, interval);
    } finally {
      if (copier != null) {
        copier.join();
      }
    }
  }

  private void writeIndex(String version, Duration duration, Duration interval) throws IOException {
    JsonObject index =
        new JsonObject()
            .put("Version", "1")
            .put("AgentVersion", version)
            .put("Interval", interval.toSeconds() + "s")
            .put("Duration", duration.toSeconds() + "s")
            .put("Targets", List.copyOf(new TreeSet<>(targets)));
    Files.writeString(folder.resolve("index.json"), JsonWriter.indented(index, "  ") + "\n");
  }

  /// Writes one response to a file. An endpoint that is not available results in a message, not in
  /// a failure.
  private void capture(String target, String path, String file) throws IOException {
    if (!targets.contains(target)) {
      return;
    }
    try (Response response = client.get(path).sendOk()) {
      Files.write(folder.resolve(file), response.bytes());
    } catch (ClientError e) {
      terminal.error("Error capturing " + target + ": " + e.text());
    }
  }

  private void captureRepeatedly(Duration duration, Duration interval)
      throws IOException, InterruptedException {
    int round = 0;
    for (Duration left = duration; left.isPositive(); left = left.minus(interval)) {
      terminal.print("Beginning capture interval (" + round + ")");
      metrics();
      capture("pprof", "/v1/agent/debug/threads", "threads-" + round + ".txt");
      Duration length = left.compareTo(interval) < 0 ? left : interval;
      clock.pause(length.minus(record(length)));
      round++;
    }
  }

  /// Appends a flight recording of at most this length; the format permits concatenation.
  ///
  /// @return the length that was recorded
  private Duration record(Duration length) throws IOException {
    long seconds = Math.min(length.toSeconds(), LONGEST_RECORDING.toSeconds());
    if (!targets.contains("pprof") || !records || seconds == 0) {
      return Duration.ZERO;
    }
    try (Response response =
        client.get("/v1/agent/debug/recording").param("seconds", Long.toString(seconds)).sendOk()) {
      Files.write(
          folder.resolve("recording.jfr"),
          response.bytes(),
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
      return Duration.ofSeconds(seconds);
    } catch (ClientError e) {
      if (!Thread.currentThread().isInterrupted()) {
        terminal.error("Error capturing a flight recording: " + e.text());
      }
      records = false;
      return Duration.ZERO;
    }
  }

  /// Appends the current metrics as one line.
  private void metrics() throws IOException {
    if (!targets.contains("metrics")) {
      return;
    }
    try {
      Object metrics = client.get("/v1/agent/metrics").sendOk().json();
      Files.writeString(
          folder.resolve("metrics.json"),
          JsonWriter.compact(metrics) + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (ClientError e) {
      terminal.error("Error capturing metrics: " + e.text());
    }
  }

  /// Copies log messages to a file until the returned response is closed.
  private Response logs() throws IOException {
    Response response = client.get("/v1/agent/monitor").param("loglevel", "DEBUG").sendOk();
    OutputStream file = Files.newOutputStream(folder.resolve("consul.log"));
    copier =
        Thread.startVirtualThread(() -> {
          try (file) {
            copy(response.body(), file);
          } catch (IOException e) {
            terminal.error("Error writing log messages: " + e.getMessage());
          }
        });
    return response;
  }

  /// Closing the connection ends the copy like a regular end of the stream.
  private static void copy(InputStream messages, OutputStream file) throws IOException {
    byte[] buffer = new byte[16 * 1024];
    while (true) {
      int count;
      try {
        count = messages.read(buffer);
      } catch (IOException e) {
        file.write("(end of messages)\n".getBytes(StandardCharsets.UTF_8));
        return;
      }
      if (count < 0) {
        return;
      }
      file.write(buffer, 0, count);
    }
  }
}
