package org.consulkv.app;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.consulkv.base.tls.CertificateVerifier;
import org.consulkv.testkit.tier.ProcessTier;
import org.consulkv.testkit.tls.Identity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// With `verify_incoming`, a client certificate admits requests only while it is trusted.
@ProcessTier
class ClientCertificateExpiryTest {
  private static final Duration LIFETIME = Duration.ofSeconds(6);
  private static final String OK = "HTTP/1.1 200 OK";
  private static final String REFUSED = "refused";

  private final Identity authority = Identity.selfSigned("ca", Identity.CA);
  private final Identity other = Identity.selfSigned("other", Identity.CA);

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
  void anExpiredCertificateIsRefusedInResumedSessionsAndOnOpenConnections(String protocol)
      throws Exception {
    try (TestAgent one = new TestAgent(settings(authority))) {
      SSLContext valid = context(authority.issue("valid"));
      try (SSLSocket warmUp = connect(one, valid, protocol)) {
        assertThat(write(warmUp, "valid")).isEqualTo(OK);
      }
      Identity client = authority.issueFor(LIFETIME, "client");
      SSLContext expiring = context(client);
      try (SSLSocket kept = connect(one, expiring, protocol);
          SSLSocket late = connect(one, expiring, protocol)) {
        assertThat(write(kept, "early")).isEqualTo(OK);
        try (SSLSocket resumed = connect(one, expiring, protocol)) {
          assertThat(write(resumed, "early")).isEqualTo(OK);
        }

        client.awaitExpiry();

        try (SSLSocket resumed = connect(one, expiring, protocol)) {
          assertThat(write(resumed, "late")).as("a resumed session").isEqualTo(REFUSED);
        }
        assertThat(write(late, "late")).as("a delayed handshake").isEqualTo(REFUSED);
        assertThat(write(kept, "late")).as("an open connection").isEqualTo(REFUSED);
      }
      assertThat(one.get("/v1/kv/late")).startsWith("404");
      try (SSLSocket again = connect(one, valid, protocol)) {
        assertThat(write(again, "valid")).isEqualTo(OK);
      }
    }
  }

  @Test
  void aReloadThatRemovesAnAuthorityAffectsOnlyNewConnections() throws Exception {
    SSLContext removed = context(other.issue("removed"));
    try (TestAgent one = new TestAgent(settings(authority, other));
        SSLSocket open = connect(one, removed, "TLSv1.3")) {
      assertThat(write(open, "a")).isEqualTo(OK);

      one.reload(settings(authority));

      assertThat(write(open, "a")).isEqualTo(OK);
      try (SSLSocket resumed = connect(one, removed, "TLSv1.3")) {
        assertThat(write(resumed, "a")).isEqualTo(REFUSED);
      }
    }
  }

  @Test
  void anExpiryEndsAPresenceRequestWithoutALossOfPresence() throws Exception {
    try (TestAgent one = new TestAgent(settings(authority))) {
      try (SSLSocket warmUp = connect(one, context(authority.issue("valid")), "TLSv1.3")) {
        assertThat(write(warmUp, "valid")).isEqualTo(OK);
      }
      SSLContext expiring = context(authority.issueFor(LIFETIME, "client"));
      try (SSLSocket waits = connect(one, expiring, "TLSv1.3")) {
        send(waits, "/v1/agent/check/pass/here?presence");
        assertThat(waits.getInputStream().readAllBytes()).asString(US_ASCII).startsWith(OK);
      }
      assertThat(one.get("/v1/agent/checks")).contains("passing");
    }
  }

  private String settings(Identity... trusted) throws IOException, GeneralSecurityException {
    Identity server = authority.issue("server", Identity.names("127.0.0.1"));
    Files.writeString(folder.resolve("server.pem"), server.certificatePem() + server.keyPem());
    StringBuilder roots = new StringBuilder();
    for (Identity root : trusted) {
      roots.append(root.certificatePem());
    }
    Files.writeString(folder.resolve("ca.pem"), roots);
    return """
    ports { https = HTTPS }
    check { name = "here" ttl = "1h" }
    tls { https {
      cert_file = "%1$s/server.pem" key_file = "%1$s/server.pem" ca_file = "%1$s/ca.pem"
      verify_incoming = true
    } }
    """
        .formatted(folder);
  }

  private SSLContext context(Identity client) throws IOException, GeneralSecurityException {
    return client.context(new CertificateVerifier(List.of(authority.certificate())));
  }

  /// The first request starts the handshake.
  private static SSLSocket connect(TestAgent agent, SSLContext context, String protocol)
      throws IOException {
    var socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", agent.securePort);
    socket.setEnabledProtocols(new String[] {protocol});
    socket.setSoTimeout(60_000);
    return socket;
  }

  private static void send(SSLSocket socket, String target) throws IOException {
    String request = "PUT " + target + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 0\r\n\r\n";
    socket.getOutputStream().write(request.getBytes(US_ASCII));
  }

  /// Returns the status line.
  private static String write(SSLSocket socket, String key) throws IOException {
    try {
      send(socket, "/v1/kv/" + key);
      String line =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII)).readLine();
      return line == null ? REFUSED : line;
    } catch (SSLException | SocketException _) {
      return REFUSED;
    }
  }
}
