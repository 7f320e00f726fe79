package org.consulkv.rpc;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// The protocol version, `limits.rpc_handshake_timeout` and `limits.rpc_max_conns_per_client`.
@Isolated
class RpcServerTest {
  private static final Duration SOON = Duration.ofSeconds(2);
  private static final Duration LONG = Duration.ofSeconds(20);
  private static final int READ_TIMEOUT_MILLIS = 30_000;

  private final AtomicInteger maxConnections = new AtomicInteger(100);

  @SuppressWarnings("NullAway.Init") // by the method below
  private RpcServer server;

  @BeforeEach
  void start() throws IOException {
    listen(SOON);
  }

  private void listen(Duration handshake) throws IOException {
    server =
        RpcServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            new RpcMethods().on("echo", CompletableFuture::completedFuture),
            Optional::empty,
            RpcLimits.DEFAULT.withIncoming(maxConnections::get, handshake));
  }

  @AfterEach
  void close() {
    server.close();
  }

  private Socket caller() throws IOException {
    Socket socket = new Socket();
    socket.connect(server.address());
    socket.setSoTimeout(READ_TIMEOUT_MILLIS);
    return socket;
  }

  private static boolean isClosed(Socket socket) throws IOException {
    try {
      return socket.getInputStream().read() == -1;
    } catch (SocketException reset) {
      return true;
    }
  }

  @Test
  @IntegrationTier
  void closesConnectionsWithoutARequestAfterTheHandshakeTimeout() throws Exception {
    try (Socket active = caller();
        Socket silent = caller();
        Socket slow = caller()) {
      var out = new DataOutputStream(active.getOutputStream());
      out.writeInt(Frame.MAGIC);
      out.writeByte(Frame.CALLS);
      slow.getOutputStream().write(1);
      assertThat(isClosed(silent)).isTrue();
      assertThat(isClosed(slow)).isTrue();
      out.writeInt(9);
      out.writeByte(Frame.PING);
      out.writeLong(7);
      assertThat(active.getInputStream().readNBytes(13)).hasSize(13);
    }
  }

  @Test
  void limitsTheConnectionsFromOneAddress() throws Exception {
    server.close();
    listen(LONG);
    maxConnections.set(2);
    try (var client = RpcConnections.start("rpc-client", Optional::empty, RpcLimits.DEFAULT)) {
      try (Socket first = caller()) {
        assertThat(echo(client)).isEqualTo("hello");
        try (Socket third = caller()) {
          assertThat(isClosed(third)).isTrue();
        }
        assertThat(echo(client)).isEqualTo("hello");
        assertAnswersAPing(first);

        maxConnections.set(3);
        assertThat(canCall()).isTrue();
        maxConnections.set(2);
      }
      Await.until(this::canCall);
    }
  }

  private static void assertAnswersAPing(Socket caller) throws IOException {
    var out = new DataOutputStream(caller.getOutputStream());
    out.writeInt(Frame.MAGIC);
    out.writeByte(Frame.CALLS);
    out.writeInt(9);
    out.writeByte(Frame.PING);
    out.writeLong(7);
    assertThat(caller.getInputStream().readNBytes(13)).hasSize(13);
  }

  private boolean canCall() {
    try (var client = RpcConnections.start("rpc-client", Optional::empty, RpcLimits.DEFAULT)) {
      return echo(client).equals("hello");
    } catch (Exception refused) {
      return false;
    }
  }

  private String echo(RpcConnections client) throws Exception {
    return client
        .call(server.address(), "echo", Bytes.utf8("hello"), LONG)
        .get(20, SECONDS)
        .toUtf8();
  }
}
