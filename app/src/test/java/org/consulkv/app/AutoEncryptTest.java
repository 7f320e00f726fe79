package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.pem.PemStores;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.cli.client.Token;
import org.consulkv.pki.Issuer;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.protocol.http.Response;
import org.consulkv.routing.tls.AgentTls;
import org.consulkv.routing.tls.AutoEncryptCalls;
import org.consulkv.routing.tls.TlsFiles;
import org.consulkv.rpc.RpcConnections;
import org.consulkv.rpc.RpcLimits;
import org.consulkv.rpc.RpcServer;
import org.consulkv.rpc.RpcTls;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A server and a client agent with the settings of Consul's deployment guide.
@Timeout(120)
@SuppressWarnings("NullAway.Init") // by start
@ProcessTier
class AutoEncryptTest {
  private static final String NODE_TOKEN = "6e1c2a0f-7d9b-4c56-9b7e-2f1f6f0c8a11";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final RpcLimits LIMITS = RpcLimits.DEFAULT.withTimeout(TIMEOUT);

  @TempDir static Path folder;
  private static TestAgent server;
  private static TestAgent client;

  @BeforeAll
  static void start() throws Exception {
    var authority = new TestCertificateAuthority(folder);
    authority.certify("server", "server.dc1.consul");
    authority.certify("remote", "server.dc2.consul");
    authority.certify("client", "client.dc1.consul");
    new TestCertificateAuthority(Files.createDirectory(folder.resolve("forged")))
        .certify("server", "server.dc1.consul");
    server = new TestAgent(serverSettings(0));
    Await.until(() -> server.get("/v1/acl/tokens?token=root").startsWith("200"));
    assertThat(
            server.put(
                "/v1/acl/token?token=root",
                """
                {"SecretID": "%s", "NodeIdentities": [{"NodeName": "web", "Datacenter": "dc1"}]}
                """
                    .formatted(NODE_TOKEN)))
        .startsWith("200");
    client =
        new TestAgent(
            false,
            """
            node_name = "web" bind_addr = "127.0.0.1" data_dir = "%1$s/web"
            retry_join = ["127.0.0.1:%2$d"] retry_interval = "1s"
            performance { rpc_hold_timeout = "30s" }
            ports { https = HTTPS }
            telemetry { prometheus_retention_time = "1h" disable_hostname = true }
            acl { enabled = true default_policy = "deny" tokens { agent = "%3$s" } }
            ca_file = "%1$s/ca.pem" verify_incoming_rpc = true
            auto_encrypt { tls = true dns_san = ["web.test"] ip_san = ["192.0.2.7"] }
            """
                .formatted(folder, server.lanPort, NODE_TOKEN));
    Await.until(() -> client.put("/v1/kv/a?token=root", "b").equals("200 true"));
  }

  private static String serverSettings(int generation) {
    return """
    acl { enabled = true default_policy = "deny" tokens { initial_management = "root" } }
    ca_file = "%1$s/ca.pem" cert_file = "%1$s/server.pem" key_file = "%1$s/server-key.pem"
    verify_incoming = true verify_outgoing = true verify_server_hostname = true
    auto_encrypt { allow_tls = true ca_generation = %2$d }
    audit { enabled = true sink "s" { path = "%1$s/audit/" delivery_guarantee = "enforced" } }
    telemetry { prometheus_retention_time = "1h" disable_hostname = true }
    """
        .formatted(folder, generation);
  }

  @AfterAll
  static void stop() throws IOException {
    client.close();
    server.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "127.0.0.1", "web.test", "192.0.2.7"})
  void servesHttpsWithTheCertificate(String name) {
    var https =
        new Client(
            new ClientConfig(
                "https://127.0.0.1:" + client.securePort,
                Token.of("root"),
                "",
                true,
                true,
                root().toString(),
                "",
                "",
                "",
                name,
                "",
                "",
                "",
                false,
                System.getenv()));

    assertThat(https.get("/v1/kv/a").param("raw", "").sendOk().text()).isEqualTo("b");
  }

  @Test
  void theAuditLogHasTheCertificateOfTheForwardingAgent() throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve("audit"))) {
      assertThat(Files.readAllLines(files.findFirst().orElseThrow()))
          .anyMatch(line -> line.contains("auto-encrypt.sign") && line.contains("node:web"))
          .anyMatch(line -> line.contains("/v1/kv/a") && line.contains("\"subject\":\"CN=web\""));
    }
  }

  @Test
  void reportsTheSecondsUntilCertificatesExpire() throws Exception {
    X509Certificate certificate =
        (X509Certificate) PemStores.certificates(folder.resolve("server.pem")).getFirst();
    double left =
        (double)
            Duration.between(new SystemClock().now(), certificate.getNotAfter().toInstant())
                .toSeconds();

    assertThat(server.metric("agent_tls_cert_expiry")).isBetween(left - 120, left + 120);
    Await.until(() -> client.metric("agent_tls_cert_expiry") > 0);
  }

  @Test
  void permitsCallsBetweenServersOnlyToServersOfTheDatacenter() throws Exception {
    assertThat(call("cluster.report", Bytes.EMPTY, keys("server"))).startsWith("ok");
    for (KeyManager keys : List.of(keys("client"), keys("remote"), automatic())) {
      for (String method : List.of("cluster.report", "cluster.leave", "raft.append")) {
        assertThat(call(method, Bytes.EMPTY, keys))
            .endsWith("requires the certificate of a server");
      }
    }
  }

  @Test
  void permitsNothingElseWithoutATrustedCertificate() throws Exception {
    for (String method : List.of("api", "dns.lookup", "catalog.view", "cluster.report")) {
      assertThat(call(method, Bytes.EMPTY))
          .isEqualTo(RpcException.Detail.CERTIFICATE_REQUIRED.phrase());
      assertThat(call(method, Bytes.EMPTY, keys("forged/server")))
          .isEqualTo(RpcException.Detail.CERTIFICATE_REQUIRED.phrase());
    }
    Optional<RpcTls> tls = tls();
    try (var rpc = RpcConnections.start("test", () -> tls, LIMITS)) {
      assertThatThrownBy(() -> rpc.exchange(address(), "api.stream", InputStream.nullInputStream()))
          .hasMessage(RpcException.Detail.CERTIFICATE_REQUIRED.phrase());
    }
  }

  @Test
  void signsOnlyForATokenThatMayWriteTheNode() throws Exception {
    assertThat(sign("web", NODE_TOKEN, "a.test")).contains("BEGIN CERTIFICATE");
    assertThat(sign("other", NODE_TOKEN, "a.test")).startsWith("Permission denied");
    assertThat(sign("web", "", "a.test")).startsWith("Permission denied");
    assertThat(sign("web", "unknown", "a.test")).isEqualTo("ACL not found");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "server.dc1.consul",
        "SERVER.dc2.Consul",
        "*.dc1.consul",
        "n.server.dc1.consul",
        "server.dc1.consul."
      })
  void signsNoNameOfAServer(String name) throws Exception {
    assertThat(sign("web", "root", name)).startsWith("auto_encrypt.dns_san");
  }

  @Test
  void doesNotCallAClientAgentThatPosesAsAServer() throws Exception {
    Optional<RpcTls> posing = tls(automatic());
    AgentTls withoutHostnameCheck = new AgentTls(client.agent.config());
    try (var impostor =
            RpcServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                new RpcMethods(),
                () -> posing,
                LIMITS);
        var rpc = RpcConnections.start("test", withoutHostnameCheck::calls, LIMITS)) {
      assertThatThrownBy(() -> rpc.call(impostor.address(), "api", Bytes.EMPTY, TIMEOUT).join())
          .hasMessageContaining("TLS handshake failed");
    }
  }

  @Test
  void renewsTheCertificateWithoutAFailedRequestWhenTheAuthorityIsReplaced() throws Exception {
    String before = Files.readString(root());
    server.reload(serverSettings(1));

    // Snapshots use a new connection.
    try (Response saved = client.client().get("/v1/snapshot").param("token", "root").sendOk()) {
      assertThat(saved.bytes()).isNotEmpty();
    }
    assertThat(root()).content().isNotEqualTo(before);
  }

  /// A client agent checks each new connection, and renews its certificate after this error.
  @Test
  void namesTheRefusedCertificateToCallsThatWaitForTheCheckOfTheServer() throws Exception {
    Optional<RpcTls> tls = tls();
    try (var rpc = RpcConnections.start("test", () -> tls, LIMITS)) {
      rpc.checkPeers(new RpcClient.PeerCheck("keyring", TIMEOUT, _ -> Optional.empty()));

      assertThat(rpc.call(address(), "api", Bytes.EMPTY, TIMEOUT))
          .failsWithin(TIMEOUT)
          .withThrowableThat()
          .havingCause()
          .matches(it -> ((RpcException) it).has(RpcException.Detail.CERTIFICATE_REQUIRED));
    }
  }

  private static Path root() {
    return folder.resolve("web/auto-encrypt-ca.pem");
  }

  private static String sign(String node, String token, String dnsName) throws Exception {
    byte[] key = Issuer.newKeys().getPublic().getEncoded();
    return call(
        "auto-encrypt.sign",
        AutoEncryptCalls.SIGN.encodeRequest(
            new AutoEncryptCalls.SignRequest(
                node, token, Bytes.owning(key), List.of(dnsName), List.of())));
  }

  /// Returns `ok` and the response, or the error message.
  private static String call(String method, Bytes request, KeyManager... keys) throws Exception {
    Optional<RpcTls> tls = tls(keys);
    try (var rpc = RpcConnections.start("test", () -> tls, LIMITS)) {
      return "ok " + rpc.call(address(), method, request, TIMEOUT).join().toUtf8();
    } catch (CompletionException e) {
      return String.valueOf(AsyncErrors.cause(e).getMessage());
    }
  }

  private static InetSocketAddress address() {
    return new InetSocketAddress(
        InetAddress.getLoopbackAddress(), server.agent.config().ports().server());
  }

  private static Optional<RpcTls> tls(KeyManager... keys) throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys, TlsFiles.trust(folder + "/ca.pem", "").getTrustManagers(), null);
    return Optional.of(
        new RpcTls(
            context,
            false,
            true,
            List.of(),
            List.of(),
            List.of(),
            null,
            RpcTls.CallerPolicy.ALL_SERVERS));
  }

  private static KeyManager automatic() {
    return client.agent.autoCertificate().orElseThrow();
  }

  private static KeyManager keys(String name) {
    return TlsFiles.keys(folder + "/" + name + ".pem", folder + "/" + name + "-key.pem")
        .getKeyManagers()[0];
  }
}
