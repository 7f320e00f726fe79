package org.consulkv.interop.rpc.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.interop.rpc.transport.YamuxCodec.ACK;
import static org.consulkv.interop.rpc.transport.YamuxCodec.DATA;
import static org.consulkv.interop.rpc.transport.YamuxCodec.FIN;
import static org.consulkv.interop.rpc.transport.YamuxCodec.GO_AWAY;
import static org.consulkv.interop.rpc.transport.YamuxCodec.PING;
import static org.consulkv.interop.rpc.transport.YamuxCodec.RST;
import static org.consulkv.interop.rpc.transport.YamuxCodec.SYN;
import static org.consulkv.interop.rpc.transport.YamuxCodec.WINDOW_BYTES;
import static org.consulkv.interop.rpc.transport.YamuxCodec.WINDOW_UPDATE;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.timeout.IdleStateEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.limits.queuing.FairQueue.QueueLimits;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RequestGate;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.rpc.CallMessage;
import org.consulkv.rpc.ForeignConnection;
import org.consulkv.rpc.RpcLimits;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class YamuxCodecTest {
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final RequestGate gate = RequestGate.opened();
  private final CompletableFuture<Bytes> waiting = new CompletableFuture<>();

  private record Frame(int type, int flags, int stream, int length, Bytes data) {
    Frame(int type, int flags, int stream, int length) {
      this(type, flags, stream, length, Bytes.EMPTY);
    }

    Frame(int stream, Bytes data) {
      this(DATA, 0, stream, data.length(), data);
    }

    ByteBuf encoded() {
      ByteBuf out = Unpooled.buffer().writeShort(type).writeShort(flags);
      return out.writeInt(stream).writeInt(length).writeBytes(data.shared());
    }
  }

  @BeforeEach
  void connectAndOpenAStream() {
    RpcMethods methods = new RpcMethods().behind(gate).openTo(CallerRole.AGENT);
    methods.on("Test.Wait", _ -> waiting);
    methods.accepting(1 << 20).on("Test.Echo", CompletableFuture::completedFuture);
    var connection =
        new ForeignConnection(
            channel.pipeline(),
            Optional.empty(),
            RpcLimits.DEFAULT,
            FairQueue.forHolding(
                0,
                QueueLimits.of(
                    1,
                    Duration.ZERO,
                    _ -> new RpcException(RpcException.Reason.UNREACHABLE, "no streams"))));
    assertThat(
            new ConsulProtocol(() -> false, methods, (_, _, _) -> {}, (_, _) -> {})
                .accept(4, connection))
        .isTrue();
    assertThat(send(new Frame(WINDOW_UPDATE, SYN, 1, 0)))
        .containsExactly(new Frame(WINDOW_UPDATE, ACK, 1, 0));
  }

  @AfterEach
  void holdsNoMemoryAfterTheConnection() {
    channel.finishAndReleaseAll();
    assertThat(MemoryBudget.INPUT.heldBytes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 13, 1000})
  void answersTheCallsOfAStreamInOrderHoweverTheyAreSplit(int segmentBytes) {
    ByteBuf sent =
        new Frame(1, call("Test.Echo", text(3)).concat(call("Test.Echo", text(40)))).encoded();
    while (sent.isReadable()) {
      channel.writeInbound(sent.readRetainedSlice(Math.min(segmentBytes, sent.readableBytes())));
    }

    assertThat(received())
        .containsExactly(new Frame(1, echo(text(3))), new Frame(1, echo(text(40))));
  }

  @Test
  void grantsAndRespectsWindows() {
    Bytes body = text(WINDOW_BYTES + 1000);
    byte[] request = call("Test.Echo", body).shared();

    assertThat(send(new Frame(1, part(request, 0, WINDOW_BYTES))))
        .containsExactly(new Frame(WINDOW_UPDATE, 0, 1, WINDOW_BYTES));
    Bytes first = send(new Frame(1, part(request, WINDOW_BYTES, request.length))).getLast().data();
    Bytes rest = send(new Frame(WINDOW_UPDATE, 0, 1, WINDOW_BYTES)).getLast().data();

    assertThat(first.length()).isEqualTo(WINDOW_BYTES);
    assertThat(first.concat(rest)).isEqualTo(echo(body));
  }

  @Test
  void endsAStreamAfterItsReplyAndIgnoresASecondEnd() {
    var end = new Frame(WINDOW_UPDATE, FIN, 1, 0);
    assertThat(send(new Frame(1, call("Test.Wait", text(0))), end)).isEmpty();

    waiting.complete(text(1));

    assertThat(received()).hasSize(2).endsWith(end);
    assertThat(send(end)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void cancelsACallWithItsStreamOrConnection(boolean reset) {
    send(new Frame(1, call("Test.Wait", text(0))));

    if (reset) {
      send(new Frame(WINDOW_UPDATE, RST, 1, 0));
    } else {
      var _ = channel.close();
    }

    assertThat(waiting).isCancelled();
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "Test.Other, 0, rpc: can't find method Test.Other",
        "raft.append, 0, rpc: can't find service raft.append",
        "Test, 0, rpc: service/method request ill-formed: Test",
        "Test.Wait, 20000, \"the request is longer than 16384 bytes, the limit of the server that"
            + " received it. For a value or a transaction, raise limits.kv_max_value_size or"
            + " limits.txn_max_req_len on all servers\""
      })
  void refusesUnknownMethodsAndLongRequests(String method, int length, String error)
      throws MalformedException {
    assertThat(error(send(new Frame(1, call(method, text(length)))))).isEqualTo(error);
  }

  @Test
  void sendsAgentsToTheNextServerWhileTheGateIsClosed() throws MalformedException {
    var _ = gate.stop();

    assertThat(error(send(new Frame(1, call("Test.Echo", text(0))))))
        .isEqualTo("No cluster leader");
  }

  @Test
  void sendsAgentsToTheNextServerAfterThePortHasStopped() throws MalformedException {
    channel.writeOutbound(new CallMessage.Stopping());

    assertThat(error(send(new Frame(1, call("Test.Echo", text(0))))))
        .isEqualTo("No cluster leader");
  }

  @Test
  void answersPingsAndClosesAConnectionThatAnswersNone() {
    assertThat(send(new Frame(PING, SYN, 0, 9))).containsExactly(new Frame(PING, ACK, 0, 9));

    channel.pipeline().fireUserEventTriggered(IdleStateEvent.FIRST_READER_IDLE_STATE_EVENT);
    assertThat(received()).containsExactly(new Frame(PING, SYN, 0, 0));
    channel.pipeline().fireUserEventTriggered(IdleStateEvent.READER_IDLE_STATE_EVENT);
    assertThat(channel.isOpen()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"0, 0, 1, 262145", "1, 1, 1, 0", "1, 1, 2, 0", "4, 0, 0, 0", "256, 0, 1, 0"})
  void closesTheConnectionAfterAViolation(int type, int flags, int stream, int length) {
    assertThat(send(new Frame(type, flags, stream, length)))
        .containsExactly(new Frame(GO_AWAY, 0, 0, 1));
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void resetsOnlyTheStreamOfAMalformedRequest() {
    assertThat(send(new Frame(1, Bytes.owning(new byte[] {(byte) 0xc1}))))
        .containsExactly(new Frame(WINDOW_UPDATE, RST, 1, 0));
    assertThat(channel.isOpen()).isTrue();
  }

  @Test
  void limitsStreamsAndCountsTheirMemory() {
    List<Frame> last = List.of();
    int id = 1;
    for (int i = 0; i < RpcLimits.DEFAULT.callsPerConnection(); i++) {
      id += 2;
      last = send(new Frame(WINDOW_UPDATE, SYN, id, 0));
    }

    assertThat(last).containsExactly(new Frame(WINDOW_UPDATE, RST, id, 0));
    assertThat(MemoryBudget.INPUT.heldBytes()).isGreaterThan(10 << 20);
  }

  private static Bytes part(byte[] bytes, int from, int to) {
    return Bytes.owning(ByteBufUtil.getBytes(Unpooled.wrappedBuffer(bytes), from, to - from));
  }

  private static Bytes text(int length) {
    return new MsgWriter().text("x".repeat(length)).toBytes();
  }

  private static Bytes call(String method, Bytes body) {
    MsgWriter header = new MsgWriter().map(2).text("Seq").unsigned(189);
    return header.text("ServiceMethod").text(method).append(body).toBytes();
  }

  private static Bytes echo(Bytes body) {
    MsgWriter header = new MsgWriter().map(3).text("Error").text("").text("Seq").unsigned(189);
    return header.text("ServiceMethod").text("Test.Echo").append(body).toBytes();
  }

  private static String error(List<Frame> frames) throws MalformedException {
    return new MsgReader(frames.getFirst().data()).map().text("Error");
  }

  private List<Frame> send(Frame... frames) {
    for (Frame frame : frames) {
      channel.writeInbound(frame.encoded());
    }
    return received();
  }

  private List<Frame> received() {
    channel.runPendingTasks();
    List<Frame> frames = new ArrayList<>();
    for (ByteBuf in = channel.readOutbound(); in != null; in = channel.readOutbound()) {
      frames.add(
          new Frame(
              in.readShort(),
              in.readShort(),
              in.readInt(),
              in.readInt(),
              Bytes.owning(ByteBufUtil.getBytes(in))));
      in.release();
    }
    return frames;
  }
}
