package org.consulkv.interop.rpc.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.base.tls.CertificateVerifier;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.rpc.RpcLimits;
import org.consulkv.rpc.RpcServer;
import org.consulkv.rpc.RpcTls;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.testkit.tier.IntegrationTier;
import org.consulkv.testkit.tls.Identity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// First bytes and snapshots, on a real port.
class ConsulProtocolTest {
  private static final byte[] CALL =
      new MsgWriter().map(1).text("ServiceMethod").text("Test.Count").map(0).toBytes().shared();
  private static final Snapshots NO_API = (_, _, _) -> {};

  private static final Bytes SAVED =
      Snapshots.reply("", 90, new ReplicaStatus.Contact(true, Duration.ZERO));

  private final AtomicInteger executed = new AtomicInteger();

  @Test
  void executesCallsWithoutTheMultiplexer() throws IOException {
    try (RpcServer server = start(Optional.empty(), NO_API);
        Socket socket = send(server, 0, CALL)) {
      assertThat(socket.getInputStream().read()).isEqualTo(0x83);
      assertThat(executed).hasValue(1);
    }
  }

  /// 3 and 7 need a certificate, which this server lacks.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 6, 7, 9, 255})
  void refusesOtherBytes(int first) throws IOException {
    try (RpcServer server = start(Optional.empty(), NO_API)) {
      assertRefused(send(server, first, CALL));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4, 5, 7, 8})
  void refusesCallersWithoutACertificateWithVerifyIncoming(int first) throws Exception {
    var tls =
        new RpcTls(
            SSLContext.getDefault(),
            true,
            true,
            List.of(),
            List.of(),
            List.of(),
            null,
            RpcTls.CallerPolicy.ALL_SERVERS);
    try (RpcServer server = start(Optional.of(tls), NO_API)) {
      assertRefused(send(server, first, CALL));
    }
  }

  @Test
  @IntegrationTier
  void closesAConnectionWhenItsCertificateExpires() throws Exception {
    Identity authority = Identity.selfSigned("ca", Identity.CA);
    var trust = new CertificateVerifier(List.of(authority.certificate()));
    var tls =
        new RpcTls(
            authority.issue("server").context(trust),
            true,
            true,
            List.of(),
            List.of(),
            List.of(),
            null,
            RpcTls.CallerPolicy.ALL_SERVERS);
    try (RpcServer server = start(Optional.of(tls), NO_API)) {
      Identity member = authority.issueFor(Duration.ofSeconds(6), "member");
      SSLSocketFactory sockets = member.context(trust).getSocketFactory();
      try (Socket socket = sockets.createSocket(send(server, 3, new byte[0]), "", 0, true)) {
        socket.getOutputStream().write(0);
        socket.getOutputStream().write(CALL);
        assertThat(socket.getInputStream().read()).isEqualTo(0x83);

        member.awaitExpiry();

        var _ = socket.getInputStream().readAllBytes(); // times out if it stays open
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, 4, 5, 7, 8})
  void refusesAllBytesOfConsulUnlessThePortIsShared(int first) throws IOException {
    try (RpcServer server = listen(counting(), Optional.empty())) {
      assertRefused(send(server, first, CALL));
    }
  }

  @Test
  @IntegrationTier
  void closesASnapshotConnectionWithoutARequest() throws IOException {
    try (RpcServer server = start(Optional.empty(), NO_API)) {
      assertRefused(send(server, 5, new byte[] {(byte) 0x84}));
    }
  }

  @Test
  void refusesASaveAsRecorded() throws IOException {
    Snapshots api =
        (_, _, _) -> {
          throw new ApiException(ErrorKind.FORBIDDEN, "Permission denied");
        };

    assertThat(exchange(recorded(1), new byte[0], api)).isEqualTo(hex(recorded(1), "reply_hex"));
  }

  @Test
  void savesAsRecorded() throws IOException {
    byte[] archive = "archive".repeat(1 << 20).getBytes(UTF_8);
    Snapshots api = (_, _, receiver) -> receiver.begin(SAVED).write(archive);

    assertThat(exchange(recorded(2), new byte[0], api))
        .isEqualTo(hex(recorded(2), "reply_hex").concat(Bytes.owning(archive)));
  }

  @Test
  void restoresAsRecorded() throws IOException {
    byte[] archive = "archive".repeat(1 << 20).getBytes(UTF_8);
    var restored = new CompletableFuture<Bytes>();
    Snapshots api =
        (_, body, receiver) -> {
          restored.complete(Bytes.owning(body.readAllBytes()));
          receiver.begin(Snapshots.reply("", 0, ReplicaStatus.Contact.NONE));
        };

    assertThat(exchange(recorded(3), archive, api)).isEqualTo(hex(recorded(3), "reply_hex"));
    assertThat(restored).isCompletedWithValue(Bytes.owning(archive));
  }

  @Test
  void resetsTheConnectionIfASaveFailsAfterItsReply() {
    Snapshots api =
        (_, _, receiver) -> {
          receiver.begin(SAVED).write(1);
          throw new IOException("the leader is gone");
        };

    assertThatIOException().isThrownBy(() -> exchange(recorded(2), new byte[0], api));
  }

  private Bytes exchange(JsonNode recorded, byte[] archive, Snapshots api) throws IOException {
    try (RpcServer server = start(Optional.empty(), api);
        Socket socket = send(server, 5, hex(recorded, "request_hex").shared())) {
      socket.getOutputStream().write(archive);
      socket.shutdownOutput();
      return Bytes.owning(socket.getInputStream().readAllBytes());
    }
  }

  private static JsonNode recorded(int line) throws IOException {
    try (InputStream in =
        requireNonNull(ConsulProtocolTest.class.getResourceAsStream("connections.jsonl"))) {
      List<String> lines = new String(in.readAllBytes(), UTF_8).lines().toList();
      return new ObjectMapper().readTree(lines.get(line));
    }
  }

  private static Bytes hex(JsonNode recorded, String field) {
    return Bytes.owning(HexFormat.of().parseHex(recorded.required(field).asString()));
  }

  private void assertRefused(Socket socket) throws IOException {
    try (socket) {
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    } catch (SocketException reset) {
      assertThat(reset).hasMessageContaining("reset");
    }
    assertThat(executed).hasValue(0);
  }

  private RpcMethods counting() {
    return new RpcMethods()
        .openTo(CallerRole.ANONYMOUS)
        .on(
            "Test.Count",
            body -> {
              executed.incrementAndGet();
              return CompletableFuture.completedFuture(body);
            });
  }

  private RpcServer start(Optional<RpcTls> tls, Snapshots api) throws IOException {
    var own = new RpcMethods();
    own.sharePortWith(
        new ConsulProtocol(() -> false, counting(), api, (_, _) -> executed.incrementAndGet()));
    return listen(own, tls);
  }

  private static RpcServer listen(RpcMethods own, Optional<RpcTls> tls) throws IOException {
    return RpcServer.start(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        own,
        () -> tls,
        RpcLimits.DEFAULT.withIncoming(() -> 0, Duration.ofSeconds(2)));
  }

  private static Socket send(RpcServer server, int first, byte[] rest) throws IOException {
    var socket = new Socket();
    socket.setReceiveBufferSize(16 << 10); // so that the server has to wait for a long response
    socket.connect(server.address());
    socket.setSoTimeout(20_000);
    Bytes all = Bytes.owning(new byte[] {(byte) first}).concat(Bytes.owning(rest));
    socket.getOutputStream().write(all.shared());
    return socket;
  }
}
