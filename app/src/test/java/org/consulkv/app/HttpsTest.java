package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.cli.client.Token;
import org.consulkv.environment.AgentException;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.routing.tls.TlsFiles;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.consulkv.testkit.tls.Identity;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@ProcessTier
class HttpsTest {
  @TempDir Path folder;

  @BeforeEach
  void createCertificates() throws IOException, GeneralSecurityException {
    TestCertificateAuthority authority = new TestCertificateAuthority(folder);
    authority.certify("server", "server.dc1.consul");
    authority.certify("client", "client.dc1.consul");
  }

  @Test
  void servesACertificateOfItsAuthority() throws IOException {
    try (TestAgent one = new TestAgent(settings(""))) {
      assertThat(leader(one, "ca.pem", "")).contains("127.0.0.1");
      assertThatThrownBy(() -> leader(one, "", "")).isInstanceOf(ClientError.class);
    }
  }

  @Test
  void requiresClientCertificatesWithVerifyIncoming() throws IOException {
    try (TestAgent one =
        new TestAgent(
            settings("ca_file = \"%s\" verify_incoming = true".formatted(file("ca.pem"))))) {
      assertThat(leader(one, "ca.pem", "client")).contains("127.0.0.1");
      assertThatThrownBy(() -> leader(one, "ca.pem", "")).isInstanceOf(ClientError.class);
    }
  }

  @Test
  void limitsTheKeyExchangeToTheConfiguredGroups() throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, TlsFiles.trust(file("ca.pem"), "").getTrustManagers(), null);
    try (TestAgent one = new TestAgent(settings("tls_ecdh_curves = \"P-384\""))) {
      handshake(context, one, "secp384r1");
      assertThatThrownBy(() -> handshake(context, one, "x25519")).isInstanceOf(IOException.class);
    }
  }

  private static void handshake(SSLContext context, TestAgent agent, String group)
      throws IOException {
    try (var socket =
        (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", agent.securePort)) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setNamedGroups(new String[] {group});
      socket.setSSLParameters(parameters);
      socket.startHandshake();
    }
  }

  @Test
  void stopsVerifyingOnlyIfAnOperatorReloads() throws IOException {
    String strict =
        """
         ca_file = "%s" cert_file = "%s" key_file = "%s"
        verify_incoming = true verify_outgoing = true verify_server_hostname = true
        """
            .formatted(file("ca.pem"), file("server.pem"), file("server-key.pem"));
    try (TestAgent one = new TestAgent(settings("") + strict)) {
      one.agent.reloadAutomatically();
      one.change(settings(""));
      assertThatThrownBy(one.agent::reloadAutomatically)
          .hasMessageContainingAll(
              "https.verify_incoming", "rpc.verify_incoming", "outgoing", "server_hostname");
      assertThatThrownBy(() -> leader(one, "ca.pem", "")).isInstanceOf(ClientError.class);
      one.reload(settings("") + strict.replace("verify_incoming = true", ""));
      assertThat(leader(one, "ca.pem", "")).contains("127.0.0.1");
    }
  }

  @Test
  void servesLargeBodiesAndBlockingQueries() throws IOException {
    try (TestAgent one = new TestAgent(settings(""))) {
      Client client = client(one, "ca.pem", "");
      byte[] value = new byte[400_000];
      java.util.Arrays.fill(value, (byte) 'x');
      client.put("/v1/kv/large").body(value).sendOk().close();
      assertThat(client.get("/v1/kv/large").param("raw", "").sendOk().bytes()).isEqualTo(value);
      String index = client.get("/v1/kv/large").sendOk().header("X-Consul-Index");
      assertThat(
              client
                  .get("/v1/kv/large")
                  .param("index", index)
                  .param("wait", "50ms")
                  .sendOk()
                  .header("X-Consul-Index"))
          .isEqualTo(index);
    }
  }

  @Test
  void keepsItsCertificatesIfTheNewOnesAreInvalid() throws IOException {
    try (TestAgent one = new TestAgent(settings(""))) {
      String more = "service { name = \"web\" }";
      Path key = Files.writeString(folder.resolve("server-key.pem"), "nothing of use");
      assertThatThrownBy(() -> one.reload(settings("") + more))
          .isInstanceOf(AgentException.class)
          .hasMessageContaining(key.toString());
      assertThat(leader(one, "ca.pem", "")).contains("127.0.0.1");
      assertThat(one.get("/v1/agent/services")).isEqualTo("200 {}");
    }
  }

  @Test
  void doesNotServeHttpsWithoutCertificates() throws IOException {
    try (TestAgent one = new TestAgent("ports { https = HTTPS }")) {
      assertThat(one.get("/v1/status/leader")).startsWith("200");
      assertThatThrownBy(() -> leader(one, "", "")).isInstanceOf(ClientError.class);
    }
  }

  @Test
  void acceptsWhatGoAccepts() throws Exception {
    Identity root = Identity.selfSigned("root", Identity.CA);
    Identity upper = root.issue("upper", Identity.CA);
    Identity lower = upper.issue("lower", Identity.CA);
    String chain = upper.certificatePem() + lower.certificatePem();
    Identity server = lower.issue("server", Identity.names("server.dc1.consul"));
    KeyPair edwards = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    Identity user = lower.issue("user", edwards, Identity.NETSCAPE_SERVER, Identity.CLIENT_AUTH);
    String both = server.keyPem() + server.certificatePem() + chain;
    Files.writeString(folder.resolve("server.pem"), both);
    Files.writeString(folder.resolve("server-key.pem"), both);
    Files.writeString(folder.resolve("ca.pem"), root.certificatePem());
    Files.writeString(folder.resolve("user.pem"), user.certificatePem() + chain + user.keyPem());
    try (TestAgent one =
        new TestAgent(
            settings("ca_file = \"%s\" verify_incoming = true".formatted(file("ca.pem"))))) {
      String address = "127.0.0.1:" + one.securePort;
      var config =
          new ClientConfig(
              address,
              Token.NONE,
              "",
              true,
              true,
              file("ca.pem"),
              "",
              file("user.pem"),
              file("user.pem"),
              "server.dc1.consul",
              "",
              "",
              "",
              false,
              System.getenv());
      assertThat(new Client(config).get("/v1/status/leader").sendOk().text()).contains("127.0.0.1");
      Client plain = new Client(ClientConfig.of(address));
      assertThatThrownBy(() -> plain.put("/v1/kv/a").body(new byte[200_000]).sendOk())
          .hasMessageContaining("400 (Client sent an HTTP request to an HTTPS server.");
    }
  }

  @Test
  void servesANameWithAnUnderscoreAndExplainsPlainHttp() throws Exception {
    new TestCertificateAuthority(folder).certify("server", "server.eu_west.consul");
    try (TestAgent one = new TestAgent(settings(""))) {
      String address = "127.0.0.1:" + one.securePort;
      var config =
          new ClientConfig(
              address,
              Token.NONE,
              "",
              true,
              true,
              file("ca.pem"),
              "",
              "",
              "",
              "server.eu_west.consul",
              "",
              "",
              "",
              false,
              System.getenv());
      assertThat(new Client(config).get("/v1/status/leader").sendOk().text()).contains("127.0.0.1");
      assertThatThrownBy(() -> new Client(ClientConfig.of(address)).get("/v1/kv/a").sendOk())
          .hasMessageContaining("HTTP request to an HTTPS server");
    }
  }

  private String settings(String more) {
    return "ports { https = HTTPS } tls { https { cert_file = \"%s\" key_file = \"%s\" %s } }"
        .formatted(file("server.pem"), file("server-key.pem"), more);
  }

  private String leader(TestAgent one, String ca, String name) {
    return client(one, ca, name).get("/v1/status/leader").sendOk().text();
  }

  private Client client(TestAgent one, String ca, String name) {
    return new Client(
        new ClientConfig(
            "https://127.0.0.1:" + one.securePort,
            Token.NONE,
            "",
            true,
            true,
            ca.isEmpty() ? "" : file(ca),
            "",
            name.isEmpty() ? "" : file(name + ".pem"),
            name.isEmpty() ? "" : file(name + "-key.pem"),
            "",
            "",
            "",
            "",
            false,
            System.getenv()));
  }

  private String file(String name) {
    return folder.resolve(name).toString();
  }

  @Test
  void refusesAKeyOfAnotherCertificateAndUnknownCipherSuites() throws IOException {
    try (TestAgent one = new TestAgent(settings(""))) {
      assertThatThrownBy(() -> one.reload(settings("").replace("server-key", "client-key")))
          .hasMessageContaining("does not match public key");
      assertThatThrownBy(() -> one.reload(settings("tls_cipher_suites = \"TLS_NONE\"")))
          .hasMessageContaining("unsupported cipher");
      assertThat(leader(one, "ca.pem", "")).contains("127.0.0.1");
    }
  }

  @Test
  void runsWatchesAndChecksAgainstItsOwnListenerWithMutualTls() throws IOException {
    String settings =
        """
        ports { http = -1 https = HTTPS }
        ca_file = "%1$s/ca.pem" cert_file = "%1$s/server.pem" key_file = "%1$s/server-key.pem"
        verify_incoming_https = true
        check { name = "own" http = "https://127.0.0.1:HTTPS/v1/status/leader" interval = "1s" }
        watches = [{ type = "nodes" args = ["touch", "%1$s/watched"] }]
        """
            .formatted(folder);
    try (TestAgent one = new TestAgent(settings)) {
      Client client = client(one, "ca.pem", "client");
      Await.until(() -> Files.exists(folder.resolve("watched")));
      Await.until(() -> client.get("/v1/agent/checks").sendOk().text().contains("certif"));

      one.reload(settings + "enable_agent_tls_for_checks = true");

      Await.until(() -> client.get("/v1/agent/checks").sendOk().text().contains("200 OK"));
    }
  }
}
