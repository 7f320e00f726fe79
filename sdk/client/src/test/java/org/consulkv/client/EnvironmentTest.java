package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.protocol.socket.AgentAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EnvironmentTest {
  /// Answers with the target, the token and the login of the request.
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  private final String address = "127.0.0.1:" + server.getAddress().getPort();
  private final List<RuntimeException> errors = new ArrayList<>();

  EnvironmentTest() throws IOException {
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            var headers = exchange.getRequestHeaders();
            String echo =
                exchange.getRequestURI()
                    + " "
                    + headers.get("X-Consul-Token")
                    + " "
                    + headers.get("Authorization");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(echo.getBytes(UTF_8));
          }
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void ignoresEmptyElementsAmongTheDirectoriesOfAuthorities() {
    assertThat(new Environment(Map.of("SSL_CERT_DIR", ":/a::/b:")).systemAuthorities())
        .containsExactly(Path.of("/a"), Path.of("/b"));
  }

  @Test
  void skipsTheByteOrderMarkOfATokenFileAndNamesAnotherEncoding(@TempDir Path directory)
      throws IOException {
    Path file = Files.writeString(directory.resolve("token"), "\uFEFFsecret\r\n");
    try (var client = builder("CONSUL_HTTP_TOKEN_FILE=" + file).build()) {
      assertThat(echo(client)).contains("[secret]");
    }

    Files.writeString(file, "\uFEFFsecret", StandardCharsets.UTF_16LE);
    assertThatThrownBy(() -> builder("CONSUL_HTTP_TOKEN_FILE=" + file).build().close())
        .hasMessageContaining(file + " is not valid UTF-8");
  }

  @Test
  void followsATokenFileThroughASwapOfLinks(@TempDir Path directory) throws IOException {
    Path file =
        Files.createSymbolicLink(
            directory.resolve("token"), Files.writeString(directory.resolve("1"), ""));
    try (var client =
        builder("CONSUL_HTTP_TOKEN_FILE=" + file, "CONSUL_HTTP_TOKEN=plain").build()) {
      assertThat(echo(client)).contains("[plain]");
      Path link =
          Files.createSymbolicLink(
              directory.resolve("link"), Files.writeString(directory.resolve("2"), "new\n"));
      Files.move(link, file, StandardCopyOption.ATOMIC_MOVE);
      assertThat(echo(client)).contains("[new]");
      Files.delete(file);
      assertThat(List.of(echo(client), echo(client))).allMatch(echo -> echo.contains("[new]"));
      assertThat(errors).singleElement().asString().contains("cannot read the token file");
    }
  }

  @Test
  void theBuilderOverridesTheEnvironment() {
    var builder = builder("CONSUL_HTTP_ADDR=unix:///run/consul", "CONSUL_HTTP_TOKEN_FILE=/missing");
    try (var client =
        builder.addresses(List.of(URI.create("http://" + address))).token("own").build()) {
      assertThat(echo(client)).contains("[own]");
    }
  }

  @Test
  void sendsTheLoginTheNamespaceAndThePartition() {
    assertThat(echo("CONSUL_HTTP_AUTH=a:b", "CONSUL_NAMESPACE=n", "CONSUL_PARTITION=p"))
        .isEqualTo("/v1/a?ns=n&partition=p null [Basic YTpi]");
    assertThat(echo("CONSUL_HTTP_ADDR=a:b@" + address + "/prefix", "CONSUL_HTTP_AUTH=c:d"))
        .isEqualTo("/prefix/v1/a null [Basic YTpi]");
  }

  @Test
  void usesTheProxyUnlessTheAgentIsExempt() {
    assertThat(
            echo(
                "CONSUL_HTTP_ADDR=agent.invalid:1",
                "http_proxy=" + address,
                "NO_PROXY=gent.invalid,agent.invalid:2"))
        .startsWith("http://agent.invalid:1/v1/a");
    Map.of(
            "a.b.example",
            ".example",
            "b.example",
            "x, b.example:1",
            "10.1.2.3",
            "10.0.0.0/8",
            "[fd00::1]",
            "fd00::/8",
            "c",
            "*",
            "[::1]",
            "")
        .forEach((host, exceptions) ->
            assertThat(
                    new Environment(Map.of("HTTP_PROXY", "proxy:1", "NO_PROXY", exceptions))
                        .proxy(AgentAddress.parse(host + ":1", false)))
                .as(host)
                .isNull());
  }

  @Test
  void refusesWhatItCannotHonour() {
    Map.of(
            "CONSUL_HTTP_ADDR=ftp://agent", "must have the form",
            "CONSUL_HTTP_ADDR=user:secret@a b", "CONSUL_HTTP_ADDR",
            "CONSUL_HTTP_TOKEN_FILE=/missing", "/missing",
            "CONSUL_CACERT=/missing", "/missing",
            "CONSUL_CLIENT_KEY=key.pem", "CONSUL_CLIENT_CERT",
            "CONSUL_HTTP_SSL_VERIFY=no", "CONSUL_HTTP_SSL_VERIFY",
            "HTTPS_PROXY=socks4://user:secret@proxy", "HTTPS_PROXY")
        .forEach((variable, message) ->
            assertThatThrownBy(() -> builder("CONSUL_HTTP_ADDR=https://agent", variable).build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("secret"));
    var own =
        builder("CONSUL_HTTP_SSL=1", "CONSUL_TLS_SERVER_NAME=a")
            .httpClient(HttpClient.newHttpClient());
    assertThatThrownBy(own::build).hasMessageContaining("your own httpClient");
  }

  @Test
  void sendsNoTokenOfAnHttpsAddressInPlainText(@TempDir Path tokens) throws IOException {
    List<URI> plain = List.of(URI.create("http://" + address));
    Path file = Files.writeString(tokens.resolve("token"), "secret");
    for (String secure :
        List.of("CONSUL_HTTP_ADDR=https://a", "CONSUL_HTTP_ADDR=HTTPS://a", "CONSUL_HTTP_SSL=1")) {
      for (String token : List.of("CONSUL_HTTP_TOKEN=secret", "CONSUL_HTTP_TOKEN_FILE=" + file)) {
        ConsulClient.Builder builder = builder(secure, token).addresses(plain);
        assertThatThrownBy(builder::build).hasMessageContaining("plain text");
        try (var client = builder.token("own").build()) {
          assertThat(echo(client)).contains("own").doesNotContain("secret");
        }
      }
      Path empty = Files.writeString(tokens.resolve("empty"), "");
      var fallback = builder(secure, "CONSUL_HTTP_TOKEN=secret").addresses(plain).tokenFile(empty);
      try (var client = fallback.build()) {
        assertThat(echo(client)).doesNotContain("secret");
      }
    }
  }

  private ConsulClient.Builder builder(String... assignments) {
    Map<String, String> variables = new HashMap<>(Map.of("CONSUL_HTTP_ADDR", address));
    for (String assignment : assignments) {
      String[] parts = assignment.split("=", 2);
      variables.put(parts[0], parts[1]);
    }
    return ConsulClient.builderFromEnvironment(variables).onError(errors::add);
  }

  private String echo(String... assignments) {
    try (var client = builder(assignments).build()) {
      return echo(client);
    }
  }

  private static String echo(ConsulClient client) {
    return client.request("GET", "/v1/a", "");
  }

  @Test
  void reachesALocalAgentAtTheUnspecifiedAddress() {
    for (String host : List.of("0.0.0.0", "http://0.0.0.0", "")) {
      try (var client = builder("CONSUL_HTTP_ADDR=" + address.replace("127.0.0.1", host)).build()) {
        assertThat(echo(client)).startsWith("/v1/");
      }
    }
  }
}
