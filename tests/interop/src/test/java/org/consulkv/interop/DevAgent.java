package org.consulkv.interop;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.consulkv.testkit.machine.FreePort;

/// Runs `agent -dev` of the distribution on free ports of the loopback address.
///
/// Threading: confined to one thread.
final class DevAgent implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration RETRY = Duration.ofMillis(20);

  private final Process process;
  private final int http;
  private final int serfLan;
  private final Path log;

  private DevAgent(Process process, int http, int serfLan, Path log) {
    this.serfLan = serfLan;
    this.process = process;
    this.http = http;
    this.log = log;
  }

  /// Starts an agent and waits until the catalog contains the health check of the node, as in a
  /// running cluster.
  ///
  /// @param folder for its output
  static DevAgent start(Path folder, String... options) throws IOException {
    return start(folder, "node1", List.of(options));
  }

  /// Starts a client agent that joins this one.
  DevAgent startClient(Path folder, String node, String... options) throws IOException {
    List<String> all = new ArrayList<>(List.of(options));
    all.addAll(List.of("-server=false", "-retry-join=127.0.0.1:" + serfLan));
    return start(folder, node, all);
  }

  private static DevAgent start(Path folder, String node, List<String> options) throws IOException {
    int http = FreePort.next();
    int serfLan = FreePort.next();
    Path log = folder.resolve(node + ".log");
    List<String> command =
        new ArrayList<>(
            List.of(
                program().toString(),
                "agent",
                "-dev",
                "-node=" + node,
                "-serf-lan-port=" + serfLan,
                "-bind=127.0.0.1",
                "-dns-port=-1",
                "-grpc-port=-1",
                "-http-port=" + http));
    command.addAll(options);
    for (String port : List.of("server", "serf-wan")) {
      command.add("-" + port + "-port=" + FreePort.next());
    }
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().keySet().removeIf(name -> name.startsWith("CONSUL_"));
    Process process =
        builder
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.to(log.toFile()))
            .start();
    DevAgent agent = new DevAgent(process, http, serfLan, log);
    agent.awaitReady(node);
    return agent;
  }

  int http() {
    return http;
  }

  private void awaitReady(String node) throws IOException {
    URI checks = URI.create("http://127.0.0.1:" + http + "/v1/health/node/" + node);
    long end = System.nanoTime() + TIMEOUT.toNanos();
    try (HttpClient client = HttpClient.newHttpClient()) {
      while (!isReady(client, checks)) {
        if (!process.isAlive() || System.nanoTime() > end) {
          close();
          throw new IOException("the agent did not start:\n" + Files.readString(log));
        }
        LockSupport.parkNanos(RETRY.toNanos());
      }
    }
  }

  private static boolean isReady(HttpClient client, URI checks) {
    try {
      var answer = client.send(HttpRequest.newBuilder(checks).build(), BodyHandlers.ofString());
      return answer.body().contains("serfHealth");
    } catch (IOException _) {
      return false; // not listening yet
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("while the agent started", e);
    }
  }

  @Override
  public void close() {
    process.destroy();
    try {
      if (!process.waitFor(10, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }

  /// The launcher of the distribution.
  static Path program() {
    Path dist = Path.of(System.getProperty("consul.dist", "../../app/target/dist"));
    return dist.resolve("bin/consul").toAbsolutePath().normalize();
  }
}
