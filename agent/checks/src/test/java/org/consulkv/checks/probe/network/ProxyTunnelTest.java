package org.consulkv.checks.probe.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.consulkv.base.pem.PemStores;
import org.consulkv.checks.CheckDefinitionBuilder;
import org.consulkv.checks.SingleProbe;
import org.consulkv.checks.probe.http.HttpProber;
import org.consulkv.checks.probe.http2.GrpcProber;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.ports.SystemClock;
import org.consulkv.testkit.tls.FakeProxy;
import org.consulkv.testkit.tls.Identity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyTunnelTest {
  private static final Identity WEB = Identity.selfSigned("web", Identity.names("web.invalid"));

  private static final Identity PROXY = Identity.selfSigned("proxy", Identity.names("127.0.0.1"));

  private final Path bundle;
  private final FakeProxy proxy;
  private final ProbeNetwork network;

  ProxyTunnelTest(@TempDir Path folder) throws IOException, GeneralSecurityException {
    proxy = new FakeProxy();
    bundle =
        Files.writeString(folder.resolve("bundle"), WEB.certificatePem() + PROXY.certificatePem());
    network = network("http://", proxy);
  }

  private ProbeNetwork network(String scheme, FakeProxy via) {
    return new ProbeNetwork(
        () -> CheckTls.SYSTEM,
        Map.of(
            "HTTP_PROXY",
            scheme + "a:b@" + via.address(),
            "HTTPS_PROXY",
            scheme + via.address(),
            "SSL_CERT_FILE",
            bundle.toString(),
            "SSL_CERT_DIR",
            "/missing"),
        false);
  }

  @AfterEach
  void stop() throws IOException {
    network.close();
    proxy.close();
  }

  private CheckResult get(String url) {
    return get(network, url);
  }

  private static CheckResult get(ProbeNetwork network, String url) {
    var check = new CheckDefinitionBuilder().http(url).interval(Duration.ofSeconds(10)).build();
    return SingleProbe.result(new HttpProber(network, check.probe(), new SystemClock(), 4096));
  }

  @Test
  void letsTheProxyForwardAPlainRequest() {
    assertThat(get("http://web.invalid/health?a").status()).isEqualTo(CheckStatus.PASSING);
    assertThat(proxy.heads().getFirst())
        .startsWith("GET http://web.invalid/health?a HTTP/1.1")
        .contains("Proxy-Authorization: Basic YTpi");
  }

  @Test
  void sendsNothingToAProxyWithAnotherName() throws Exception {
    try (var impostor = FakeProxy.withTls(WEB);
        var through = network("https://", impostor)) {
      assertThat(get(through, "http://web.invalid").output()).contains("x509");
      assertThat(get(through, "https://web.invalid").output()).contains("x509");
      assertThat(impostor.heads()).isEmpty();
    }
  }

  @Test
  void letsAProxyWithTlsForwardAPlainRequest() throws Exception {
    try (var secure = FakeProxy.withTls(PROXY);
        var through = network("https://", secure)) {
      assertThat(get(through, "http://web.invalid").status()).isEqualTo(CheckStatus.PASSING);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "https://", "socks5://"})
  void verifiesTheServerAtTheEndOfATunnelWithSslCertFile(String scheme, @TempDir Path folder)
      throws Exception {
    Path file = Files.writeString(folder.resolve("web.pem"), WEB.keyPem() + WEB.certificatePem());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(PemStores.keys(file, file).getKeyManagers(), null, null);
    var server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(context));
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    server.start();
    try (var via = scheme.equals("https://") ? FakeProxy.withTls(PROXY) : new FakeProxy();
        var through = network(scheme, via)) {
      int port = server.getAddress().getPort();
      assertThat(get(through, "https://web.invalid.:" + port).output()).contains("200 OK");
      assertThat(get(through, "https://db.invalid:" + port).output())
          .endsWith("x509: certificate is valid for web.invalid, not db.invalid");
    } finally {
      server.stop(0);
    }
  }

  @Test
  void reportsTheRefusalOfTheProxy() {
    assertThat(get("https://web.invalid:1").output()).contains("403 Forbidden");
    var grpc =
        new GrpcProber(network, new CheckDefinitionBuilder().grpc("web.invalid:1").build().probe());
    assertThat(SingleProbe.result(grpc).output()).contains("403 Forbidden");
  }
}
