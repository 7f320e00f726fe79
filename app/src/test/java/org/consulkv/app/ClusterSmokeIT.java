package org.consulkv.app;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs three servers of the distribution as processes, so that `mvn verify` tests the whole
/// product once: a write, a watch, a health check and a failover.
class ClusterSmokeIT {
  @TempDir Path directory;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<Server> servers = new ArrayList<>();

  private record Server(Process process, int httpPort, int serverPort, Path log) {}

  @AfterEach
  void stop() throws InterruptedException {
    http.shutdownNow();
    for (Server server : servers) {
      server.process().destroyForcibly().waitFor();
    }
  }

  @Test
  void keysWatchesAndHealthChecksSurviveTheLossOfTheLeader() throws Exception {
    Server leader = startCluster();
    List<Server> followers = servers.stream().filter(server -> !server.equals(leader)).toList();
    Server writer = followers.getFirst();
    Server reader = followers.getLast();

    put(writer, "kv/greeting", "hello");
    HttpResponse<String> written = await(reader, "kv/greeting?raw", "hello"::equals);
    String index = written.headers().firstValue("X-Consul-Index").orElseThrow();
    var watch = send(reader, "GET", "kv/greeting?raw&stale&index=" + index, "");

    // The instance is the leader's HTTP port, so it dies with the leader.
    String service =
        """
        {"Name": "web", "Check": {"TCP": "127.0.0.1:%d", "Interval": "1s"}}\
        """
            .formatted(leader.httpPort());
    put(writer, "agent/service/register", service);
    await(reader, "health/service/web?passing", instances -> instances.contains("service:web"));
    assertThat(watch).isNotDone();

    leader.process().destroyForcibly().waitFor();

    await(reader, "kv/greeting?raw&consistent", "hello"::equals);
    put(writer, "kv/greeting", "hello again");
    assertThat(watch.get(60, SECONDS).body()).isEqualTo("hello again");
    await(reader, "health/service/web?passing", instances -> instances.strip().equals("[]"));
  }

  /// Returns the leader, once all three servers vote.
  private Server startCluster() throws IOException {
    int firstLanPort = FreePort.next();
    for (int number = 0; number < 3; number++) {
      servers.add(
          start("server" + number, number == 0 ? firstLanPort : FreePort.next(), firstLanPort));
    }
    for (Server server : servers) {
      await(server, "status/peers", peers -> peers.split(",", -1).length == servers.size());
    }
    String address = await(servers.getFirst(), "status/leader", it -> it.contains(":")).body();
    return servers.stream()
        .filter(server -> address.contains(":" + server.serverPort()))
        .findFirst()
        .orElseThrow();
  }

  private Server start(String name, int lanPort, int joinPort) throws IOException {
    int httpPort = FreePort.next();
    int serverPort = FreePort.next();
    var builder =
        new ProcessBuilder(
            Path.of(System.getProperty("consul.dist"), "bin", "consul").toString(),
            "agent",
            "-server",
            "-bootstrap-expect=3",
            "-node=" + name,
            "-data-dir=" + directory.resolve(name),
            "-bind=127.0.0.1",
            "-retry-join=127.0.0.1:" + joinPort,
            "-retry-interval=1s",
            "-http-port=" + httpPort,
            "-dns-port=" + FreePort.next(),
            "-server-port=" + serverPort,
            "-serf-lan-port=" + lanPort,
            "-serf-wan-port=" + FreePort.next());
    builder.environment().keySet().removeIf(variable -> variable.startsWith("CONSUL_"));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("CONSUL_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    Path log = directory.resolve(name + ".log");
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    return new Server(process, httpPort, serverPort, log);
  }

  private void put(Server server, String path, String body) throws Exception {
    HttpResponse<String> response = send(server, "PUT", path, body).get(60, SECONDS);
    assertThat(response.statusCode()).as(() -> response.body() + logs()).isEqualTo(200);
  }

  /// Repeats a read until it succeeds with the expected body.
  @CanIgnoreReturnValue
  private HttpResponse<String> await(Server server, String path, Predicate<String> expected) {
    var accepted = new CompletableFuture<HttpResponse<String>>();
    Await.until(
        Duration.ofMinutes(2),
        () ->
            send(server, "GET", path, "")
                .handle((response, refused) ->
                    refused == null
                        && response.statusCode() == 200
                        && expected.test(response.body())
                        && accepted.complete(response))
                .join(),
        () -> "no expected response to " + path + logs());
    return accepted.join();
  }

  private CompletableFuture<HttpResponse<String>> send(
      Server server, String method, String path, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.httpPort() + "/v1/" + path))
            .method(method, BodyPublishers.ofString(body))
            .timeout(Duration.ofMinutes(4))
            .build();
    return http.sendAsync(request, BodyHandlers.ofString());
  }

  private String logs() {
    return servers.stream().map(server -> "\n" + text(server.log())).collect(Collectors.joining());
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
