package org.consulkv.interop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Uses one agent over HTTP/2 with curl, Java's client and HAProxy.
@ProcessTier
@SuppressWarnings("NullAway.Init") // JUnit sets the fields
class Http2ClientsTest {
  private static final String CA = "consul-agent-ca.pem";
  private static final String CERTIFICATE = "dc1-server-consul-0.pem";
  private static final String KEY = "dc1-server-consul-0-key.pem";
  private static final String WITH_TLS =
      "--cacert " + CA + " --cert " + CERTIFICATE + " --key " + KEY;

  @TempDir static Path folder;
  private static DevAgent agent;
  private static String http;
  private static String https;

  @BeforeAll
  static void start() throws IOException {
    run(DevAgent.program().toString(), "tls ca create");
    run(DevAgent.program().toString(), "tls cert create -server");
    int port = FreePort.next();
    Path config =
        Files.writeString(
            folder.resolve("agent.hcl"),
            """
            ports { https = %d }
            addresses { http = "127.0.0.1 unix://%s" }
            verify_incoming_https = true
            ca_file = "%s"
            cert_file = "%s"
            key_file = "%s"
            """
                .formatted(
                    port,
                    folder.resolve("socket"),
                    folder.resolve(CA),
                    folder.resolve(CERTIFICATE),
                    folder.resolve(KEY)));
    agent = DevAgent.start(folder, "-config-file=" + config);
    http = "http://127.0.0.1:" + agent.http();
    https = "https://127.0.0.1:" + port;
  }

  @AfterAll
  static void stop() {
    agent.close();
  }

  /// Returns the output.
  private static String run(String program, String arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(List.of(arguments.split(" ", -1)));
    Process process =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
    return new String(process.getInputStream().readAllBytes(), UTF_8);
  }

  /// Returns the version of HTTP and the status. The body is in the file `body`.
  private static String curl(String arguments) throws IOException {
    return run("curl", "-s -m 60 -o body -w %{http_version}/%{http_code} " + arguments);
  }

  @Test
  void curlUsesEveryKindOfListener() throws IOException {
    String path = "/v1/status/leader";
    assertThat(curl("--http2-prior-knowledge " + http + path)).isEqualTo("2/200");
    assertThat(curl("--http2-prior-knowledge --unix-socket socket http://a" + path))
        .isEqualTo("2/200");
    assertThat(curl("--http2 " + http + path)).as("no upgrade").isEqualTo("1.1/200");
    assertThat(curl(WITH_TLS + " " + https + path)).isEqualTo("2/200");
    assertThat(curl(WITH_TLS + " --http1.1 " + https + path)).isEqualTo("1.1/200");
    assertThat(curl("--cacert " + CA + " " + https + path)).endsWith("/000");
  }

  @Test
  void curlSavesAndRestoresASnapshot() throws IOException {
    byte[] value = new byte[500_000];
    for (int i = 0; i < 6; i++) {
      new Random(i).nextBytes(value);
      Files.write(folder.resolve("value"), value);
      assertThat(curl(WITH_TLS + " -T value " + https + "/v1/kv/large" + i)).isEqualTo("2/200");
    }
    assertThat(curl(WITH_TLS + " " + https + "/v1/snapshot")).isEqualTo("2/200");
    assertThat(Files.size(Files.move(folder.resolve("body"), folder.resolve("saved"))))
        .isGreaterThan(3_000_000);

    assertThat(curl(WITH_TLS + " -T saved " + https + "/v1/kv/too-large")).isEqualTo("2/413");
    assertThat(curl(WITH_TLS + " -T saved " + https + "/v1/snapshot")).isEqualTo("2/200");
    assertThat(curl(WITH_TLS + " --compressed " + https + "/v1/kv/large5?raw")).isEqualTo("2/200");
    assertThat(folder.resolve("body")).hasBinaryContent(value);
  }

  @Test
  void javaFollowsTheLogWhileItWrites() throws Exception {
    try (HttpClient client = HttpClient.newBuilder().sslContext(tls()).build()) {
      var monitor =
          client.send(request("/v1/agent/monitor?loglevel=debug").build(), BodyHandlers.ofLines());
      var registration = BodyPublishers.ofString("{\"Name\": \"followed\"}");
      var written =
          client.send(
              request("/v1/agent/service/register").PUT(registration).build(),
              BodyHandlers.ofString());

      assertThat(written.statusCode()).isEqualTo(200);
      assertThat(written.version()).isEqualTo(HttpClient.Version.HTTP_2);
      try (var lines = monitor.body()) {
        assertThat(lines.anyMatch(line -> line.contains("followed"))).isTrue();
      }
    }
  }

  private static HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(https + path));
  }

  private static SSLContext tls() throws Exception {
    run("openssl", "pkcs12 -export -passout pass:p -out p12 -in " + CERTIFICATE + " -inkey " + KEY);
    KeyStore store = KeyStore.getInstance(folder.resolve("p12").toFile(), "p".toCharArray());
    try (var pem = Files.newInputStream(folder.resolve(CA))) {
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
    }
    var keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, "p".toCharArray());
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }

  @Test
  void haproxyForwardsWithPriorKnowledge() throws IOException {
    int port = FreePort.next();
    Path config =
        Files.writeString(
            folder.resolve("haproxy.cfg"),
            """
            listen consul
              mode http
              timeout connect 30s
              timeout client 60s
              timeout server 60s
              bind 127.0.0.1:%d
              server agent 127.0.0.1:%d proto h2
            """
                .formatted(port, agent.http()));
    Process proxy =
        new ProcessBuilder("haproxy", "-db", "-f", config.toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("haproxy.log").toFile())
            .start();
    try {
      String key = "http://127.0.0.1:" + port + "/v1/kv/proxied";
      assertThat(curl("--retry-connrefused --retry 6 -X PUT -d value " + key)).isEqualTo("1.1/200");
      assertThat(curl(key + "?raw")).isEqualTo("1.1/200");
      assertThat(folder.resolve("body")).hasContent("value");
    } finally {
      proxy.destroy();
      proxy.onExit().join();
    }
  }
}
