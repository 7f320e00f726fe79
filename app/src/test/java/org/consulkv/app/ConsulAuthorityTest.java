package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.tls.CertificateVerifier;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.interop.rpc.wire.JsonBody;
import org.consulkv.net.HostNames;
import org.consulkv.pki.Issuer;
import org.consulkv.protocol.http.Response;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Moves the certificate authority between a real server of HashiCorp Consul and ours.
@Timeout(180)
@ProcessTier
class ConsulAuthorityTest {
  private static final String SERVER =
      "server = true bootstrap = true connect { enabled = true } performance { raft_multiplier = 1"
          + " }\n";
  private static final String ROOTS = "/v1/connect/ca/roots";
  private static final String LEAF = "/v1/agent/connect/ca/leaf/";

  @TempDir private Path folder = Path.of("");

  private static JsonNode json(Supplier<String> request) {
    var answer = new AtomicReference<>("");
    Await.until(() -> answer.updateAndGet(_ -> request.get()).startsWith("200 {"));
    return new JsonBody(Bytes.utf8(answer.get().substring(4))).tree();
  }

  private static JsonNode roots(ConsulAgent server) {
    Await.until(() -> server.get(ROOTS).contains("RootCert"));
    return json(() -> server.get(ROOTS));
  }

  private static void verify(JsonNode leaf, JsonNode roots) throws GeneralSecurityException {
    var pem = new ByteArrayInputStream(leaf.path("CertPEM").asString().getBytes(UTF_8));
    X509Certificate[] chain =
        CertificateFactory.getInstance("X.509").generateCertificates(pem).stream()
            .map(X509Certificate.class::cast)
            .toArray(X509Certificate[]::new);
    for (JsonNode root : roots.path("Roots")) {
      new CertificateVerifier(List.of(Issuer.parse(root.path("RootCert").asString())))
          .checkClientTrusted(chain, "");
    }
    assertThat(leaf.path("ServiceURI").asString())
        .startsWith("spiffe://" + roots.path("TrustDomain").asString() + "/");
  }

  private static void copy(String from, String query, String to) throws IOException {
    try (Response saved = new Client(ClientConfig.of(from)).get("/v1/snapshot" + query).sendOk()) {
      new Client(ClientConfig.of(to))
          .put("/v1/snapshot")
          .body(saved.body().readAllBytes())
          .sendOk()
          .close();
    }
  }

  private static void rotate(TestAgent server, String type, int bits) {
    String body =
        """
        {"Provider": "consul", "Config": {"PrivateKeyType": "%s", "PrivateKeyBits": %d}}
        """
            .formatted(type, bits);
    assertThat(server.put("/v1/connect/ca/configuration", body)).startsWith("200");
  }

  private String serverTls() {
    return """
    verify_incoming = true verify_outgoing = true verify_server_hostname = true
    ca_file = "%1$s/ca.pem" cert_file = "%1$s/server.pem" key_file = "%1$s/server-key.pem"
    auto_encrypt { allow_tls = true }
    """
        .formatted(folder);
  }

  /// A client asks for its first certificate at its own `ports.server` of the address that it
  /// joins.
  private ConsulAgent client(String name, String join, String serverPort, int httpsPort)
      throws IOException {
    return new ConsulAgent(
        folder,
        name,
        "127.0.0.1",
        "",
        """
        ca_file = "ca.pem" auto_encrypt { tls = true, dns_san = ["agent.example"] }
        retry_join = ["%s"]
        """
            .formatted(join),
        "server = %s, https = %d".formatted(serverPort, httpsPort));
  }

  /// Whether an agent presents a certificate that this root has signed.
  private static boolean presents(int httpsPort, String root, String name) {
    try {
      X509Certificate issuer = Issuer.parse(root);
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(null, new TrustManager[] {new CertificateVerifier(List.of(issuer))}, null);
      try (var socket = (SSLSocket) tls.getSocketFactory().createSocket("127.0.0.1", httpsPort)) {
        socket.setSoTimeout(10_000);
        socket.startHandshake();
        var leaf = (X509Certificate) socket.getSession().getPeerCertificates()[0];
        return Issuer.hasIssued(issuer, leaf) && HostNames.matches(leaf, name);
      }
    } catch (SSLHandshakeException _) {
      return false; // It still has a certificate of the former root.
    } catch (IOException | GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  @SuppressWarnings("try") // The old server stops while its client keeps running.
  void clientsOfConsulKeepTheirCertificatesAndRenewThemHere() throws Exception {
    new TestCertificateAuthority(folder).certify("server", "server.dc1.consul");
    int https = FreePort.next();
    try (var consul = new ConsulAgent(folder, "old", "127.0.0.1", "", SERVER + serverTls());
        var ours =
            new TestAgent(serverTls() + "consul_clients { enabled = true, standby = false }")) {
      JsonNode first = roots(consul);
      String port = consul.get("/v1/status/leader").replaceAll(".*:|\"", "");
      String pool = "127.0.0.1:" + ours.lanPort;
      try (var running = client("running", consul.gossip, port, https)) {
        json(() -> running.get(LEAF + "web"));
        ours.awaitRegistered();
        copy(consul.api, "", "127.0.0.1:" + ours.port);
        consul.close();
        assertThat(running.put("/v1/agent/join/" + pool, "")).startsWith("200");
        assertThat(running.put("/v1/agent/force-leave/old", "")).startsWith("200");

        Await.until(() -> running.put("/v1/kv/moved", "1").equals("200 true"));
        assertThat(ours.get("/v1/kv/moved?raw")).isEqualTo("200 1");
        verify(json(() -> running.get(LEAF + "db")), first);

        rotate(ours, "ec", 384);
        JsonNode rotated = json(() -> ours.get(ROOTS));
        String root = rotated.path("Roots").path(0).path("RootCert").asString();
        int otherHttps = FreePort.next();
        try (var started = client("started", pool, "" + ours.serverPort, otherHttps)) {
          Await.until(() -> started.put("/v1/kv/started", "1").equals("200 true"));
          // Consul 1.7.3 asks for dns_san only when it renews.
          assertThat(presents(otherHttps, root, "localhost")).isTrue();
          verify(json(() -> started.get(LEAF + "web")), rotated);
        }
        // Agents spread their renewals over 30 s.
        Await.until(() -> presents(https, root, "agent.example"));
      }
    }
  }

  @Test
  void consulSignsWithARootThatWasRotatedHere() throws Exception {
    String encrypted = "connect { ca_encryption_keys = [\"" + "A".repeat(43) + "=\"] }";
    try (var consul = new ConsulAgent(folder, "old", "127.0.0.1", "", SERVER);
        var ours = new TestAgent(encrypted)) {
      JsonNode first = roots(consul);
      ours.awaitRegistered();
      copy(consul.api, "", "127.0.0.1:" + ours.port);
      JsonNode imported = json(() -> ours.get(ROOTS));
      for (String field : List.of("ID", "SigningKeyID", "RootCert", "SerialNumber")) {
        assertThat(imported.findValue(field)).isEqualTo(first.findValue(field));
      }
      verify(json(() -> ours.get(LEAF + "web")), first);

      rotate(ours, "rsa", 2048);
      JsonNode rotated = json(() -> ours.get(ROOTS));
      copy("127.0.0.1:" + ours.port, "?format=consul", consul.api);

      verify(json(() -> consul.get(LEAF + "db")), rotated);
      consul.restart(); // A new leader compares its provider with the stored root.
      verify(json(() -> consul.get(LEAF + "api")), rotated);
      assertThat(roots(consul).findValuesAsString("ID"))
          .containsExactlyInAnyOrderElementsOf(rotated.findValuesAsString("ID"))
          .hasSize(2);
      assertThat(roots(consul).path("ActiveRootID")).isEqualTo(rotated.path("ActiveRootID"));
    }
  }
}
