package org.consulkv.faults.bounds;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends heads of 1 MB that consist of tiny pieces to all four event loops of a small server.
@FaultTier
class LargeHeadsTest {
  private static final int PIECES = 520_000;
  private static final int CONNECTIONS = 4;
  private static final int ROUNDS = 5;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  static List<Named<Request>> requests() {
    String segments = "a/".repeat(PIECES);
    String list = "1,".repeat(PIECES);
    String accept = "Accept: -" + list + "\r\n";
    return List.of(
        Named.of("path to clean", new Request("GET", "/v1/query/" + segments + "/execute", "")),
        Named.of("key", new Request("GET", "/v1/kv/" + segments, "")),
        Named.of(
            "status codes", new Request("PUT", "/v1/kv/a?http=http://a&expect-status=" + list, "")),
        Named.of("formats of a stream", new Request("GET", "/v1/kv/a", accept, "")),
        Named.of("formats of metrics", new Request("GET", "/v1/agent/metrics", accept, "")));
  }

  /// Each connection stays open: idle after its response, or with a request that waits.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "PUT /v1/agent/check/pass/c?note=",
        "PUT /v1/agent/check/pass/c?presence&note=",
        "PUT /v1/kv-heartbeat/k?presence&pretty=",
        "GET /v1/kv/k?x="
      })
  void keepsLittleForOpenConnections(String start) throws IOException {
    NodeSettings settings = NodeSettings.alone(folder).secured(false).withJavaOptions("-Xmx64m");
    List<Socket> sockets = new ArrayList<>();
    try (var node = new Node(settings)) {
      node.start().awaitRegistered();
      node.client().put("/v1/agent/check/register", "{\"Name\":\"c\",\"TTL\":\"1h\"}").reply();
      node.client().put("/v1/kv/k?check-ttl=1h", "").reply();
      for (int i = 0; i < 190; i++) {
        var socket = new Socket(InetAddress.getLoopbackAddress(), settings.ports().http());
        sockets.add(socket);
        String head = " HTTP/1.1\r\nHost: a\r\nAccept: application/x-ndjson\r\n\r\n";
        String target = start + "x".repeat(i % 2 == 0 ? 600_000 : 60_000);
        socket.getOutputStream().write((target + head).getBytes(StandardCharsets.UTF_8));
        var _ = socket.getInputStream().read();
      }
      assertThat(node.client().get("/v1/kv/k").reply().status()).as(node::tail).isEqualTo(200);
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  @ParameterizedTest
  @MethodSource("requests")
  void answersWithoutRunningOutOfMemory(Request request) {
    NodeSettings settings =
        NodeSettings.alone(folder)
            .secured(false)
            .with("disable_kv_key_validation", "false")
            .withJavaOptions("-Xmx64m -XX:ActiveProcessorCount=4");
    try (var node = new Node(settings)) {
      node.start().awaitRegistered();
      int port = settings.ports().http();

      for (int round = 0; round < ROUNDS; round++) {
        List<CompletableFuture<Request.Response>> responses =
            Stream.generate(() ->
                    CompletableFuture.supplyAsync(
                        () -> request.send(port, ""), Thread::startVirtualThread))
                .limit(CONNECTIONS)
                .toList();
        responses.forEach(CompletableFuture::join);
      }

      assertThat(request.send(port, "").status()).as(node::tail).isBetween(200, 499);
    }
  }
}
