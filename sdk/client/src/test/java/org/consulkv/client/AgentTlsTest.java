package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.consulkv.testkit.tls.Identity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentTlsTest {
  @Test
  @IntegrationTier
  void resumesNoSessionWithAnAgentWhoseCertificateHasExpired(@TempDir Path folder)
      throws Exception {
    Identity authority = Identity.selfSigned("ca", Identity.CA);
    Path trusted = Files.writeString(folder.resolve("ca.pem"), authority.certificatePem());
    HttpsServer agent =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    URI address = URI.create("https://127.0.0.1:" + agent.getAddress().getPort());
    try (ConsulClient client =
        ConsulClient.builder(address)
            .caCertificates(trusted)
            .timeout(Duration.ofSeconds(5))
            .build()) {
      Identity expiring =
          authority.issueFor(Duration.ofSeconds(8), "agent", Identity.names("127.0.0.1"));
      agent.setHttpsConfigurator(new HttpsConfigurator(expiring.context()));
      agent.createContext(
          "/",
          exchange -> {
            exchange.getResponseHeaders().set("Connection", "close");
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
          });
      agent.start();
      assertThat(isAnswered(client)).isTrue();

      expiring.awaitExpiry();

      Await.until(() -> !isAnswered(client));
    } finally {
      agent.stop(0);
    }
  }

  private static boolean isAnswered(ConsulClient client) {
    try {
      return client.request("GET", "/v1/status/leader", "").isEmpty();
    } catch (ConsulException refused) {
      assertThat(refused).hasStackTraceContaining("CertificateExpiredException");
      return false;
    }
  }
}
