package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.Principal;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.consulkv.embedded.EmbeddedAgent;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@WithCluster
@Timeout(120)
@ProcessTier
class ServiceIdentityTest {
  @Test
  void twoServicesLoseNoConnectionWhileTheRootRotates(TestCluster consul, ConsulClient client)
      throws Exception {
    AtomicInteger connections = new AtomicInteger();
    AtomicBoolean done = new AtomicBoolean();
    // Generating an RSA key can exceed the default timeout on a busy machine.
    try (ConsulClient other =
            ConsulClient.builder(consul.address()).timeout(Duration.ofMinutes(1)).build();
        ServiceIdentity db = client.identity("db");
        ServiceIdentity web = other.identity("web");
        EchoServer server = new EchoServer(db.serverContext(), true);
        ExecutorService callers = Executors.newCachedThreadPool()) {
      SSLContext context = web.clientContext("db");
      Set<Principal> issuers = ConcurrentHashMap.newKeySet();
      List<Future<Boolean>> results =
          Stream.generate(() ->
                  callers.submit(() -> {
                    while (!done.get()) {
                      issuers.add(server.call(context).getIssuerX500Principal());
                      connections.incrementAndGet();
                    }
                    return true;
                  }))
              .limit(3)
              .toList();
      try {
        for (String key :
            List.of("\"rsa\", \"PrivateKeyBits\": 2048", "\"ec\", \"PrivateKeyBits\": 256")) {
          awaitMore(connections);
          List<X509Certificate> old = List.of(db.certificate(), web.certificate());
          other.request(
              "PUT",
              "/v1/connect/ca/configuration",
              "{\"Provider\": \"consul\", \"Config\": {\"PrivateKeyType\": " + key + "}}");
          Await.until(() -> !old.contains(db.certificate()) && !old.contains(web.certificate()));
        }
        awaitMore(connections);
      } finally {
        done.set(true);
        for (Future<?> result : results) {
          result.get();
        }
      }
      assertThat(server.failures).isEmpty();
      assertThat(issuers).hasSize(3);
    }
  }

  @Test
  void aNewIntentionAlsoStopsACallerThatConnectedBefore(ConsulClient client) throws Exception {
    try (EchoServer server = new EchoServer(client.identity("db").serverContext(), true)) {
      SSLContext web = client.identity("web").clientContext("db");
      server.call(web);
      client.request(
          "PUT",
          "/v1/connect/intentions/exact?source=web&destination=db",
          "{\"Action\": \"deny\"}");
      server.assertRefuses(web, "web may not call db");
      server.call(client.identity("api").clientContext("db"));
    }
  }

  @Test
  void aCallerRefusesAnotherService(ConsulClient client) throws Exception {
    try (EchoServer server = new EchoServer(client.identity("db").serverContext(), true)) {
      assertThatThrownBy(() -> server.call(client.identity("web").clientContext("bank")))
          .hasMessageContaining("expected the service bank");
    }
  }

  @Test
  void aServerThatCannotCheckIntentionsRefusesEveryone(TestCluster consul, ConsulClient client)
      throws Exception {
    SSLContext web = client.identity("web").clientContext("db");
    SSLContext db;
    try (ConsulClient closed = ConsulClient.of(consul.address())) {
      db = closed.identity("db").serverContext();
    }
    try (EchoServer withoutAgent = new EchoServer(db, true);
        EchoServer withoutClientAuth = new EchoServer(db, false)) {
      withoutAgent.assertRefuses(web, "cannot check the intentions");
      withoutClientAuth.assertRefuses(web, "setNeedClientAuth");
    }
  }

  @Test
  void aCallerRefusesTheServiceOfAnotherCluster(ConsulClient client) throws Exception {
    try (EmbeddedAgent agent = EmbeddedAgent.start();
        ConsulClient foreign = ConsulClient.of(agent.address());
        EchoServer server = new EchoServer(foreign.identity("db").serverContext(), true)) {
      assertThatThrownBy(() -> server.call(client.identity("web").clientContext("db")))
          .hasMessageContaining("PKIX");
    }
  }

  @Test
  void intentionsAlsoApplyToServersWithAnEngine(ConsulClient client) throws Exception {
    HttpsServer server =
        HttpsServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            0,
            "/",
            exchange -> {
              try (exchange) {
                exchange.getResponseHeaders().add("Connection", "close");
                exchange.sendResponseHeaders(204, -1);
              }
            });
    server.setHttpsConfigurator(
        new HttpsConfigurator(client.identity("db").serverContext()) {
          @Override
          public void configure(HttpsParameters connection) {
            SSLParameters parameters = getSSLContext().getDefaultSSLParameters();
            parameters.setNeedClientAuth(true);
            connection.setSSLParameters(parameters);
          }
        });
    server.start();
    SSLContext web = client.identity("web").clientContext("db");
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("https://localhost:" + server.getAddress().getPort() + "/"))
            .build();
    try (HttpClient before = HttpClient.newBuilder().sslContext(web).build();
        HttpClient after = HttpClient.newBuilder().sslContext(web).build()) {
      assertThat(before.send(request, BodyHandlers.discarding()).statusCode()).isEqualTo(204);
      client.request(
          "PUT",
          "/v1/connect/intentions/exact?source=web&destination=db",
          "{\"Action\": \"deny\"}");
      assertThatThrownBy(() -> after.send(request, BodyHandlers.discarding()))
          .isInstanceOf(IOException.class);
    } finally {
      server.stop(0);
    }
  }

  private static void awaitMore(AtomicInteger connections) {
    int target = connections.get() + 12;
    Await.until(() -> connections.get() >= target);
  }

  private static final class EchoServer implements AutoCloseable {
    final BlockingQueue<Exception> failures = new LinkedBlockingQueue<>();
    private final SSLServerSocket listener;

    EchoServer(SSLContext context, boolean needClientAuth) throws IOException {
      listener =
          (SSLServerSocket)
              context
                  .getServerSocketFactory()
                  .createServerSocket(0, 50, InetAddress.getLoopbackAddress());
      listener.setNeedClientAuth(needClientAuth);
      Thread.ofPlatform().daemon().start(this::serve);
    }

    private void serve() {
      while (!listener.isClosed()) {
        try (Socket socket = listener.accept()) {
          socket.setTcpNoDelay(true);
          socket.getOutputStream().write(socket.getInputStream().read());
        } catch (IOException | IllegalStateException e) {
          failures.add(e);
        }
      }
    }

    /// Returns the server's certificate.
    X509Certificate call(SSLContext context) throws IOException {
      try (var socket =
          (SSLSocket)
              context
                  .getSocketFactory()
                  .createSocket(listener.getInetAddress(), listener.getLocalPort())) {
        socket.setTcpNoDelay(true);
        socket.getOutputStream().write(42);
        if (socket.getInputStream().read() != 42) {
          throw new IOException("no echo");
        }
        return (X509Certificate) socket.getSession().getPeerCertificates()[0];
      }
    }

    void assertRefuses(SSLContext caller, String reason) throws InterruptedException {
      assertThatThrownBy(() -> call(caller)).isInstanceOf(IOException.class);
      assertThat(failures.take()).hasMessageContaining(reason);
    }

    @Override
    public void close() throws IOException {
      listener.close();
    }
  }
}
