package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@ProcessTier
class ChangingAddressesTest {
  @TempDir Path folder;

  @Test
  void aClientAgentJoinsTheServersThatReplacedItsOwn() throws IOException {
    Path list = folder.resolve("servers");
    String settings =
        """
        server = false node_name = "client" retry_join = ["exec=cat %s # s3cret"] retry_max = 20
        """
            .formatted(list);
    try (TestAgent old = new TestAgent("node_name = \"old\"");
        TestAgent replacement = new TestAgent("node_name = \"new\"");
        TestAgent client = new TestAgent(settings)) {
      Files.writeString(list, "127.0.0.1:" + old.lanPort);
      Await.until(() -> old.get("/v1/catalog/nodes").contains("\"client\""));
      Files.writeString(list, "127.0.0.1:" + replacement.lanPort);
      old.stop();

      Await.until(() -> client.put("/v1/kv/a", "b").equals("200 true"));
      assertThat(replacement.get("/v1/kv/a?raw")).isEqualTo("200 b");
      assertThat(client.get("/v1/agent/self")).doesNotContain("s3cret");
    }
  }

  /// With Java's cache, the second connection would take 30 s.
  @Test
  void aCheckResolvesItsHostForEachProbe() throws Exception {
    Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.2 db_1.test\n");
    try (var first = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.2"));
        var second =
            new ServerSocket(first.getLocalPort(), 50, InetAddress.ofLiteral("127.0.0.3"))) {
      String settings =
          """
          ports { http = -1 dns = -1 serf_lan = %d serf_wan = -1 server = %d }
          check { name = "db" tcp = "db_1.test:%d" interval = "1s" }
          """
              .formatted(FreePort.next(), FreePort.next(), first.getLocalPort());
      Process agent =
          new ProcessBuilder(
                  System.getProperty("java.home") + "/bin/java",
                  "-XX:TieredStopAtLevel=1",
                  "-Djdk.net.hosts.file=" + hosts,
                  "-cp",
                  System.getProperty("java.class.path"),
                  Main.class.getName(),
                  "agent",
                  "-dev",
                  "-hcl=" + settings)
              .redirectErrorStream(true)
              .redirectOutput(folder.resolve("log").toFile())
              .start();
      try {
        first.setSoTimeout(90_000);
        first.accept().close();
        Files.writeString(hosts, "127.0.0.3 db_1.test\n");
        second.setSoTimeout(20_000);
        second.accept().close();
      } finally {
        agent.destroyForcibly().waitFor();
      }
    }
  }
}
