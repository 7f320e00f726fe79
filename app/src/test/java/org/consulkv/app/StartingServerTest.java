package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.consulkv.base.tls.CertificateVerifier;
import org.consulkv.pki.Issuer;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/// A server that may lack its state blames neither the token nor the certificate of a Consul agent.
@Isolated
@ProcessTier
class StartingServerTest {
  private static final int TLS = 3;
  private static final int MULTIPLEXED = 4;
  private static final String READ_KEY = "{'Key': 'YQ==', 'Token': '%s', 'AllowStale': true}";
  private static final String READ_TOKEN =
      "{'TokenID': '%s', 'Token': '%1$s', 'TokenIDType': 'secret', 'AllowStale': true}";

  @TempDir private Path folder = Path.of("");

  @Test
  void sendsAgentsToAnotherServerUntilALeaderHasConfirmedItsState() throws IOException {
    try (var first = server("first", "")) {
      var caller = new ConsulCaller(first);
      Await.until(() -> first.agent.rpc().gate().isOpen());
      assertThat(error(caller.call("KVS.Get", READ_KEY.formatted("root"))))
          .isEqualTo("No cluster leader");
      assertThat(error(caller.call("ACL.TokenRead", READ_TOKEN.formatted("root"))))
          .isEqualTo("No cluster leader");

      try (var second = server("second", "")) {
        second.agent.join("127.0.0.1:" + first.lanPort, false);
        Await.until(() -> first.put("/v1/kv/a?token=root", "1").equals("200 true"));

        assertThat(
                caller.call("ACL.TokenRead", READ_TOKEN.formatted("root")).path("Token").isObject())
            .isTrue();
        Await.until(() ->
            error(caller.call("KVS.Get", READ_KEY.formatted("wrong"))).equals("ACL not found"));
        assertThat(
                caller.call("ACL.TokenRead", READ_TOKEN.formatted("wrong")).path("Token").isNull())
            .isTrue();
      }
    }
  }

  @Test
  void blamesNoCertificateBeforeItHasItsAuthority() throws Exception {
    new TestCertificateAuthority(folder).certify("server", "server.dc1.consul");
    String tls =
        """
        ca_file = "%s/ca.pem" cert_file = "%1$s/server.pem" key_file = "%1$s/server-key.pem"
        verify_incoming_rpc = true verify_outgoing = true auto_encrypt { allow_tls = true }
        """
            .formatted(folder);
    var logged = new ListAppender<ILoggingEvent>();
    var logger = (Logger) LoggerFactory.getLogger("agent.server.rpc");
    try (var first = server("first", tls)) {
      logged.start();
      logger.addAppender(logged);
      callWithoutCertificate(first);
      assertThat(logged.list).isEmpty();

      try (var second = server("second", tls)) {
        second.agent.join("127.0.0.1:" + first.lanPort, false);
        Await.until(() -> !first.agent.server().orElseThrow().replica().isUnconfirmed());
        callWithoutCertificate(first);
        assertThat(List.copyOf(logged.list))
            .extracting(ILoggingEvent::getMessage)
            .contains("refused an RPC connection");
      }
    } finally {
      logger.detachAppender(logged);
    }
  }

  /// Returns when the server has closed the connection.
  private void callWithoutCertificate(TestAgent server) throws Exception {
    X509Certificate root = Issuer.parse(Files.readString(folder.resolve("ca.pem")));
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, new TrustManager[] {new CertificateVerifier(List.of(root))}, null);
    try (var plain = new Socket(InetAddress.getLoopbackAddress(), server.serverPort)) {
      plain.setSoTimeout(20_000);
      plain.getOutputStream().write(TLS);
      try (Socket secure = tls.getSocketFactory().createSocket(plain, "", plain.getPort(), true)) {
        secure.getOutputStream().write(MULTIPLEXED);
        assertThat(secure.getInputStream().read()).isEqualTo(-1);
      }
    }
  }

  private static String error(JsonNode reply) {
    return reply.path("Error").asString();
  }

  private TestAgent server(String name, String settings) throws IOException {
    return new TestAgent(
        false,
        """
        node_name = "%s" server = true bootstrap_expect = 2 bind_addr = "127.0.0.1"
        data_dir = "%s" performance { rpc_hold_timeout = "1s" }
        acl { enabled = true default_policy = "deny" tokens { initial_management = "root" } }
        consul_clients { enabled = true standby = false } %s
        """
            .formatted(name, folder.resolve(name), settings));
  }
}
