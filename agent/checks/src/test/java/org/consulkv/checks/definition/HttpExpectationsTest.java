package org.consulkv.checks.definition;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.consulkv.checks.CheckDefinitionBuilder;
import org.consulkv.checks.SingleProbe;
import org.consulkv.checks.TestCertificate;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpExpectationsTest {
  private final Set<Long> sessionCreationTimes = ConcurrentHashMap.newKeySet();
  private volatile Instant expiry = Instant.MIN;

  private static CheckDefinitionBuilder https() {
    return new CheckDefinitionBuilder().http("https://x").interval(ofSeconds(1));
  }

  private static void assertRefused(CheckDefinitionBuilder check, String reason) {
    assertThat(check.build().fault().orElse("")).contains(reason);
  }

  @Test
  void acceptsAllFieldsTogether() {
    CheckDefinitionBuilder check =
        https()
            .expectStatus(List.of(200, 599))
            .expectBody("(?i)\"id\":\\s*\"[0-9a-f]{64}\"")
            .rejectBody("down|degraded")
            .certificateWarningDays(14)
            .gracePeriod(ofSeconds(1));
    assertThat(check.build().fault()).isEmpty();
  }

  @Test
  void refusesFieldsThatWouldHaveNoEffect() {
    assertRefused(https().grpc("x:1").expectStatus(List.of(200)), "only be set for HTTP");
    assertRefused(https().http("").tcp("x:1").rejectBody("a"), "only be set for HTTP");
    assertRefused(https().http("").tcp("x:1").certificateWarningDays(1), "only be set for HTTP");
    assertRefused(https().method("HEAD").expectBody("a"), "HEAD");
    assertRefused(https().http("http://x").certificateWarningDays(1), "https://");
    assertRefused(new CheckDefinitionBuilder().aliasNode("a").gracePeriod(ofSeconds(1)), "Alias");
  }

  @Test
  void refusesInvalidAndExpensiveValues() {
    assertRefused(https().expectStatus(List.of(200, 99)), "ExpectStatus");
    assertRefused(https().expectStatus(List.of(600)), "ExpectStatus");
    assertRefused(https().certificateWarningDays(-1), "CertificateWarningDays");
    assertRefused(https().gracePeriod(ofSeconds(-1)), "GracePeriod");
    assertRefused(https().expectBody("("), "ExpectBody is not a valid pattern");
    assertRefused(https().rejectBody("((a{999}){999}){999}"), "RejectBody is not a valid pattern");
    assertRefused(https().rejectBody("a{999}"), "RejectBody is too large");
  }

  @Test
  @IntegrationTier
  void warnsBeforeTheCurrentCertificateExpires(@TempDir Path folder)
      throws IOException, GeneralSecurityException {
    try (SingleProbe probes = new SingleProbe();
        var server =
            (SSLServerSocket)
                TestCertificate.context(folder)
                    .getServerSocketFactory()
                    .createServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      // In this version, a resumed session has the creation time of the first connection.
      server.setEnabledProtocols(new String[] {"TLSv1.2"});
      Thread.ofPlatform().daemon().start(() -> serve(server, 5));
      CheckDefinitionBuilder check =
          https().http("https://127.0.0.1:" + server.getLocalPort()).tlsSkipVerify(true);
      CheckDefinition plain = check.build();
      CheckDefinition warning = check.certificateWarningDays(1).build();
      assertThat(probes.result(plain).status()).isEqualTo(CheckStatus.PASSING);

      probes.setNow(expiry.minus(ofDays(1)).minusSeconds(1));
      assertThat(probes.result(warning).status()).isEqualTo(CheckStatus.PASSING);
      probes.setNow(expiry.minus(ofDays(1)));
      CheckResult result = probes.result(warning);
      assertThat(result.status()).isEqualTo(CheckStatus.WARNING);
      assertThat(result.output()).contains("200 OK (certificate expires at " + expiry + ")");
      probes.setNow(expiry.plusSeconds(1));
      assertThat(probes.result(warning).output()).contains("certificate expired at");
      assertThat(probes.result(plain).status()).isEqualTo(CheckStatus.PASSING);
      assertThat(sessionCreationTimes)
          .as("no check with a warning resumes a session")
          .hasSizeGreaterThanOrEqualTo(4);
    }
  }

  private void serve(ServerSocket server, int connections) {
    for (int i = 0; i < connections; i++) {
      try (Socket socket = server.accept()) {
        var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        in.lines().takeWhile(line -> !line.isEmpty()).forEach(_ -> {});
        SSLSession session = ((SSLSocket) socket).getSession();
        sessionCreationTimes.add(session.getCreationTime());
        expiry = ((X509Certificate) session.getLocalCertificates()[0]).getNotAfter().toInstant();
        socket
            .getOutputStream()
            .write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(UTF_8));
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    }
  }
}
