package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgScanner;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.base.release.ConsulRelease;
import org.consulkv.gossip.net.GossipPool;
import org.consulkv.gossip.net.PoolConfig;
import org.consulkv.gossip.serf.Keyring;
import org.consulkv.gossip.serf.SerfConfig;
import org.consulkv.gossip.swim.ProtocolVersions;
import org.consulkv.gossip.swim.SwimConfig;
import org.consulkv.interop.rpc.wire.Shape;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;

/// Connects [ImitatedAgent]s to a server as real agents connect. Each release has a member in the
/// gossip pool at an address of its own, and calls the server port from there through the
/// multiplexer. The server must not stand by.
///
/// Threading: confined to the thread of the test.
final class ImitatedPool implements AutoCloseable {
  private static final int MULTIPLEXED = 4;
  private static final int DATA = 0;
  private static final int WINDOW_UPDATE = 1;
  private static final int OPEN = 1;
  private static final int STREAM = 1;
  private static final int TIMEOUT_MILLIS = 30_000;

  private final TestAgent server;
  private final Map<Integer, GossipPool> members = new HashMap<>();

  ImitatedPool(TestAgent server) {
    this.server = server;
  }

  /// Returns an agent whose release the server knows. Its calls return when they are answered.
  ///
  /// @param minor 16 for Consul 1.16
  ImitatedAgent agent(int minor, String token) {
    String ip = "127.0.0." + minor;
    members.computeIfAbsent(minor, _ -> join(ip, "1." + minor + ".4:0a1b2c3d"));
    return new ImitatedAgent(
        new ConsulCaller((method, request) -> call(ip, method, request)), minor, token);
  }

  private GossipPool join(String ip, String build) {
    GossipPool member = member(ip, build);
    server.agent.join(member.address().toString(), false);
    var releases = server.takeover().orElseThrow().cluster().agentReleases();
    Await.until(() -> releases.at(ip).equals(ConsulRelease.parse(build).orElseThrow()));
    return member;
  }

  /// Starts a member with the tags of a client agent of Consul.
  static GossipPool member(String ip, String build) {
    String id = UUID.randomUUID().toString();
    var config =
        new PoolConfig(
            SerfConfig.of(SwimConfig.LAN),
            "agent-" + ip.replace('.', '-'),
            new InetSocketAddress(InetAddress.ofLiteral(ip), FreePort.next()),
            null,
            Map.of("role", "node", "dc", "dc1", "segment", "", "build", build, "id", id),
            ProtocolVersions.OURS,
            true,
            PoolConfig.EncryptionMode.FULL,
            Duration.ofSeconds(30),
            PoolConfig.MemberAdmission.ALL,
            null,
            false);
    try {
      return GossipPool.start(
          config, Keyring.NONE, new SystemClock(), new SystemRandomSource(), _ -> {});
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start a member at " + ip, e);
    }
  }

  private CompletableFuture<Bytes> call(String ip, String method, Bytes request) {
    var header = new MsgWriter().map(2).text("Seq").unsigned(1).text("ServiceMethod").text(method);
    try (var socket =
        new Socket(
            InetAddress.getLoopbackAddress(), server.serverPort, InetAddress.ofLiteral(ip), 0)) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      var frames = new ByteArrayOutputStream();
      var out = new DataOutputStream(frames);
      Bytes message = header.append(request).toBytes();
      out.writeByte(MULTIPLEXED);
      writeHeader(out, WINDOW_UPDATE, OPEN, 0);
      writeHeader(out, DATA, 0, message.length());
      out.write(message.shared());
      frames.writeTo(socket.getOutputStream());
      return body(method, readReply(new DataInputStream(socket.getInputStream())));
    } catch (IOException | MalformedException e) {
      throw new AssertionError("cannot call " + method + " from " + ip, e);
    }
  }

  private static void writeHeader(DataOutputStream out, int type, int flags, int length)
      throws IOException {
    out.writeShort(type); // the first byte is the version, 0
    out.writeShort(flags);
    out.writeInt(STREAM);
    out.writeInt(length);
  }

  /// Reads the header and the body of a reply, which must fit into the first window.
  private static byte[] readReply(DataInputStream in) throws IOException, MalformedException {
    var reply = new ByteArrayOutputStream();
    var scanner = new MsgScanner();
    scanner.expect(2);
    while (!scanner.scan(reply.toByteArray(), reply.size()) || scanner.position() > reply.size()) {
      int type = in.readUnsignedShort();
      in.skipNBytes(Short.BYTES + Integer.BYTES); // flags and stream
      int length = in.readInt();
      if (type == DATA) {
        reply.write(in.readNBytes(length));
      }
    }
    return reply.toByteArray();
  }

  private static CompletableFuture<Bytes> body(String method, byte[] reply)
      throws MalformedException {
    var scanner = new MsgScanner();
    scanner.expect(1);
    boolean _ = scanner.scan(reply, reply.length);
    int end = (int) scanner.position();
    var header = WireDecoder.decode(Shape.Scalar.ANY, Bytes.owning(Arrays.copyOf(reply, end)));
    assertThat(header.path("ServiceMethod").asString()).isEqualTo(method);
    String error = header.path("Error").asString();
    return error.isEmpty()
        ? CompletableFuture.completedFuture(
            Bytes.owning(Arrays.copyOfRange(reply, end, reply.length)))
        : CompletableFuture.failedFuture(new ConsulCaller.ErrorReply(error));
  }

  @Override
  public void close() throws IOException {
    for (GossipPool member : members.values()) {
      member.close();
    }
  }
}
