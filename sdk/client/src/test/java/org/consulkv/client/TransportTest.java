package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TransportTest {
  @Test
  void usesHttp1WithAClientThatPrefersHttp2() {
    URI address = URI.create("https://localhost");
    try (var transport =
        new Agents(
            List.of(address),
            new Credentials("", null, "", error -> {}),
            Map.of(),
            Duration.ofSeconds(1),
            new HttpClients(HttpClient.newHttpClient()),
            new HostNames(),
            warning -> {})) {
      assertThat(transport.request(address.toString(), "/v1/kv/a").build().version())
          .contains(HttpClient.Version.HTTP_1_1);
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
