package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

@Timeout(120)
@ProcessTier
class ForwardedAuditTest {
  private static final String ROOT = "3f0e8a52-7c1d-4b6e-9a2f-0c5d1e7b9a11";

  @TempDir Path folder;

  private String settings(String name) {
    return """
    acl { enabled = true default_policy = "deny" tokens { initial_management = "%s" } }
    audit { enabled = true sink "s" { path = "%s/" delivery_guarantee = "enforced" } }
    """
        .formatted(ROOT, folder.resolve(name));
  }

  @Test
  void bothAgentsRecordTheAccessorAndTheAddressOfTheClient() throws IOException {
    String accessor;
    try (TestAgent server = new TestAgent(settings("server"));
        TestCluster cluster = new TestCluster(folder)) {
      TestAgent client =
          cluster.start(
              "c1", settings("client") + "retry_join = [\"127.0.0.1:" + server.lanPort + "\"]");
      String self = "/v1/acl/token/self?token=" + ROOT;
      Await.until(() -> server.get(self).startsWith("200"));
      Await.until(() -> client.get(self).startsWith("200"));
      accessor =
          new ObjectMapper().readTree(server.get(self).substring(4)).path("AccessorID").asString();
      try (Socket socket =
          new Socket(
              InetAddress.getLoopbackAddress(),
              client.port,
              InetAddress.ofLiteral("127.0.0.7"),
              0)) {
        socket
            .getOutputStream()
            .write(
                ("DELETE /v1/kv/a?token=" + ROOT + " HTTP/1.0\r\nX-Forwarded-For: 10.6.6.6\r\n\r\n")
                    .getBytes(UTF_8));
        assertThat(socket.getInputStream().readAllBytes()).asString(UTF_8).contains("true");
      }
      client.put("/v1/agent/service/register?token=" + ROOT, "{\"Name\":\"web\"}");
      Await.until(() -> server.get("/v1/catalog/services?token=" + ROOT).contains("web"));
      client.agent.synced().join();
    }
    assertThat(events("client", "DELETE").getLast())
        .contains(accessor, "\"remote_addr\":\"127.0.0.7:", "success");
    assertThat(events("server", "DELETE").getLast())
        .contains(accessor, "\"remote_addr\":\"127.0.0.1:", "success")
        .contains("\"reported\":{\"node\":\"c1\",\"client_addr\":\"127.0.0.7\"}");
    assertThat(events("server", "service:web").getLast())
        .contains(accessor, "catalog.change", "node:c1", "\"remote_addr\":\"127.0.0.1:", "success");
    assertThat(events("server", "node:c1"))
        .as("the agent has no token")
        .anyMatch(event -> event.contains("denied"));
  }

  private List<String> events(String name, String containing) throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve(name))) {
      return Files.readAllLines(files.findFirst().orElseThrow()).stream()
          .filter(line -> line.contains(containing))
          .toList();
    }
  }
}
