package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.consulkv.embedded.EmbeddedAgent;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.consulkv.testkit.tls.Identity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Uses the variables of `-secure` and of the guide for Kubernetes, and a client certificate.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
@ProcessTier
class SecureAgentTest {
  @TempDir static Path directory;

  private final Map<String, String> variables = new HashMap<>();
  private final BlockingQueue<RuntimeException> errors = new LinkedBlockingQueue<>();
  private Runnable stop = () -> {};

  record Shop(int limit) {}

  @BeforeAll
  void start() throws IOException, GeneralSecurityException {
    Identity authority = Identity.selfSigned("authority", Identity.CA);
    Identity both = authority.issue("both", Identity.names("server.dc1.consul"));
    Path ca = Files.writeString(directory.resolve("ca.pem"), authority.certificatePem());
    Path pem =
        Files.writeString(directory.resolve("both.pem"), both.keyPem() + both.certificatePem());
    String config =
        """
        ports { http = -1, https = %d }
        tls { https { verify_incoming = true, ca_file = "%s", cert_file = "%s", key_file = "%3$s" } }
        acl { enabled = true, default_policy = "deny", tokens { initial_management = "root" } }
        """
            .formatted(FreePort.next(), ca, pem);
    EmbeddedAgent agent = EmbeddedAgent.builder().config(config).start();
    stop = agent::close;
    variables.put("CONSUL_HTTP_ADDR", agent.address().toString());
    variables.put("CONSUL_CACERT", ca.toString());
    variables.put("CONSUL_TLS_SERVER_NAME", "server.dc1.consul");
    variables.put("CONSUL_CLIENT_CERT", pem.toString());
    variables.put("CONSUL_CLIENT_KEY", pem.toString());
    variables.put(
        "CONSUL_HTTP_TOKEN_FILE", Files.writeString(directory.resolve("token"), "root").toString());
    try (ConsulClient client = client()) {
      client.kv().put("shop/limit", "1");
    }
  }

  @AfterAll
  void stop() {
    stop.run();
  }

  @Test
  void verifiesTheAuthorityAndTheName() {
    assertThat(read()).isEqualTo("1");
    assertThat(read("CONSUL_CACERT", "", "CONSUL_CAPATH", directory.toString())).isEqualTo("1");
    assertThat(read("CONSUL_CACERT", "", "SSL_CERT_FILE", directory + "/ca.pem")).isEqualTo("1");
    assertThat(read("CONSUL_CACERT", "", "CONSUL_HTTP_SSL_VERIFY", "false")).isEqualTo("1");
    assertThatThrownBy(() -> read("CONSUL_CACERT", "")).hasMessageContaining("PKIX");
    assertThatThrownBy(() -> read("CONSUL_TLS_SERVER_NAME", "server.dc2.consul"))
        .hasMessageContaining("not valid for server.dc2.consul");
    assertThatThrownBy(() -> read("CONSUL_TLS_SERVER_NAME", ""))
        .hasMessageContaining("subject alternative name");
    assertThatThrownBy(() -> read("CONSUL_CLIENT_CERT", "", "CONSUL_CLIENT_KEY", ""))
        .isInstanceOf(ConsulException.class);
  }

  @Test
  void errorsSayThatAccessControlHidData() throws Exception {
    try (ConsulClient anonymous = client("CONSUL_HTTP_TOKEN_FILE", "")) {
      assertThatThrownBy(() -> anonymous.kv().configuration("shop", Shop.class))
          .hasMessageContainingAll("shop/limit is missing", "has no token");
    }
    try (ConsulClient limited =
        client("CONSUL_HTTP_TOKEN_FILE", tokenWithoutPermissions().toString())) {
      assertThatThrownBy(() -> limited.kv().configuration("shop", Shop.class))
          .hasMessageContaining("ACLs hid data");
      assertThat(errors).anyMatch(error -> error.toString().contains("found nothing; ACLs hid"));
    }
  }

  @Test
  void aRunningWatchAndAStreamUseANewToken() throws Exception {
    Path file = tokenWithoutPermissions();
    BlockingQueue<Integer> sizes = new LinkedBlockingQueue<>();
    try (ConsulClient client = client("CONSUL_HTTP_TOKEN_FILE", file.toString())) {
      client.kv().watchPrefix("shop/", entries -> sizes.add(entries.size()));
      client.kv().stream("shop/", changes -> sizes.add(changes.written().size()));
      assertThat(sizes.take() + sizes.take()).isZero();
      Files.writeString(file, "root");
      assertThat(sizes.take() + sizes.take()).isEqualTo(2);
    }
  }

  private Path tokenWithoutPermissions() throws IOException {
    try (ConsulClient client = client()) {
      String token = client.request("PUT", "/v1/acl/token", "{}");
      String secret = token.replaceFirst("(?s).*\"SecretID\": ?\"([^\"]+).*", "$1");
      return Files.writeString(Files.createTempFile(directory, "token", ""), secret);
    }
  }

  private String read(String... changes) {
    try (ConsulClient client = client(changes)) {
      return client.kv().getText("shop/limit").orElseThrow();
    }
  }

  /// @param changes names and values of variables
  private ConsulClient client(String... changes) {
    Map<String, String> changed = new HashMap<>(variables);
    for (int i = 0; i < changes.length; i += 2) {
      changed.put(changes[i], changes[i + 1]);
    }
    return ConsulClient.builderFromEnvironment(changed).onError(errors::add).build();
  }
}
