package org.consulkv.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StreamCallTest {
  private final RpcMethods methods = new RpcMethods();
  private final RpcConnections client =
      RpcConnections.start("rpc-client", Optional::empty, RpcLimits.DEFAULT);

  @SuppressWarnings("NullAway.Init") // by the method below
  private RpcServer server;

  @BeforeEach
  void start() throws IOException {
    methods.onStream("echo", (in, out) -> in.transferTo(out));
    methods.onStream(
        "refuse",
        (in, out) -> {
          throw new RpcException(Reason.REFUSED, "not today");
        });
    server =
        RpcServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            methods,
            Optional::empty,
            RpcLimits.DEFAULT);
  }

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  @Test
  void carriesMoreThanAMessage() throws IOException {
    byte[] content = new byte[20_000_000];
    for (int i = 0; i < content.length; i++) {
      content[i] = (byte) ((i * 31) >>> 3);
    }
    methods.onStream("keep", (in, out) -> out.write(in.readAllBytes()));
    try (InputStream answer = exchange("keep", content)) {
      assertThat(answer.readAllBytes()).isEqualTo(content);
    }
  }

  /// The caller may produce the rest of the request slowly.
  @Test
  void theServerStartsBeforeTheWholeRequestIsSent() throws IOException {
    var begun = new CompletableFuture<Void>();
    methods.onStream(
        "late",
        (in, out) -> {
          begun.complete(null);
          in.transferTo(out);
        });
    var request =
        new FilterInputStream(new ByteArrayInputStream("x".getBytes(UTF_8))) {
          @Override
          public int read(byte[] target, int offset, int length) throws IOException {
            begun.orTimeout(20, TimeUnit.SECONDS).join();
            return super.read(target, offset, length);
          }
        };
    try (InputStream answer = client.exchange(server.address(), "late", request)) {
      assertThat(answer.readAllBytes()).isEqualTo("x".getBytes(UTF_8));
    }
  }

  @Test
  void carriesAnEmptyRequestAndResponse() throws IOException {
    try (InputStream answer = exchange("echo", new byte[0])) {
      assertThat(answer.readAllBytes()).isEmpty();
    }
  }

  @Test
  void canBeRefusedWhileTheRequestIsBeingSent() {
    assertThatThrownBy(() -> exchange("refuse", new byte[5_000_000]))
        .isInstanceOfSatisfying(
            RpcException.class, e -> assertThat(e.reason()).isEqualTo(Reason.REFUSED))
        .hasMessage("not today");
  }

  @Test
  void failsAsLostIfTheHandlerThrowsDuringTheResponse() throws IOException {
    methods.onStream(
        "break",
        (in, out) -> {
          out.write("half".getBytes(UTF_8));
          throw new IOException("broken");
        });
    try (InputStream answer = exchange("break", new byte[0])) {
      assertThat(answer.readNBytes(4)).isEqualTo("half".getBytes(UTF_8));
      assertThatThrownBy(answer::read)
          .isInstanceOfSatisfying(
              RpcException.class, e -> assertThat(e.reason()).isEqualTo(Reason.LOST));
    }
  }

  @Test
  void theHandlerFailsWhenTheCallerClosesTheResponse() throws Exception {
    var ended = new CompletableFuture<Exception>();
    methods.onStream(
        "endless",
        (in, out) -> {
          byte[] chunk = new byte[1000];
          try {
            while (true) {
              out.write(chunk);
            }
          } catch (IOException e) {
            ended.complete(e);
            throw e;
          }
        });
    try (InputStream answer = exchange("endless", new byte[0])) {
      assertThat(answer.readNBytes(1_000_000)).hasSize(1_000_000);
    }
    assertThat(ended.get(20, TimeUnit.SECONDS)).isNotNull();
  }

  @Test
  void failsAsUnreachableIfTheConnectionIsRefused() {
    server.close();
    assertThatThrownBy(() -> exchange("echo", new byte[0]))
        .isInstanceOfSatisfying(
            RpcException.class, e -> assertThat(e.reason()).isEqualTo(Reason.UNREACHABLE));
  }

  /// Hundreds of agents fetch a long response at the same time after it has changed.
  @Test
  void letsTheCallerRetryIfTooManyStreamsAreOpen() throws IOException {
    RpcLimits usual = RpcLimits.DEFAULT;
    var noStreams =
        new RpcLimits(
            usual.messageBytes(),
            usual.callsPerConnection(),
            usual.connections(),
            usual.connectionsPerAddress(),
            usual.handshakeTimeout(),
            0,
            usual.connectTimeout(),
            usual.heartbeatInterval(),
            usual.stallTimeout(),
            usual.idleTimeout());
    var bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (RpcServer full = RpcServer.start(bind, new RpcMethods(), Optional::empty, noStreams);
        RpcConnections client = RpcConnections.start("late", Optional::empty, usual)) {
      assertThatThrownBy(
              () -> client.exchange(full.address(), "echo", InputStream.nullInputStream()))
          .isInstanceOfSatisfying(
              RpcException.class, e -> assertThat(e.reason()).isEqualTo(Reason.UNREACHABLE))
          .hasMessageContaining("too many streams");
    }
  }

  @Test
  void timesOutIfTheServerReadsNothing() throws IOException {
    RpcLimits usual = RpcLimits.DEFAULT;
    var shortTimeout =
        new RpcLimits(
            usual.messageBytes(),
            usual.callsPerConnection(),
            usual.connections(),
            usual.connectionsPerAddress(),
            usual.handshakeTimeout(),
            usual.streams(),
            usual.connectTimeout(),
            usual.heartbeatInterval(),
            Duration.ofMillis(300),
            usual.idleTimeout());
    try (ServerSocket stopped = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        RpcConnections client = RpcConnections.start("hasty", Optional::empty, shortTimeout)) {
      var to = (InetSocketAddress) stopped.getLocalSocketAddress();
      var request = new ByteArrayInputStream(new byte[20_000_000]);
      assertThatThrownBy(() -> client.exchange(to, "echo", request))
          .isInstanceOfSatisfying(
              RpcException.class, e -> assertThat(e.reason()).isEqualTo(Reason.LOST))
          .hasMessageEndingWith("timed out: the other agent read nothing for PT0.3S");
    }
  }

  /// Closing the connection makes the write fail before the call of close returns.
  @Test
  void reportsTheTimeoutEvenIfClosingTheConnectionTakesLong() {
    var closing = new CountDownLatch(1);
    var over = new CountDownLatch(1);
    var connection =
        new Socket() {
          @Override
          public void close() {
            closing.countDown();
            await(over);
          }
        };
    var stuck =
        new OutputStream() {
          @Override
          public void write(int one) throws IOException {
            await(closing);
            throw new IOException("closed");
          }
        };
    var watched = new StalledWriteDetector(stuck, connection, Duration.ofMillis(1));
    try {
      assertThatThrownBy(() -> watched.write(new byte[1], 0, 1))
          .hasMessage("timed out: the other agent read nothing for PT0.001S");
    } finally {
      over.countDown();
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      assertThat(latch.await(20, TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private InputStream exchange(String method, byte[] request) throws IOException {
    return client.exchange(server.address(), method, new ByteArrayInputStream(request));
  }

  @Test
  void continuesWhileTheLoopsOfCallsAreBusy() throws IOException {
    var released = new CompletableFuture<Bytes>();
    var loops = new ConcurrentHashMap<Thread, Boolean>();
    methods.on(
        "hold",
        _ -> {
          loops.put(Thread.currentThread(), true);
          return CompletableFuture.completedFuture(released.join());
        });
    var begun = new CompletableFuture<Boolean>();
    var held = new CompletableFuture<Boolean>();
    methods.onStream(
        "late",
        (_, out) -> {
          out.write(1);
          begun.complete(true);
          var _ = held.join();
          out.write(2);
        });
    int count = Math.min(Runtime.getRuntime().availableProcessors(), 4);
    List<RpcConnections> callers =
        Stream.generate(
                () -> RpcConnections.start("rpc-client", Optional::empty, RpcLimits.DEFAULT))
            .limit(count)
            .toList();

    // They connect first, because one of the loops accepts the connections.
    methods.on("ping", CompletableFuture::completedFuture);
    callers.forEach(
        caller -> caller.call(server.address(), "ping", Bytes.EMPTY, Duration.ofMinutes(1)).join());

    try (InputStream answer = exchange("late", new byte[0])) {
      var _ = begun.join();
      callers.forEach(caller -> {
        var _ = caller.call(server.address(), "hold", Bytes.EMPTY, Duration.ofMinutes(1));
      });
      Await.until(() -> loops.keySet().stream().count() == count);
      held.complete(true);

      assertThat(answer.readAllBytes()).containsExactly(1, 2);
    } finally {
      released.complete(Bytes.EMPTY);
      callers.forEach(RpcConnections::close);
    }
  }
}
