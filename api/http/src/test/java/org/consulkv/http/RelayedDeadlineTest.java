package org.consulkv.http;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawHttp2Client;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemTimers;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.routing.router.Router.Leadership;
import org.consulkv.rpc.RpcConnections;
import org.consulkv.rpc.RpcLimits;
import org.consulkv.rpc.RpcServer;
import org.consulkv.server.Server;
import org.consulkv.server.engine.gateway.Deadline;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The envelope of a write on the leader, after a client agent and a follower have relayed it. All
/// three have an audit log, and are connected by sockets.
class RelayedDeadlineTest {
  private static final String PATH = "/v1/held";
  private static final Duration CLIENT_TIMEOUT = Duration.ofMinutes(5);

  private final Deque<AutoCloseable> parts = new ArrayDeque<>();
  private final SystemTimers timers = closing(new SystemTimers());
  private final RpcClient sockets =
      closing(RpcConnections.start("rpc-client", Optional::empty, RpcLimits.DEFAULT));
  private final BlockingQueue<ApiRequest> held = new LinkedBlockingQueue<>();

  @SuppressWarnings("NullAway.Init") // by the method below
  private SocketAddress clientAgent;

  /// Adds a write that the test answers.
  private final class HeldWrites implements ApiExtension {
    @Override
    public void addRoutes(Routes routes, ReadHandler reading) {
      routes.at(PATH).on("PUT", RouteGuard.NONE, held::add);
    }
  }

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    var leader = closing(new RunningApi(new TestNetwork(), "leader", "dc1", audit(folder, "l")));
    leader.agent.extensions().add(new HeldWrites());

    Server following =
        closing(
            ForwardingCluster.follower(new DirectLog<>(new Store()), timers, AclSettings.DISABLED));
    var follower =
        new FakeAgent(
            RunningApi.config("follower", "dc1", audit(folder, "f"), timeout(Duration.ofHours(1))),
            Optional.of(following),
            networkOf("leader", leader.agent).router("dc1", TestNetwork.led("leader"), timers),
            timers);
    serve(follower);

    clientAgent =
        serve(
            new FakeAgent(
                RunningApi.config("client", "dc1", audit(folder, "c"), timeout(CLIENT_TIMEOUT)),
                Optional.empty(),
                networkOf("follower", follower).router("dc1", Leadership.NONE, timers),
                timers));
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable part : parts) {
      part.close();
    }
  }

  @Test
  void hasTheDeadlineOfTheFirstAgentAlthoughTheFollowerWouldWaitLonger() throws Exception {
    try (RawClient client = RawClient.to(clientAgent)) {
      long beforeNanos = new SystemClock().nanos();
      client.put(PATH, "");
      ApiRequest write = nextWrite();
      long afterNanos = new SystemClock().nanos();

      assertThat(deadline(write).nanos().orElseThrow() - CLIENT_TIMEOUT.toNanos())
          .isBetween(beforeNanos, afterNanos);
      write.ok();
    }
  }

  /// A large body waits for its turn before it is sent.
  @ParameterizedTest
  @ValueSource(ints = {1, 100_000})
  void learnsThatTheClientHasClosedItsConnection(int bodyBytes) throws Exception {
    ApiRequest write;
    try (RawClient client = RawClient.to(clientAgent)) {
      client.put(PATH, "x".repeat(bodyBytes));
      write = nextWrite();
      assertThat(hasCallerLeft(write)).isFalse();
    }

    Await.until(() -> hasCallerLeft(write));
    write.ok();
  }

  @Test
  void stillAnswersAClientThatHasClosedItsHalfOfTheConnection() throws Exception {
    try (RawClient client = RawClient.to(clientAgent)) {
      client.put(PATH, "");
      ApiRequest write = nextWrite();

      client.shutdownOutput();
      Await.until(() -> hasCallerLeft(write));
      write.ok();

      assertThat(client.answer().status()).isEqualTo(200);
    }
  }

  @Test
  void learnsOfAClientThatHadLeftBeforeItsWriteWasSent() throws Exception {
    try (RawClient client = RawClient.to(clientAgent)) {
      // A slow agent drops the first request of a connection whose client has left.
      client.put(PATH, "");
      nextWrite().ok();
      assertThat(client.answer().status()).isEqualTo(200);

      client.put(PATH, "").put(PATH, "").shutdownOutput();
      ApiRequest first = nextWrite();
      Await.until(() -> hasCallerLeft(first));
      first.ok();

      ApiRequest second = nextWrite();
      Await.until(() -> hasCallerLeft(second));
      second.ok();

      assertThat(client.answer().status()).isEqualTo(200);
      assertThat(client.answer().status()).isEqualTo(200);
    }
  }

  @Test
  void learnsOfAResetOnlyForItsOwnStream() throws Exception {
    try (var client = new RawHttp2Client(clientAgent, 1 << 20)) {
      RawHttp2Client.Stream staying = client.request("PUT", PATH, true);
      ApiRequest awaited = nextWrite();
      RawHttp2Client.Stream leaving = client.request("PUT", PATH, true);
      ApiRequest abandoned = nextWrite();

      leaving.reset();

      Await.until(() -> hasCallerLeft(abandoned));
      assertThat(hasCallerLeft(awaited)).isFalse();
      abandoned.ok();
      awaited.ok();
      assertThat(staying.status()).isEqualTo(200);
    }
  }

  private ApiRequest nextWrite() throws InterruptedException {
    ApiRequest write = Objects.requireNonNull(held.poll(60, SECONDS), "no write has arrived");
    assertThat(write.api().config().nodeName()).isEqualTo("leader");
    return write;
  }

  private static Deadline deadline(ApiRequest write) {
    return write.passes().admitted().envelope().deadline();
  }

  private static boolean hasCallerLeft(ApiRequest write) {
    return CompletableFuture.supplyAsync(
            deadline(write).hasCallerLeft()::getAsBoolean, write.exchange().loop())
        .join();
  }

  private SocketAddress serve(FakeAgent agent) throws IOException {
    agent.extensions().add(new HeldWrites());
    var address = new ListenAddress.Tcp("127.0.0.1", 0);
    return closing(HttpServer.start(agent, List.of(address), List.of())).addresses().getFirst();
  }

  /// Returns a network with only this server, whose calls go through a socket.
  private TestNetwork networkOf(String name, FakeAgent server) throws IOException {
    var any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    InetSocketAddress port =
        closing(RpcServer.start(any, server.rpc(), Optional::empty, RpcLimits.DEFAULT)).address();
    var proxy = new RpcMethods();
    for (String method : server.rpc().names()) {
      proxy.on(method, request -> sockets.call(port, method, request, RpcClient.HELD));
    }
    var network = new TestNetwork();
    network.add(name, "dc1", proxy);
    return network;
  }

  private static String audit(Path folder, String file) {
    return "audit { enabled = true sink \"s\" { path = \"%s\" } }".formatted(folder.resolve(file));
  }

  private static String timeout(Duration limit) {
    return "limits { rpc_client_timeout = \"%ds\" }".formatted(limit.toSeconds());
  }

  private <T extends AutoCloseable> T closing(T part) {
    parts.push(part);
    return part;
  }
}
