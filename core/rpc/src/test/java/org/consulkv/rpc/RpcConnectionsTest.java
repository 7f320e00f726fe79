package org.consulkv.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.Abandonable;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.ports.rpc.RunningCall;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RpcConnectionsTest {
  private static final Duration TIMEOUT = Duration.ofMillis(300);
  private static final Duration LONG = Duration.ofSeconds(20);

  private final RpcMethods methods = new RpcMethods();
  private final CompletableFuture<CompletableFuture<Bytes>> held = new CompletableFuture<>();
  private final RpcConnections client =
      RpcConnections.start("rpc-client", Optional::empty, RpcLimits.DEFAULT);

  @SuppressWarnings("NullAway.Init") // by the method below
  private RpcServer server;

  @BeforeEach
  void start() throws IOException {
    methods
        .on("echo", CompletableFuture::completedFuture)
        .on("refuse", request -> refused(Reason.REFUSED, request.toUtf8()))
        .on("lead", request -> refused(Reason.NO_LEADER, "not me"))
        .on(
            "break",
            request -> {
              throw new IllegalStateException("broken");
            })
        .on(
            "hold",
            request -> {
              var answer = new CompletableFuture<Bytes>();
              held.complete(answer);
              return answer;
            });
    server = RpcServer.start(local(FreePort.next()), methods, Optional::empty, RpcLimits.DEFAULT);
  }

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  @Test
  void returnsTheResponse() throws Exception {
    assertThat(call("echo", "hello").get(20, SECONDS).toUtf8()).isEqualTo("hello");
    assertThat(call("echo", "").get(20, SECONDS).isEmpty()).isTrue();
  }

  @Test
  void carriesLongMessages() throws Exception {
    Bytes request = Bytes.owning(new byte[5_000_000]);
    Bytes answer = client.call(server.address(), "echo", request, LONG).get(20, SECONDS);
    assertThat(answer).isEqualTo(request);
  }

  @Test
  void completesConcurrentCallsOutOfOrder() throws Exception {
    CompletableFuture<Bytes> waiting = call("hold", "");
    var answers = new ArrayList<CompletableFuture<Bytes>>();
    for (int i = 0; i < 1000; i++) {
      answers.add(call("echo", "call " + i));
    }
    for (int i = 0; i < 1000; i++) {
      assertThat(answers.get(i).get(20, SECONDS).toUtf8()).isEqualTo("call " + i);
    }
    assertThat(waiting).isNotDone();
    held.join().complete(Bytes.utf8("now"));
    assertThat(waiting.get(20, SECONDS).toUtf8()).isEqualTo("now");
  }

  @Test
  void failsWithTheReasonAndMessageOfTheServer() {
    assertThat(failure(call("refuse", "because"))).hasMessage("because");
    assertThat(failure(call("refuse", "because")).reason()).isEqualTo(Reason.REFUSED);
    assertThat(failure(call("lead", "")).reason()).isEqualTo(Reason.NO_LEADER);
  }

  @Test
  void failsAsLostIfTheHandlerThrows() {
    assertThat(failure(call("break", "")).reason()).isEqualTo(Reason.LOST);
  }

  @Test
  void failsForAnUnknownMethod() {
    RpcException unknown = failure(call("unheard.of", ""));
    assertThat(unknown.reason()).isEqualTo(Reason.UNREACHABLE);
    assertThat(unknown).hasMessageContaining("unknown method");
  }

  @Test
  void failsAsUnreachableIfTheConnectionIsRefused() {
    InetSocketAddress unusedPort = local(FreePort.next());
    RpcException failure = failure(client.call(unusedPort, "echo", Bytes.EMPTY, LONG));
    assertThat(failure.reason()).isEqualTo(Reason.UNREACHABLE);
    assertThat(failure).hasMessageMatching("call to \\S+: [^:]+");
  }

  @Test
  void timesOutAndCancelsTheCallOnTheServer() throws Exception {
    call("echo", "connected").get(20, SECONDS);
    var late = client.call(server.address(), "hold", Bytes.EMPTY, Duration.ofMillis(50));
    assertThat(failure(late).reason()).isEqualTo(Reason.LOST);
    assertThat(held.join()).failsWithin(LONG).withThrowableOfType(Exception.class);
  }

  @Test
  void cancelsTheCallOnTheServer() throws Exception {
    CompletableFuture<Bytes> waiting = call("hold", "");
    CompletableFuture<Bytes> answer = held.get(20, SECONDS);
    waiting.cancel(false);
    Await.until(answer::isCancelled);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void stillReceivesTheResponseToAnAbandonedCall(boolean isConnected) throws Exception {
    var running = new RunningCall();
    methods.on("write", _ -> running);
    if (isConnected) {
      call("echo", "").get(20, SECONDS);
    }
    CompletableFuture<Bytes> waiting = call("write", "");

    Abandonable.abandon(waiting);

    Await.until(running::isAbandoned);
    running.complete(Bytes.utf8("written"));
    assertThat(waiting.get(20, SECONDS).toUtf8()).isEqualTo("written");
  }

  @Test
  void theServerCancelsCallsWhenTheCallerDisconnects() throws Exception {
    CompletableFuture<Bytes> waiting = call("hold", "");
    CompletableFuture<Bytes> answer = held.get(20, SECONDS);
    client.close();
    assertThat(failure(waiting).reason()).isEqualTo(Reason.LOST);
    Await.until(answer::isCancelled);
  }

  @Test
  void reconnectsAfterTheServerWasRestarted() throws Exception {
    CompletableFuture<Bytes> waiting = call("hold", "");
    held.get(20, SECONDS);
    InetSocketAddress address = server.address();
    server.close();
    assertThat(failure(waiting).reason()).isEqualTo(Reason.LOST);
    assertThat(failure(call(address, "echo", "nobody")).reason()).isEqualTo(Reason.UNREACHABLE);
    server = RpcServer.start(address, methods, Optional::empty, RpcLimits.DEFAULT);
    assertThat(call("echo", "again").get(20, SECONDS).toUtf8()).isEqualTo("again");
  }

  @Test
  void detectsAnUnresponsiveServer() throws IOException {
    try (var silentServer = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        var withShortTimeout = withShortTimeout()) {
      RpcException failure =
          failure(
              withShortTimeout.call(local(silentServer.getLocalPort()), "echo", Bytes.EMPTY, LONG));
      assertThat(failure.reason()).isEqualTo(Reason.LOST);
      assertThat(failure).hasMessageContaining("no heartbeat");
    }
  }

  @Test
  @IntegrationTier
  void heartbeatsKeepTheConnectionOpenDuringALongCall() throws Exception {
    try (var withShortTimeout = withShortTimeout()) {
      var waiting = withShortTimeout.call(server.address(), "hold", Bytes.EMPTY, LONG);
      CompletableFuture<Bytes> answer = held.get(20, SECONDS);
      long end = System.nanoTime() + 6 * TIMEOUT.toNanos();
      Await.until(() -> System.nanoTime() > end);
      assertThat(waiting).isNotDone();
      answer.complete(Bytes.utf8("late"));
      assertThat(waiting.get(20, SECONDS).toUtf8()).isEqualTo("late");
    }
  }

  @Test
  @IntegrationTier
  void heartbeatsKeepTheConnectionOpenWhileALongRequestIsSent() throws Exception {
    Bytes request = Bytes.owning(new byte[12_000_000]);
    try (var line = new ThrottledProxy(server.address());
        var withShortTimeout = withShortTimeout()) {
      long start = System.nanoTime();
      assertThat(withShortTimeout.call(line.address(), "echo", request, LONG).get(30, SECONDS))
          .isEqualTo(request);
      assertThat(Duration.ofNanos(System.nanoTime() - start))
          .isGreaterThan(TIMEOUT.multipliedBy(4));
    }
  }

  @Test
  void resetsASilentConnectionSoThatItsCallsCannotArriveLater() throws Exception {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var withShortTimeout = withShortTimeout()) {
      var _ =
          withShortTimeout.call(
              (InetSocketAddress) silent.getLocalSocketAddress(), "echo", Bytes.EMPTY, LONG);
      try (Socket accepted = silent.accept()) {
        accepted.setSoTimeout(20_000);
        assertThatThrownBy(accepted.getInputStream()::readAllBytes).hasMessageContaining("reset");
      }
    }
  }

  @Test
  @IntegrationTier
  void aConnectionWithOnlyAHeldCallStillEndsWhenItIsSilent() throws Exception {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var withShortTimeout = withShortTimeout()) {
      var address = (InetSocketAddress) silent.getLocalSocketAddress();
      long startNanos = System.nanoTime();

      assertThat(withShortTimeout.call(address, "hold", Bytes.EMPTY, RpcClient.HELD))
          .failsWithin(Duration.ofSeconds(60))
          .withThrowableThat()
          .havingCause()
          .isInstanceOfSatisfying(
              RpcException.class, e -> assertThat(e.isConnectionRefused()).isFalse())
          .withMessageContaining("no heartbeat");
      assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
          .isGreaterThan(TIMEOUT.multipliedBy(6));
    }
  }

  @Test
  void reportsThatNoProcessListensOnAPort() {
    try (var client = withShortTimeout()) {
      var closed = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePort.next());

      assertThat(client.call(closed, "echo", Bytes.EMPTY, LONG))
          .failsWithin(Duration.ofSeconds(60))
          .withThrowableThat()
          .havingCause()
          .isInstanceOfSatisfying(
              RpcException.class, e -> assertThat(e.isConnectionRefused()).isTrue());
    }
  }

  /// Closes connections after three times [#TIMEOUT] without a heartbeat.
  private static RpcConnections withShortTimeout() {
    return RpcConnections.start("test", Optional::empty, RpcLimits.DEFAULT.withTimeout(TIMEOUT));
  }

  @Test
  void closesConnectionsWithAnotherProtocol() throws IOException {
    try (var unidentified =
        new Socket(InetAddress.getLoopbackAddress(), server.address().getPort())) {
      unidentified.setSoTimeout(20_000);
      unidentified.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(UTF_8));
      assertThat(unidentified.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void reportsAPortThatIsInUse() {
    assertThat(List.of(server.address()))
        .allSatisfy(taken ->
            org.assertj.core.api.Assertions.assertThatThrownBy(
                    () -> RpcServer.start(taken, methods, Optional::empty, RpcLimits.DEFAULT))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("cannot listen on")
                .hasMessageContaining(":" + taken.getPort()));
  }

  private CompletableFuture<Bytes> call(String method, String request) {
    return call(server.address(), method, request);
  }

  private CompletableFuture<Bytes> call(InetSocketAddress to, String method, String request) {
    return client.call(to, method, Bytes.utf8(request), LONG);
  }

  private static CompletableFuture<Bytes> refused(Reason reason, String message) {
    return CompletableFuture.failedFuture(new RpcException(reason, message));
  }

  private static InetSocketAddress local(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private static RpcException failure(CompletableFuture<Bytes> failing) {
    try {
      throw new AssertionError("answered: " + failing.get(20, SECONDS));
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RpcException expected) {
        return expected;
      }
      throw new AssertionError(e);
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void sendsLargeRequestsOverAConnectionOfTheirOwnIfAskedTo() {
    methods.on(
        "address", _ -> CompletableFuture.completedFuture(Bytes.utf8(RpcPeer.current().address())));
    Function<Integer, Bytes> sender =
        length ->
            client.call(server.address(), "address", Bytes.owning(new byte[length]), LONG).join();
    Bytes usual = sender.apply(1);
    assertThat(sender.apply(100_000)).isEqualTo(usual);

    var _ = client.separatingLargeRequests();

    assertThat(sender.apply(1)).isEqualTo(usual);
    assertThat(sender.apply(100_000)).isNotEqualTo(usual).isEqualTo(sender.apply(200_000));
  }
}
