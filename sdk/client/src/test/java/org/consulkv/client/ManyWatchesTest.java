package org.consulkv.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.consulkv.embedded.EmbeddedAgent;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.consulkv.testkit.tls.Identity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A client with more watches than the 200 connections that an agent accepts from one address.
@Timeout(120)
@ProcessTier
@SuppressWarnings("NullAway.Init") // each test calls `start`
class ManyWatchesTest {
  private static final int WATCHES = 300;
  private static final Registration.Options NO_DRAIN =
      Registration.Options.DEFAULT.withDrain(Duration.ZERO);

  @TempDir Path directory;

  private final List<AutoCloseable> resources = new ArrayList<>();
  private final Queue<RuntimeException> errors = new ConcurrentLinkedQueue<>();
  private final Map<Integer, String> seen = new ConcurrentHashMap<>();
  private EmbeddedAgent agent;
  private Relay relay;
  private ConsulClient client;

  /// Another process on the same machine.
  private ConsulClient other;

  @AfterEach
  void stop() throws Exception {
    Collections.reverse(resources);
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "https"})
  void watchesLeaveConnectionsForOtherProcessesAndForHeartbeats(String scheme) throws Exception {
    start(scheme, "");
    watch(WATCHES);
    changeAndAwait("1");
    try (ConsulClient late = connect(agent.address()).build()) {
      assertThat(late.kv().getText("a/key")).contains("1");
    }

    client.services().register(instance("web", 1), NO_DRAIN.withTtl(Duration.ofSeconds(3)));
    FencedLock lock = client.locks().withTtl(Duration.ofSeconds(10)).acquire("lock");
    changeAndAwait("2");
    Await.until(() -> passing("web") == 1);
    assertThat(lock.isHeld()).isTrue();
    String session = other.kv().get("lock").flatMap(KvEntry::session).orElseThrow();
    other.request("PUT", "/v1/session/destroy/" + session, "");
    Await.until(() -> lock.ended().isDone());

    assertThat(relay.most).hasValueLessThanOrEqualTo(scheme.equals("https") ? 30 : 100);
    assertThat(errors.stream().anyMatch(error -> error.toString().contains("in rotation")))
        .isEqualTo(scheme.equals("http"));
  }

  @Test
  void aStreamInRotationGetsEachChangeOnceAndInOrder() throws Exception {
    start("http", "");
    IntStream.range(0, 100).forEach(i -> client.kv().stream("idle/", changes -> {}));
    Queue<String> values = new ConcurrentLinkedQueue<>();
    client.kv().stream("a/", it -> it.written().forEach(entry -> values.add(entry.text())));

    List<String> written = IntStream.range(0, 200).mapToObj(Integer::toString).toList();
    written.forEach(value -> other.kv().put("a/key", value));

    Await.until(() -> values.contains("199"));
    assertThat(values).containsExactlyElementsOf(written);
    assertThat(relay.most).hasValueLessThanOrEqualTo(100);
  }

  @Test
  void presenceTakesTheConnectionsOfWatches() throws Exception {
    start("http", "");
    watch(110);
    for (int port = 1; port <= 50; port++) {
      client.services().register(instance("web", port), NO_DRAIN.withTtl(Duration.ofHours(1)));
    }
    changeAndAwait("1");
    Await.until(() -> relay.presences.get() == 50);
    assertThat(relay.most).hasValueLessThanOrEqualTo(100);
    assertThat(errors).singleElement().asString().contains("in rotation");

    relay.close();

    Await.until(() -> passing("web") == 0);
  }

  @Test
  void anonymousStreamsAreNotSharedBecauseTheAgentCountsThemAsConnections() throws Exception {
    start(
        "https",
        "acl { enabled = true, default_policy = \"deny\", tokens { initial_management = \"root\" }"
            + " }");
    String rules = "key_prefix \\\"\\\" { policy = \\\"read\\\" }";
    other.request("PUT", "/v1/acl/policy", "{\"Name\":\"read\",\"Rules\":\"" + rules + "\"}");
    other.request(
        "PUT",
        "/v1/acl/token/00000000-0000-0000-0000-000000000002",
        "{\"Policies\":[{\"Name\":\"read\"}]}");
    IntStream.range(0, 210).forEach(this::watchKey);

    changeAndAwait("1");

    Await.until(() -> errors.peek() != null);
    assertThat(errors).singleElement().asString().contains("in rotation");
  }

  @Test
  void watchesOpenFewConnectionsAfterTheSharedOnesWereClosed() throws Exception {
    start("https", "");
    IntStream.range(0, WATCHES).forEach(this::watchKey);
    changeAndAwait("1");

    relay.disconnect();

    changeAndAwait("2");
    changeAndAwait("3");
    assertThat(relay.most).hasValueLessThanOrEqualTo(100);
  }

  @Test
  void watchesLeaveASharedConnectionThatIsHalfOpen() throws Exception {
    start("https", "");
    client = connect(relay.address("https")).timeout(Duration.ofSeconds(2)).build();
    resources.add(client);
    IntStream.range(0, 3).forEach(this::watchKey); // the first two have sockets of their own
    changeAndAwait("1");

    relay.silence();

    changeAndAwait("2");
    changeAndAwait("3");
    int beforeReplacement = relay.accepted.get();
    Await.until(() -> relay.accepted.get() > beforeReplacement);
    changeAndAwait("4");
  }

  private void start(String scheme, String settings) throws IOException, GeneralSecurityException {
    Identity authority = Identity.selfSigned("authority", Identity.CA);
    Identity server = authority.issue("server", Identity.names("127.0.0.1"));
    Files.writeString(directory.resolve("ca.pem"), authority.certificatePem());
    Path pem =
        Files.writeString(directory.resolve("key.pem"), server.keyPem() + server.certificatePem());
    String tls =
        """
        ports { http = -1, https = %d }
        tls { https { cert_file = "%s", key_file = "%2$s" } }
        """
            .formatted(FreePort.next(), pem);
    agent = EmbeddedAgent.builder().config((scheme.equals("https") ? tls : "") + settings).start();
    resources.add(agent);
    relay = new Relay(agent.address().getPort());
    other = connect(agent.address()).token("root").build();
    client = connect(relay.address(scheme)).build();
    resources.addAll(List.of(relay, other, client));
  }

  private ConsulClient.Builder connect(URI address) {
    return ConsulClient.builder(address)
        .caCertificates(directory.resolve("ca.pem"))
        .onError(errors::add);
  }

  /// Starts watches of keys, streams, and balancers.
  private void watch(int count) {
    for (int i = 0; i < count; i++) {
      int number = i;
      switch (i % 3) {
        case 0 -> watchKey(number);
        case 1 -> {
          seen.put(number, "");
          client.kv().stream(
              "a/", it -> it.written().forEach(entry -> seen.put(number, entry.text())));
        }
        default -> client.services().balancer("service" + number);
      }
    }
  }

  private void watchKey(int number) {
    client.kv().watch("a/key", entry -> seen.put(number, entry.map(KvEntry::text).orElse("")));
  }

  private void changeAndAwait(String value) {
    other.kv().put("a/key", value);
    Await.until(
        Duration.ofSeconds(60),
        () -> seen.values().stream().allMatch(value::equals),
        () -> "not all watches have seen " + value + ": " + errors);
  }

  private int passing(String service) {
    return other.services().healthy(service).size();
  }

  private static ServiceInstance instance(String service, int port) {
    return ServiceInstance.of(service, "10.0.0.1", port);
  }

  /// Forwards TCP to the agent, and counts the connections.
  ///
  /// Threading: thread-safe; each direction of a connection has a thread.
  private static final class Relay implements AutoCloseable {
    private final ServerSocket listener =
        new ServerSocket(0, 1000, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Set<Socket> silent = ConcurrentHashMap.newKeySet();
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger most = new AtomicInteger();
    private final AtomicInteger accepted = new AtomicInteger();
    private final AtomicInteger presences = new AtomicInteger();

    private interface Io {
      void run() throws IOException;
    }

    Relay(int port) throws IOException {
      inBackground(() -> {
        while (true) {
          Socket caller = listener.accept();
          Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
          sockets.addAll(List.of(caller, server));
          accepted.incrementAndGet();
          most.accumulateAndGet(open.incrementAndGet(), Math::max);
          inBackground(() -> copy(server, caller, () -> {}));
          inBackground(() -> copy(caller, server, open::decrementAndGet));
        }
      });
    }

    URI address(String scheme) {
      return URI.create(scheme + "://127.0.0.1:" + listener.getLocalPort());
    }

    /// Drops all further data of the connections that are open now.
    void silence() {
      silent.addAll(sockets);
    }

    void disconnect() throws IOException {
      for (Socket socket : List.copyOf(sockets)) {
        socket.close();
      }
    }

    private void copy(Socket from, Socket to, Runnable onEnd) throws IOException {
      try (from;
          to) {
        to.setTcpNoDelay(true);
        byte[] data = new byte[8192];
        for (int size; (size = from.getInputStream().read(data)) >= 0; ) {
          if (new String(data, 0, size, ISO_8859_1).contains("presence= HTTP/1.1")) {
            presences.incrementAndGet();
          }
          if (!silent.contains(from)) {
            to.getOutputStream().write(data, 0, size);
          }
        }
      } finally {
        sockets.remove(from);
        onEnd.run();
      }
    }

    private static void inBackground(Io work) {
      Thread thread =
          new Thread(() -> {
            try {
              work.run();
            } catch (IOException expected) {
              // The test, the client or the agent has closed the socket.
            }
          });
      thread.setDaemon(true);
      thread.start();
    }

    @Override
    public void close() throws IOException {
      listener.close();
      disconnect();
    }
  }
}
