package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.consulkv.base.pem.PemStores;
import org.consulkv.pki.CertificateRequest;
import org.consulkv.pki.Issuer;
import org.consulkv.pki.KeyPairs;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.routing.tls.AgentTls;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Certificates of services in real TLS connections.
@Timeout(120)
@ProcessTier
class ServiceIdentityTest {
  private static final String LEAF = "/v1/agent/connect/ca/leaf/";

  @TempDir Path folder;

  private static JsonObject get(TestAgent agent, String path) {
    return (JsonObject) Objects.requireNonNull(agent.client().get(path).sendOk().json());
  }

  private static String configure(TestAgent agent, JsonObject config) {
    return agent.put(
        "/v1/connect/ca/configuration",
        JsonWriter.compact(new JsonObject().put("Provider", "consul").put("Config", config)));
  }

  /// A program that uses its agent's current leaf and roots.
  private final class Peer {
    final TestAgent agent;
    final String name;
    long index;
    volatile SSLContext context;

    Peer(TestAgent agent, String name) throws Exception {
      this.agent = agent;
      this.name = name;
      context = next();
    }

    /// Waits for a new leaf.
    SSLContext next() throws Exception {
      JsonObject leaf = get(agent, LEAF + name + "?index=" + index);
      assertThat(leaf.number("ModifyIndex")).isGreaterThan(index);
      index = leaf.number("ModifyIndex");
      Path roots =
          Files.writeString(
              folder.resolve("roots.pem"),
              agent.client().get("/v1/agent/connect/ca/roots?pem").sendOk().text());
      return context(
          Files.writeString(folder.resolve(name + ".pem"), leaf.text("CertPEM")),
          Files.writeString(folder.resolve(name + "-key.pem"), leaf.text("PrivateKeyPEM")),
          roots);
    }
  }

  private static SSLContext context(Path certificate, Path key, Path roots) throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        PemStores.keys(certificate, key).getKeyManagers(),
        PemStores.trust(roots.toString(), "").getTrustManagers(),
        null);
    return context;
  }

  /// One connection with a full handshake of mutual TLS.
  private static void connect(SSLContext from, SSLContext to) throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket listener = to.getServerSocketFactory().createServerSocket(0, 1, loopback);
        var threads = Executors.newSingleThreadExecutor();
        Socket client = from.getSocketFactory().createSocket(loopback, listener.getLocalPort())) {
      Future<?> served =
          threads.submit(() -> {
            try (var accepted = (SSLSocket) listener.accept()) {
              accepted.setNeedClientAuth(true);
              accepted.getOutputStream().write(accepted.getInputStream().read());
            }
            return true;
          });
      client.getOutputStream().write(7);
      assertThat(new DataInputStream(client.getInputStream()).readUnsignedByte()).isEqualTo(7);
      served.get();
    }
  }

  @Test
  void noConnectionBetweenTwoDatacentersFailsDuringARotation() throws Exception {
    try (var cluster = new TwoDatacenters("primary_datacenter = \"dc1\"");
        var threads = Executors.newSingleThreadExecutor()) {
      Peer db = new Peer(cluster.west, "db");
      Peer web = new Peer(cluster.inside, "web");
      String names = "?source=guest&destination=db";
      assertThat(cluster.east.put("/v1/connect/intentions/exact" + names, "{\"Action\":\"deny\"}"))
          .startsWith("200");
      Await.until(() -> cluster.west.get("/v1/connect/intentions/check" + names).contains("false"));
      SSLContext oldDb = db.context;
      SSLContext oldWeb = web.context;
      var rotation = new JsonObject().put("PrivateKey", KeyPairs.sec1Pem(Issuer.newKeys()));
      assertThat(configure(cluster.west, rotation)).contains("only in the primary datacenter");

      Future<?> rotated =
          threads.submit(() -> {
            assertThat(configure(cluster.inside, rotation)).startsWith("200");
            web.context = web.next();
            db.context = db.next();
            return true;
          });
      do {
        connect(web.context, db.context);
        connect(db.context, web.context);
      } while (!rotated.isDone());
      rotated.get();

      // Also peers that have not noticed the rotation yet, in both roles.
      for (var pair :
          List.of(
              List.of(oldWeb, db.context),
              List.of(oldDb, web.context),
              List.of(web.context, db.context))) {
        connect(pair.getFirst(), pair.getLast());
        connect(pair.getLast(), pair.getFirst());
      }
      JsonObject roots = get(cluster.east, "/v1/connect/ca/roots");
      assertThat(roots.objects("Roots")).hasSize(2);
      assertThat(get(cluster.west, "/v1/connect/ca/roots").text("ActiveRootID"))
          .isEqualTo(roots.text("ActiveRootID"));
      assertThat(get(cluster.west, LEAF + "db").text("ServiceURI"))
          .isEqualTo("spiffe://" + roots.text("TrustDomain") + "/ns/default/dc/dc2/svc/db");
      assertThat(
              get(cluster.inside, LEAF + "web?wait=10ms&index=" + web.index).number("ModifyIndex"))
          .isEqualTo(web.index);
    }
  }

  @Test
  void aSecondaryDatacenterReportsTheExpiryOfItsRootAndOfItsIntermediate() throws Exception {
    try (var cluster = new TwoDatacenters("primary_datacenter = \"dc1\" " + TestAgent.TELEMETRY)) {
      JsonObject _ = get(cluster.west, LEAF + "db");
      assertThat(cluster.west.metric("mesh_active_root_ca_expiry") / 3600)
          .isBetween(87_599.0, 87_600.0);
      assertThat(cluster.west.metric("mesh_active_signing_ca_expiry") / 3600)
          .isBetween(8759.0, 8760.0);
    }
  }

  @Test
  void agentsRefuseALeafEvenIfItsRootIsTheirOwn() throws Exception {
    KeyPair keys = Issuer.newKeys();
    Issuer issuer = Issuer.of("shared", keys);
    String root =
        issuer.sign(
            CertificateRequest.ofAuthority("shared", Duration.ofDays(9)),
            keys.getPublic(),
            InstantSource.system());
    Path ca = Files.writeString(folder.resolve("ca.pem"), root);
    KeyPair own = Issuer.newKeys();
    Path key = Files.writeString(folder.resolve("key.pem"), Issuer.pem(own.getPrivate()));
    Path certificate =
        Files.writeString(
            folder.resolve("agent.pem"),
            issuer.sign(
                CertificateRequest.ofAgent("agent", List.of(), List.of(), Duration.ofDays(1)),
                own.getPublic(),
                InstantSource.system()));
    String settings =
        """
        ca_file = "%s" cert_file = "%s" key_file = "%s" verify_incoming = true ports { https = HTTPS }
        """
            .formatted(ca, certificate, key);
    try (TestAgent agent = new TestAgent(settings)) {
      assertThat(
              configure(
                  agent,
                  new JsonObject()
                      .put("RootCert", root)
                      .put("PrivateKey", Issuer.pem(keys.getPrivate()))))
          .startsWith("200");
      SSLContext service = new Peer(agent, "server.dc1.consul").context;
      assertThat(firstByteOfHttps(context(certificate, key, ca), agent)).isEqualTo('H');
      assertThatThrownBy(() -> firstByteOfHttps(service, agent)).isInstanceOf(IOException.class);

      SSLContext rpc = new AgentTls(agent.agent.config()).calls().orElseThrow().context();
      connect(rpc, rpc);
      assertThatThrownBy(() -> connect(service, rpc)).isInstanceOf(IOException.class);
      assertThatThrownBy(() -> connect(rpc, service))
          .hasMessageContaining("certificates for services");
    }
  }

  private static int firstByteOfHttps(SSLContext context, TestAgent agent) throws IOException {
    try (Socket socket = context.getSocketFactory().createSocket("127.0.0.1", agent.securePort)) {
      socket
          .getOutputStream()
          .write("GET /v1/status/leader HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(UTF_8));
      return new DataInputStream(socket.getInputStream()).readByte();
    }
  }
}
