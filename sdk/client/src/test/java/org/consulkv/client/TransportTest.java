package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.consulkv.client.ConsulException.Kind;
import org.consulkv.client.ScriptedPeer.Reaction;
import org.consulkv.embedded.EmbeddedAgent;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class TransportTest {
  @Test
  void usesHttp1WithAClientThatPrefersHttp2() throws IOException {
    try (var peer = new ScriptedPeer();
        var own = HttpClient.newHttpClient();
        var client = ConsulClient.builder(peer.address()).httpClient(own).build()) {
      client.kv().put("a", "1");
      assertThat(peer.heads()).singleElement().asString().doesNotContain("h2c");
    }
  }

  @Test
  void callsShareAConnection() throws IOException {
    try (var peer = new ScriptedPeer();
        var client = ConsulClient.of(peer.address())) {
      client.kv().put("a", "1");
      client.request("GET", "/v1/a", "");
      client.kv().put("a", "x".repeat(200_000));
      client.kv().put("a", "2");
      assertThat(peer.connections()).isEqualTo(1);
    }
  }

  @Test
  void aCloseThatHasArrivedFailsNoWrite() throws IOException {
    try (var peer = new ScriptedPeer();
        var client = ConsulClient.of(peer.address())) {
      for (int i = 0; i < 20; i++) {
        client.kv().put("a", "1");
        peer.disconnect();
      }
      assertThat(peer.heads()).hasSize(20);
    }
  }

  @Test
  void onlyAReadIsSentAgainIfAKeptConnectionClosesUnderIt() throws IOException {
    try (var peer = new ScriptedPeer();
        var client = ConsulClient.of(peer.address())) {
      client.kv().put("a", "1");
      peer.next(Reaction.CLOSE);
      assertThat(client.request("GET", "/v1/a", "")).isEqualTo("true");
      assertThat(peer.heads()).hasSize(3);

      peer.next(Reaction.CLOSE);
      assertThatThrownBy(() -> client.kv().put("a", "2"))
          .isInstanceOfSatisfying(
              ConsulException.class,
              e -> {
                assertThat(e.kind()).isEqualTo(Kind.CONNECTION_LOST);
                assertThat(e.mayHaveApplied()).isTrue();
              });
      assertThat(peer.heads()).hasSize(4);
    }
  }

  @Test
  void aStatusThatIsNoNumberConfirmsNoWrite() throws IOException {
    try (var peer = new ScriptedPeer();
        var client = ConsulClient.of(peer.address())) {
      peer.next(Reaction.INVALID_STATUS);
      assertThatThrownBy(() -> client.kv().put("a", "1"))
          .hasMessageContaining("malformed HTTP response");
    }
  }

  @Test
  void aWriteAvoidsAConnectionThatThePeerIsAboutToClose() throws IOException {
    try (var peer = new ScriptedPeer();
        var client = ConsulClient.of(peer.address())) {
      peer.next(Reaction.ANNOUNCE_NO_IDLE_TIME);
      client.kv().put("a", "1");
      client.kv().put("a", "2");
      assertThat(peer.connections()).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HANG", "HANG_IN_BODY"})
  void theTimeoutCoversAKeptConnectionAndTheBody(Reaction reaction) throws IOException {
    try (var peer = new ScriptedPeer();
        var client = ConsulClient.builder(peer.address()).timeout(Duration.ofSeconds(2)).build()) {
      client.kv().put("a", "1");
      peer.next(reaction);
      assertThatThrownBy(() -> client.kv().put("a", "2"))
          .isInstanceOfSatisfying(
              ConsulException.class, e -> assertThat(e.kind()).isEqualTo(Kind.TIMEOUT));
      client.kv().put("a", "3");
      assertThat(peer.heads()).hasSize(3);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anInterruptOrClosingTheClientEndsACall(boolean isVirtual) throws Exception {
    try (var peer = new ScriptedPeer()) {
      var client = ConsulClient.builder(peer.address()).timeout(Duration.ofHours(1)).build();
      BlockingQueue<String> outcomes = new LinkedBlockingQueue<>();
      Runnable call =
          () -> {
            try {
              client.kv().put("a", "1");
            } catch (ConsulException e) {
              outcomes.add(e.kind() + " " + Thread.currentThread().isInterrupted());
            } catch (IllegalStateException e) {
              outcomes.add(String.valueOf(e.getMessage()));
            }
          };
      Thread.Builder threads = isVirtual ? Thread.ofVirtual() : Thread.ofPlatform();
      peer.next(Reaction.HANG);
      Thread interrupted = threads.start(call);
      Await.until(() -> peer.heads().size() == 1);
      interrupted.interrupt();
      assertThat(outcomes.take()).isEqualTo("INTERRUPTED true");

      peer.next(Reaction.HANG);
      threads.start(call);
      Await.until(() -> peer.heads().size() == 2);
      client.close();
      assertThat(outcomes.take()).isEqualTo("the client is closed");
    }
  }

  @Test
  void logsInToAProxy() throws IOException {
    try (var proxy = new ScriptedPeer();
        var client =
            ConsulClient.builderFromEnvironment(
                    Map.of(
                        "CONSUL_HTTP_ADDR",
                        "an_agent.invalid:1",
                        "HTTP_PROXY",
                        "a:b@" + proxy.address().getAuthority()))
                .build()) {
      client.kv().put("a", "1");
      assertThat(proxy.heads().getFirst())
          .startsWith("PUT http://an_agent.invalid:1/v1/kv/a ")
          .contains("Proxy-Authorization: Basic YTpi");
    }
  }

  @Test
  void refusesAMethodOrPathThatWouldAddToTheRequest() throws IOException {
    try (var peer = new ScriptedPeer();
        var client = ConsulClient.of(peer.address())) {
      Map.of("GET /v1/b HTTP/1.1\r\n", "/v1/a", "GET", "/v1/a HTTP/1.1\r\nA: b", "", "/v1/a")
          .forEach((method, path) ->
              assertThatThrownBy(() -> client.request(method, path, ""))
                  .isInstanceOf(IllegalArgumentException.class));
      assertThat(peer.heads()).isEmpty();
    }
  }

  @Test
  @ProcessTier
  void callsAndWatchesThroughAUnixSocket(@TempDir Path directory) throws Exception {
    String address = "unix://" + directory.resolve("api.sock");
    String config = "addresses { http = \"127.0.0.1 %s\" }".formatted(address);
    try (var _ = EmbeddedAgent.builder().config(config).start();
        var client =
            ConsulClient.builderFromEnvironment(Map.of("CONSUL_HTTP_ADDR", address)).build()) {
      BlockingQueue<String> seen = new LinkedBlockingQueue<>();
      client.kv().watch("a", entry -> entry.map(KvEntry::text).ifPresent(seen::add));
      client.kv().stream("a", changes -> changes.written().forEach(it -> seen.add(it.text())));
      client.kv().put("a", "1");
      assertThat(List.of(seen.take(), seen.take())).containsOnly("1");
      assertThat(client.locks().acquire("lock").isHeld()).isTrue();
    }
  }

  @Test
  void doesNotTakeALoginPageForTheSuccessOfAWrite() throws IOException {
    var proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    proxy.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().add("Content-Type", "text/html");
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    proxy.start();
    try (var client =
        ConsulClient.of(URI.create("http://127.0.0.1:" + proxy.getAddress().getPort()))) {
      assertThatThrownBy(() -> client.request("PUT", "/v1/agent/reload", ""))
          .hasMessageContaining("login page");
    } finally {
      proxy.stop(0);
    }
  }
}
