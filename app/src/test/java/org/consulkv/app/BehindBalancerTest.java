package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.RandomBalancer;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Commands through a load balancer on the loopback address.
@ProcessTier
class BehindBalancerTest {
  @Test
  void aCommandActsOnlyOnTheAgentThatItNames(@TempDir Path folder) throws IOException {
    try (var cluster = new TestCluster(folder)) {
      TestAgent server = cluster.start("s1", "server = true bootstrap_expect = 1");
      TestAgent client = cluster.start("c1", "");
      Await.until(() -> client.consul("members").contains("s1"));
      client.awaitRegistered();
      try (var balancer = balancer(server, client)) {
        for (String command :
            List.of(
                "reload",
                "maint",
                "maint -enable",
                "services register -name=web",
                "services deregister -id=web",
                "services run -name=web -drain=0s -- true",
                "acl set-agent-token agent secret",
                "join 127.0.0.1:" + server.agent.config().ports().serfLan(),
                "restart",
                "leave")) {
          assertThat(through(balancer, server, command))
              .as(command)
              .startsWith("1 ")
              .contains("-node=NAME");
        }
        assertThat(through(balancer, server, "members"))
            .contains("s1", "c1")
            .doesNotContain("left");
        assertThat(through(balancer, server, "info")).doesNotStartWith("1 ");
        assertThat(through(balancer, server, "services register -agentless -name=db -port=1"))
            .startsWith("Registered");
        assertThat(through(balancer, server, "maint -agentless")).isEmpty();
        assertThat(through(balancer, server, "leave -node=misspelt")).startsWith("1 ");
        assertThat(through(balancer, server, "leave -node=")).startsWith("1 ");
        for (int i = 0; i < 10; i++) {
          assertThat(through(balancer, server, "services register -node=C1 -name=web" + i))
              .startsWith("Registered");
        }
        assertThat(server.get("/v1/agent/services")).doesNotContain("web");
        assertThat(client.consul("maint", "-enable")).startsWith("Node maintenance");
        assertThat(server.consul("maint")).isEmpty();
      }
    }
  }

  @Test
  void maintListsAgentlessInstancesAndNoRandomServer() throws IOException {
    try (var agent = new TestAgent("agentless { enabled = true }");
        var balancer = balancer(agent)) {
      agent.awaitRegistered();
      agent.consul("services", "register", "-name=db", "-port=1");
      agent.consul("maint", "-enable", "-service=db", "-reason=migration");
      agent.consul("maint", "-enable", "-reason=kernel");
      assertThat(through(balancer, agent, "maint"))
          .doesNotStartWith("1 ")
          .contains("migration")
          .doesNotContain("kernel");
    }
  }

  @Test
  void aRestartEndsWhenOnlyOtherAgentsAnswer() throws IOException {
    var others = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    others.createContext(
        "/",
        exchange -> {
          boolean isRestart = exchange.getRequestURI().getPath().equals("/v1/agent/restart");
          if (!isRestart) {
            exchange.getResponseHeaders().add("X-Consul-Error-Kind", "misdirected");
          }
          exchange.sendResponseHeaders(isRestart ? 200 : 421, -1);
          exchange.close();
        });
    others.start();
    try (var shell = new TestAgent("");
        var balancer = new RandomBalancer(List.of(others.getAddress()))) {
      assertThat(through(balancer, shell, "restart -node=s1")).startsWith("The agent has stopped");
    } finally {
      others.stop(0);
    }
  }

  @Test
  void aForwardedPortOfTheOnlyAgentNeedsNoName() throws IOException {
    try (var agent = new TestAgent("");
        var forwarded = balancer(agent)) {
      assertThat(through(forwarded, agent, "maint -enable")).startsWith("Node maintenance");
    }
  }

  @Test
  void anInstanceGetsTheAddressOfItsCallerAndNotThatOfTheBalancer() throws IOException {
    try (var agent = new TestAgent("agentless { enabled = true }");
        var balancer = balancer(agent);
        var socket = new Socket(InetAddress.getLoopbackAddress(), balancer.port())) {
      agent.awaitRegistered();
      String body = "{\"Name\":\"web\",\"Port\":80,\"Check\":{\"TTL\":\"1m\"}}";
      String request =
          "PUT /v1/agent/service/register HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
              + "X-Consul-Connection: 192.0.2.7:4000 192.0.2.1:8501\r\n"
              + ("Content-Length: " + body.length() + "\r\n\r\n" + body);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      assertThat(new String(socket.getInputStream().readNBytes(12), UTF_8)).endsWith("200");
      assertThat(agent.get("/v1/agent/service/web")).contains("192.0.2.7");
    }
  }

  private static RandomBalancer balancer(TestAgent... agents) throws IOException {
    List<InetSocketAddress> backends = new ArrayList<>();
    for (TestAgent agent : agents) {
      backends.add(new InetSocketAddress(InetAddress.getLoopbackAddress(), agent.port));
    }
    return new RandomBalancer(backends);
  }

  private static String through(RandomBalancer balancer, TestAgent shell, String command) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    int name = command.matches("(services|acl) .*") ? 2 : 1;
    words.add(name, "-http-addr=127.0.0.1:" + balancer.port());
    return shell.consul(words.toArray(String[]::new));
  }
}
