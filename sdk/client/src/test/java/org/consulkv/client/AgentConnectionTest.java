package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.consulkv.embedded.EmbeddedAgent;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.consulkv.testkit.tls.Identity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Connects to an agent whose certificates change, and whose name has an underscore.
@Timeout(60)
@ProcessTier
class AgentConnectionTest {
  private final int httpPort = FreePort.next();
  private final int httpsPort = FreePort.next();
  private final List<RuntimeException> errors = new CopyOnWriteArrayList<>();
  private final Path directory;
  private Runnable stop = () -> {};

  AgentConnectionTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @AfterEach
  void stopAgent() {
    stop.run();
  }

  @Test
  void aRunningClientUsesANewAuthorityAndCertificate() throws Exception {
    install(startAgent());
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    try (ConsulClient client = client()) {
      client.kv().watch("a", entry -> entry.map(KvEntry::text).ifPresent(seen::add));
      install(startAgent());
      client.kv().put("a", "1");
      assertThat(seen.take()).isEqualTo("1");
    }
  }

  @Test
  void keepsTheLastFilesThatFitAndStopsTrustingARemovedAuthority() throws Exception {
    Identity authority = startAgent();
    install(authority);
    try (ConsulClient client = client()) {
      Files.writeString(directory.resolve("key.pem"), authority.issue("next").keyPem());
      client.kv().put("a", "1");
      client.kv().put("a", "2");
      assertThat(errors).singleElement().asString().contains("does not belong to");

      install(Identity.selfSigned("other", Identity.CA));
      assertThatThrownBy(() -> client.kv().put("a", "3")).hasMessageContaining("PKIX");
    }
  }

  @Test
  void reachesAHostWithAnUnderscoreAndVerifiesItsName() throws Exception {
    install(startAgent());
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 consul_agent other_name");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djdk.net.hosts.file=" + hosts,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Caller.class.getName(),
                directory.toString(),
                "http://consul_agent:" + httpPort,
                "user:password@consul_agent:" + httpPort,
                "https://consul_agent:" + httpsPort,
                "no_such_host:1,consul_agent:" + httpPort,
                "https://other_name:" + httpsPort,
                "no_such_host:1")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try {
      assertThat(new String(process.getInputStream().readAllBytes(), UTF_8).lines())
          .containsExactly("ok", "ok", "ok", "ok", "CONNECTION_LOST", "UNREACHABLE");
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  /// Writes to each address, in a JVM that has its own hosts file.
  static final class Caller {
    private Caller() {}

    @SuppressWarnings("SystemOut") // the test reads it
    public static void main(String[] arguments) {
      for (String address : List.of(arguments).subList(1, arguments.length)) {
        Map<String, String> variables =
            Map.of(
                "CONSUL_HTTP_ADDR",
                address,
                "CONSUL_CACERT",
                arguments[0] + "/ca.pem",
                "CONSUL_CLIENT_CERT",
                arguments[0] + "/certificate.pem",
                "CONSUL_CLIENT_KEY",
                arguments[0] + "/key.pem",
                "HTTP_PROXY",
                "a_proxy:1",
                "NO_PROXY",
                "consul_agent");
        try (var client = ConsulClient.builderFromEnvironment(variables).build()) {
          client.kv().put("a", "1");
          System.out.println("ok");
        } catch (ConsulException e) {
          System.out.println(e.kind());
        }
      }
    }
  }

  private ConsulClient client() {
    return ConsulClient.builder(URI.create("https://127.0.0.1:" + httpsPort))
        .tlsServerName("server.dc1.consul")
        .caCertificates(directory.resolve("ca.pem"))
        .clientCertificate(directory.resolve("certificate.pem"), directory.resolve("key.pem"))
        .onError(errors::add)
        .build();
  }

  private void install(Identity authority) throws IOException, GeneralSecurityException {
    Identity own = authority.issue("client");
    Files.writeString(directory.resolve("ca.pem"), authority.certificatePem());
    Files.writeString(directory.resolve("certificate.pem"), own.certificatePem());
    Files.writeString(directory.resolve("key.pem"), own.keyPem());
  }

  /// Replaces the agent with one that has a new authority, and returns that.
  private Identity startAgent() throws IOException, GeneralSecurityException {
    stop.run();
    Identity authority = Identity.selfSigned("authority", Identity.CA);
    Identity own = authority.issue("agent", Identity.names("server.dc1.consul", "consul_agent"));
    Path ca = Files.writeString(directory.resolve("agent-ca.pem"), authority.certificatePem());
    Path pem =
        Files.writeString(directory.resolve("agent.pem"), own.keyPem() + own.certificatePem());
    String config =
        """
        ports { http = %d, https = %d }
        tls { https { verify_incoming = true, ca_file = "%s", cert_file = "%s", key_file = "%4$s" } }
        """
            .formatted(httpPort, httpsPort, ca, pem);
    stop = EmbeddedAgent.builder().config(config).start()::close;
    return authority;
  }
}
