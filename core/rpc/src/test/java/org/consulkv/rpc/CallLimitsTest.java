package org.consulkv.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.ports.rpc.RunningCall;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The limits for the calls of client agents.
class CallLimitsTest {
  private static final int KIB = 1 << 10;

  private final List<CompletableFuture<Bytes>> calls = new ArrayList<>();
  private final List<RunningCall> started = new ArrayList<>();
  private final CallMemory memory = new CallMemory(new Account(122 * KIB));
  private final RpcMethods methods = new RpcMethods();

  @BeforeEach
  void addMethods() {
    RpcMethods open = methods.openTo(CallerRole.AGENT);
    open.on(
        "wait",
        _ -> {
          calls.add(new CompletableFuture<>());
          return calls.getLast();
        });
    open.on(
        "run",
        _ -> {
          started.add(new RunningCall());
          return started.getLast();
        });
    open.accepting(20 * KIB)
        .on(
            "peer",
            _ -> CompletableFuture.completedFuture(Bytes.utf8(RpcPeer.current().address())));
    methods.on("raft", CompletableFuture::completedFuture);
  }

  private EmbeddedChannel connect(String address) {
    return connect(address, memory);
  }

  private EmbeddedChannel connect(String address, CallMemory shared) {
    return new EmbeddedChannel(
        new CallDecoder(1 << 26, method -> methods.maxRequestBytes(CallerRole.AGENT, method)),
        new CallFrameCodec(),
        new ServerCallHandler(
            methods,
            RpcLimits.DEFAULT,
            CallerRole.AGENT,
            new RpcPeer(address, "", "", false, ""),
            shared));
  }

  /// Sends a request in pieces, and returns what the server has answered since the last call.
  private static String call(EmbeddedChannel connection, long number, String method, int length) {
    ByteBuf frame =
        Frame.request(
            UnpooledByteBufAllocator.DEFAULT, number, method, Bytes.owning(new byte[length]));
    for (int piece = 7; frame.isReadable() && connection.isOpen(); piece *= 2) {
      connection.writeInbound(frame.readBytes(Math.min(piece, frame.readableBytes())));
    }
    frame.release();
    return answers(connection);
  }

  private static String answers(EmbeddedChannel connection) {
    connection.runPendingTasks();
    StringBuilder text = new StringBuilder();
    for (ByteBuf out = connection.readOutbound(); out != null; out = connection.readOutbound()) {
      text.append(out.toString(UTF_8));
      out.release();
    }
    return text.toString();
  }

  @Test
  void discardsARequestThatIsTooLongForItsMethodAndContinues() {
    EmbeddedChannel connection = connect("a:1");

    assertThat(call(connection, 1, "wait", 16 * KIB + 1))
        .contains("longer than 16384 bytes", "limits.kv_max_value_size");
    assertThat(call(connection, 2, "peer", 900 * KIB)).contains("longer than 20480 bytes");
    assertThat(call(connection, 3, "raft", 900 * KIB)).contains("certificate of a server");
    assertThat(call(connection, 4, "peer", 20 * KIB)).endsWith("a:1");
    assertThat(calls).isEmpty();
  }

  @Test
  void closesAConnectionThatReusesTheNumberOfAnOpenCall() {
    EmbeddedChannel connection = connect("a:1");
    call(connection, 1, "wait", 0);

    call(connection, 1, "wait", 0);

    assertThat(connection.isOpen()).isFalse();
    assertThat(calls).singleElement().matches(CompletableFuture::isCancelled);
  }

  @Test
  void theCallerWithTheMostMemoryGivesWay() {
    EmbeddedChannel noisy = connect("a:1");
    for (int number = 0; number < 3; number++) {
      call(noisy, number, "wait", 16 * KIB);
    }

    assertThat(call(noisy, 3, "wait", 16 * KIB)).contains("too much memory");
    assertThat(call(connect("b:1"), 1, "peer", 16 * KIB)).endsWith("b:1");
    noisy.runPendingTasks();
    assertThat(noisy.isOpen()).isFalse();
    assertThat(calls).hasSize(3).allMatch(CompletableFuture::isCancelled);
  }

  @Test
  void theConnectionsOfAnAddressDivideTheRunningCalls() {
    var plenty = new CallMemory(new Account(10 * KIB * KIB));
    for (int port = 0; port < 20; port++) {
      call(connect("a:" + port, plenty), 0, "wait", 0);
    }

    assertThat(startedOfMany(connect("a:20", plenty))).isEqualTo(ServerCallHandler.MIN_RUNNING);
    assertThat(startedOfMany(connect("b:1", plenty))).isEqualTo(ServerCallHandler.MAX_RUNNING);
    calls.forEach(waiting -> waiting.complete(Bytes.EMPTY));
    assertThat(startedOfMany(connect("a:21", plenty))).isEqualTo(ServerCallHandler.MAX_RUNNING / 2);
  }

  @Test
  void stopsReadingWhileManyRequestsWaitAndSendsHeartbeats() {
    EmbeddedChannel connection = connect("a:1", new CallMemory(new Account(KIB * KIB)));
    connection.freezeTime();
    int number = 0;
    for (int round = 0; round < 2; round++) {
      while (connection.config().isAutoRead()) {
        call(connection, number++, "run", 0);
      }
      assertThat(number - started.size()).isEqualTo(ServerCallHandler.MAX_QUEUED);
      connection.advanceTimeBy(1, TimeUnit.SECONDS);
      assertThat(answers(connection)).isNotEmpty();
    }
    List.copyOf(started).forEach(RunningCall::beginWait);
    for (int turn = 0; turn < ServerCallHandler.MAX_RUNNING; turn++) {
      connection.runPendingTasks();
    }
    assertThat(connection.config().isAutoRead()).isTrue();
  }

  @Test
  void callsThatWaitForLongDoNotHoldUpTheOthersOfTheirAgent() {
    EmbeddedChannel connection = connect("a:1", new CallMemory(new Account(KIB * KIB)));
    assertThat(startedOfMany(connection)).isEqualTo(ServerCallHandler.MAX_RUNNING);
    assertThat(call(connection, 1000, "peer", 0)).isEmpty();
    StringBuilder answered = new StringBuilder();
    for (int round = 0; round < 2; round++) {
      connection.advanceTimeBy(RunningCalls.MAX_MILLIS, TimeUnit.MILLISECONDS);
      for (int turn = 0; turn < ServerCallHandler.MAX_RUNNING; turn++) {
        answered.append(answers(connection));
      }
    }
    assertThat(answered).endsWith("a:1");
  }

  private int startedOfMany(EmbeddedChannel connection) {
    connection.freezeTime();
    started.clear();
    for (int number = 0; number < 2 * ServerCallHandler.MAX_RUNNING; number++) {
      call(connection, number, "run", 0);
    }
    return started.size();
  }

  @Test
  void onlyAFewCallsRunAtATimeHoweverManyAreCancelled() {
    EmbeddedChannel connection = connect("a:1", new CallMemory(new Account(KIB * KIB)));
    connection.freezeTime();
    for (int number = 0; number < ServerCallHandler.MAX_RUNNING; number++) {
      call(connection, number, "run", 0);
      connection.writeInbound(Frame.empty(connection.alloc(), Frame.CANCEL, number));
    }

    call(connection, 1000, "run", 0);
    assertThat(started).hasSize(ServerCallHandler.MAX_RUNNING);

    started.getFirst().beginWait();
    connection.runPendingTasks();
    assertThat(started.getFirst()).isCancelled();
    assertThat(started).hasSize(ServerCallHandler.MAX_RUNNING + 1);
  }

  @Test
  void answeredCallsHoldNoMemory() {
    EmbeddedChannel connection = connect("a:1");
    for (int number = 0; number < 20; number++) {
      call(connection, number, "wait", 16 * KIB);
      calls.get(number).complete(Bytes.utf8("x".repeat(30 * KIB)));
      assertThat(answers(connection)).endsWith("x");
    }
  }

  @Test
  void executesNoCallWhileTheCallerDoesNotRead() {
    EmbeddedChannel connection = connect("a:1");
    connection.unsafe().outboundBuffer().setUserDefinedWritability(1, false);

    call(connection, 1, "wait", 0);
    assertThat(calls).isEmpty();

    connection.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
    connection.runPendingTasks();
    assertThat(calls).hasSize(1);
  }
}
