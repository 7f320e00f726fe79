package org.consulkv.checks.probe.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consulkv.checks.CheckDefinitionBuilder;
import org.consulkv.checks.SingleProbe;
import org.consulkv.checks.TestCertificate;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpProberResponseTest {
  @TempDir private Path folder = Path.of("");
  private final SingleProbe probes = new SingleProbe();
  private HttpServer server = create();
  private String base = "";

  private static HttpServer create() {
    try {
      return HttpServer.create(loopback(), 0);
    } catch (IOException e) {
      throw new IllegalStateException("no server", e);
    }
  }

  private static InetSocketAddress loopback() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  }

  @BeforeEach
  void start() {
    serve(server);
    base = "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private static void serve(HttpServer server) {
    server.createContext(
        "/status/",
        exchange -> {
          int status = Integer.parseInt(exchange.getRequestURI().getPath().substring(8));
          answer(exchange, status, "it is " + status);
        });
    server.createContext("/echo", HttpProberResponseTest::echo);
    server.createContext("/big", exchange -> answer(exchange, 200, "x".repeat(9000) + "end"));
    server.createContext(
        "/from",
        exchange -> {
          exchange.getResponseHeaders().add("Location", "/status/204");
          answer(exchange, 302, "");
        });
    server.createContext(
        "/round",
        exchange -> {
          exchange.getResponseHeaders().add("Location", "/round");
          answer(exchange, 307, "");
        });
    server.start();
  }

  private static void echo(HttpExchange exchange) throws IOException {
    String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    var headers = exchange.getRequestHeaders();
    answer(
        exchange,
        200,
        String.join(
            "|",
            exchange.getRequestMethod(),
            exchange.getRequestURI().toString(),
            headers.getFirst("User-Agent"),
            headers.getFirst("Connection"),
            String.valueOf(headers.get("X-Many")),
            headers.getFirst("Host").replaceAll(":.*", ""),
            body));
  }

  private static void answer(HttpExchange exchange, int status, String body) throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    boolean none = bytes.length == 0 || status == 204 || status == 304;
    exchange.sendResponseHeaders(status, none ? -1 : bytes.length);
    if (!none) {
      exchange.getResponseBody().write(bytes);
    }
    exchange.close();
  }

  @AfterEach
  void stop() {
    server.stop(0);
    probes.close();
  }

  private CheckResult get(String url) {
    return probes.result(new CheckDefinitionBuilder().http(url).build());
  }

  @Test
  void passesFor2xx() {
    assertThat(get(base + "/status/200"))
        .isEqualTo(
            CheckResult.passing("HTTP GET " + base + "/status/200: 200 OK Output: it is 200"));
    assertThat(get(base + "/status/204").status()).isEqualTo(CheckStatus.PASSING);
  }

  @Test
  void warnsFor429() {
    assertThat(get(base + "/status/429").status()).isEqualTo(CheckStatus.WARNING);
  }

  @Test
  void isCriticalForEverythingElse() {
    assertThat(get(base + "/status/304").status()).isEqualTo(CheckStatus.CRITICAL);
    assertThat(get(base + "/status/404").status()).isEqualTo(CheckStatus.CRITICAL);
    assertThat(get(base + "/status/500").status()).isEqualTo(CheckStatus.CRITICAL);
  }

  @Test
  void sendsTheDefinedRequest() {
    CheckResult result =
        probes.result(
            new CheckDefinitionBuilder()
                .http(base + "/echo?a=b%20c")
                .method("PUT")
                .header(Map.of("X-Many", List.of("1", "2"), "host", List.of("example.org")))
                .body("the body")
                .build());
    assertThat(result.output())
        .endsWith(
            "200 OK Output: PUT|/echo?a=b%20c|Consul Health Check|close|[1, 2]|example.org|the"
                + " body");
  }

  @Test
  void followsRedirects() {
    assertThat(get(base + "/from").output()).endsWith("/from: 204 No Content Output: ");
  }

  @Test
  void doesNotFollowRedirectsIfDisabled() {
    CheckResult result =
        probes.result(
            new CheckDefinitionBuilder().http(base + "/from").disableRedirects(true).build());
    assertThat(result.output()).contains(": 302 ");
    assertThat(result.status()).isEqualTo(CheckStatus.CRITICAL);
  }

  @Test
  void stopsAfterTenRedirects() {
    assertThat(get(base + "/round"))
        .isEqualTo(CheckResult.critical("Get \"" + base + "/round\": stopped after 10 redirects"));
  }

  @Test
  void keepsTheEndOfALongResponse() {
    assertThat(get(base + "/big").output()).endsWith("xend").hasSizeLessThan(4200);
  }

  @Test
  void reportsARefusedConnection() {
    server.stop(0);
    int port = server.getAddress().getPort();
    assertThat(get(base + "/"))
        .isEqualTo(
            CheckResult.critical(
                "Get \"%s/\": dial tcp 127.0.0.1:%d: connect: connection refused"
                    .formatted(base, port)));
  }

  @Test
  void reportsAnUnknownHost() {
    assertThat(get("http://nosuch.invalid/").output())
        .isEqualTo("Get \"http://nosuch.invalid/\": dial tcp: lookup nosuch.invalid: no such host");
  }

  @Test
  void reportsAnInvalidUrl() {
    assertThat(get("ftp://127.0.0.1/").output())
        .isEqualTo("Get \"ftp://127.0.0.1/\": unsupported protocol scheme \"ftp\"");
    assertThat(get("127.0.0.1").status()).isEqualTo(CheckStatus.CRITICAL);
    assertThat(get("http://a b/").status()).isEqualTo(CheckStatus.CRITICAL);
  }

  @Test
  void closesTheConnectionWhenCancelled() throws IOException, InterruptedException {
    try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + silent.getLocalPort() + "/";
      Prober prober = probes.prober(new CheckDefinitionBuilder().http(url).build());
      CompletableFuture<CheckResult> result = new CompletableFuture<>();
      Prober.Running running = prober.start(result::complete);
      try (var connection = silent.accept()) {
        running.cancel();
        int read = 0;
        while (read >= 0) { // the request, perhaps, and then the end
          read = connection.getInputStream().read(new byte[1000]);
        }
      }
      assertThat(prober.timedOut(Duration.ofSeconds(1)).output())
          .isEqualTo(
              "Get \""
                  + url
                  + "\": context deadline exceeded (Client.Timeout exceeded while awaiting"
                  + " headers)");
    }
  }

  @Test
  @IntegrationTier
  void verifiesTheCertificateUnlessDisabled() throws IOException, GeneralSecurityException {
    HttpsServer tls = HttpsServer.create(loopback(), 0);
    tls.setHttpsConfigurator(new HttpsConfigurator(TestCertificate.context(folder)));
    serve(tls);
    try {
      String url = "https://localhost:" + tls.getAddress().getPort() + "/status/200";
      assertThat(get(url))
          .isEqualTo(
              CheckResult.critical(
                  "Get \"" + url + "\": x509: certificate signed by unknown authority"));
      CheckDefinition trusting = new CheckDefinitionBuilder().http(url).tlsSkipVerify(true).build();
      assertThat(probes.result(trusting).status()).isEqualTo(CheckStatus.PASSING);
    } finally {
      tls.stop(0);
    }
  }
}
