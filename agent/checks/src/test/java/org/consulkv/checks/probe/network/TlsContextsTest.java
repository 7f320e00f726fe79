package org.consulkv.checks.probe.network;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.X509TrustManager;
import org.consulkv.checks.CheckDefinitionBuilder;
import org.consulkv.checks.SingleProbe;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.probe.http.HttpProber;
import org.consulkv.checks.probe.http2.GrpcProber;
import org.consulkv.checks.probe.http2.H2PingProber;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.ports.SystemClock;
import org.consulkv.testkit.tier.IntegrationTier;
import org.consulkv.testkit.tls.Identity;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@IntegrationTier
class TlsContextsTest {
  private static final String EXPIRED = "x509: certificate has expired";

  private volatile boolean expired;

  @ParameterizedTest
  @CsvSource({
    "https, TLSv1.3",
    "https, TLSv1.2",
    "tcp, TLSv1.2",
    "grpc, TLSv1.3",
    "h2ping, TLSv1.3"
  })
  void everyProbeVerifiesTheCertificateAgain(String type, String protocol) throws Exception {
    var shared = new CheckTls(null, new ExpiringTrust(), List.of(protocol), List.of());
    var sockets =
        Identity.selfSigned("web", Identity.names("127.0.0.1")).context().getServerSocketFactory();
    try (var network = new ProbeNetwork(() -> shared, Map.of(), false);
        var listener =
            (SSLServerSocket) sockets.createServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual().start(() -> serve(listener));
      Prober prober = prober(type, network, "127.0.0.1:" + listener.getLocalPort());
      assertThat(SingleProbe.result(prober).output()).doesNotContain("x509");

      expired = true;

      CheckResult result = SingleProbe.result(prober);
      assertThat(result.status()).isEqualTo(CheckStatus.CRITICAL);
      assertThat(result.output()).contains(EXPIRED);
    }
  }

  private static Prober prober(String type, ProbeNetwork network, String target) {
    var check = new CheckDefinitionBuilder();
    return switch (type) {
      case "https" ->
          new HttpProber(
              network, check.http("https://" + target).build().probe(), new SystemClock(), 4096);
      case "tcp" -> new TcpProber(network, check.tcp(target).tcpUseTls(true).build().probe());
      case "grpc" -> new GrpcProber(network, check.grpc(target).grpcUseTls(true).build().probe());
      default -> new H2PingProber(network, check.h2ping(target).h2pingUseTls(true).build().probe());
    };
  }

  /// Answers in HTTP/1.1, which ends the probes of HTTP/2 after they have received a ticket.
  private static void serve(ServerSocket listener) {
    while (!listener.isClosed()) {
      try (var socket = listener.accept()) {
        int _ = socket.getInputStream().read(new byte[4096]);
        socket.getOutputStream().write("HTTP/1.1 204 No Content\r\n\r\n".getBytes(US_ASCII));
      } catch (IOException e) {
        // The probe does not trust the certificate, or has closed the connection.
      }
    }
  }

  private final class ExpiringTrust implements X509TrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      if (expired) {
        throw new CertificateException(EXPIRED);
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("a probe accepts no connections");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
