package org.consulkv.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.rpc.CallAllowance;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcMethods.RpcHandler;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.ports.rpc.RunningCall;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ServerCallHandlerTest {
  private final List<String> executed = new ArrayList<>();

  /// All frames arrive in one segment, so the rest was already read when the connection is closed.
  @Test
  void executesNothingThatFollowsAMalformedFrame() {
    var methods =
        new RpcMethods()
            .on(
                "write",
                request -> {
                  executed.add(request.toUtf8());
                  return CompletableFuture.completedFuture(Bytes.EMPTY);
                });
    EmbeddedChannel connection = new EmbeddedChannel();
    ConnectionProtocolDetector.accept(
        connection.pipeline(),
        methods,
        Optional.empty(),
        RpcLimits.DEFAULT,
        ServerStreamHandler.slots(1),
        null);
    ByteBuf malformed = Unpooled.buffer().writeInt(1).writeByte(Frame.REQUEST);

    connection.writeInbound(
        Unpooled.wrappedBuffer(
            Frame.preface(Frame.CALLS), call(1, "before"), malformed, call(2, "after")));

    assertThat(executed).containsExactly("before");
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void doesNotExposeClassNamesWhenAMethodFails() {
    var methods =
        new RpcMethods()
            .on(
                "write",
                _ -> {
                  throw new IllegalStateException("a bug");
                });
    EmbeddedChannel connection = new EmbeddedChannel();
    ConnectionProtocolDetector.accept(
        connection.pipeline(),
        methods,
        Optional.empty(),
        RpcLimits.DEFAULT,
        ServerStreamHandler.slots(1),
        null);

    connection.writeInbound(Unpooled.wrappedBuffer(Frame.preface(Frame.CALLS), call(1, "")));

    ByteBuf answer = connection.readOutbound();
    assertThat(answer.toString(UTF_8)).contains("internal error").doesNotContain("Exception");
    answer.release();
  }

  @ParameterizedTest
  @EnumSource(names = {"AGENT", "SERVER"})
  void countsWhatAHandlerReservesUntilItsCallEnds(CallerRole caller) {
    var first = new CompletableFuture<Bytes>();
    RpcHandler write =
        request -> {
          CallAllowance.current().reserve(600_000);
          executed.add(request.toUtf8());
          return first;
        };
    var connection = new EmbeddedChannel(new CallFrameCodec(), serving(caller, write));

    connection.writeInbound(call(1, "first").skipBytes(Integer.BYTES));
    connection.writeInbound(call(2, "no room").skipBytes(Integer.BYTES));
    first.complete(Bytes.EMPTY);
    connection.writeInbound(call(3, "room again").skipBytes(Integer.BYTES));

    assertThat(executed).containsExactly("first", "room again");
    connection.finishAndReleaseAll();
  }

  /// Without `verify_incoming`, every caller has the role of a server.
  @ParameterizedTest
  @EnumSource(names = {"AGENT", "SERVER"})
  void reportsCongestionUntilTheResponsesAreSent(CallerRole caller) {
    List<CallAllowance> calls = new ArrayList<>();
    List<ChannelPromise> unsent = new ArrayList<>();
    RpcHandler write =
        _ -> {
          calls.add(CallAllowance.current());
          return CompletableFuture.completedFuture(
              Bytes.owning(new byte[CallMemory.CONGESTED_BYTES / 2 + 1]));
        };
    var slowSocket =
        new ChannelOutboundHandlerAdapter() {
          @Override
          public void write(ChannelHandlerContext context, Object message, ChannelPromise sent) {
            unsent.add(sent);
          }
        };
    var connection = new EmbeddedChannel(slowSocket, serving(caller, write));

    connection.writeInbound(new CallMessage.Request(1, "write", Bytes.EMPTY));
    assertThat(calls.getFirst().isCongested()).isFalse();

    connection.writeInbound(new CallMessage.Request(2, "write", Bytes.EMPTY));
    assertThat(calls.getFirst().isCongested()).isTrue();

    unsent.forEach(ChannelPromise::trySuccess);
    assertThat(calls.getFirst().isCongested()).isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = {"AGENT", "SERVER"})
  void buildsNoLongResponseBehindABacklog(CallerRole caller) {
    List<Integer> built = new ArrayList<>();
    RpcHandler write =
        request -> {
          int length = Integer.parseInt(request.toUtf8());
          CallAllowance.current().reserveOutput(length);
          built.add(length);
          return CompletableFuture.completedFuture(Bytes.owning(new byte[length]));
        };
    List<ChannelPromise> unsent = new ArrayList<>();
    var slowSocket =
        new ChannelOutboundHandlerAdapter() {
          @Override
          public void write(ChannelHandlerContext context, Object message, ChannelPromise sent) {
            unsent.add(sent);
          }
        };
    var connection = new EmbeddedChannel(slowSocket, serving(caller, write, 100 << 20));
    IntConsumer call =
        length ->
            connection.writeInbound(
                new CallMessage.Request(length, "write", Bytes.utf8("" + length)));

    IntStream.of(CallMemory.BACKLOG_BYTES + 1, 1_000_000, 10_000).forEach(call);
    unsent.forEach(ChannelPromise::trySuccess);
    call.accept(1_000_001);

    assertThat(built).containsExactly(CallMemory.BACKLOG_BYTES + 1, 10_000, 1_000_001);
    unsent.forEach(ChannelPromise::trySuccess);
  }

  @Test
  void keepsNoRefusedResponseWhileItsEventLoopIsBusy() throws InterruptedException {
    Queue<CompletableFuture<Bytes>> answers = new ConcurrentLinkedQueue<>();
    RpcHandler write =
        _ -> {
          var answer = new CompletableFuture<Bytes>();
          answers.add(answer);
          return answer;
        };
    var connection = new LocalChannel();
    connection.pipeline().addLast(serving(CallerRole.AGENT, write));
    var loop = new MultiThreadIoEventLoopGroup(1, LocalIoHandler.newFactory());
    var busy = new CompletableFuture<Boolean>();
    var released = new CompletableFuture<Boolean>();
    try {
      loop.register(connection).sync();
      loop.execute(() -> {
        connection.pipeline().fireChannelRead(new CallMessage.Request(1, "write", Bytes.EMPTY));
        // An empty account would grant a response of any length.
        connection.pipeline().fireChannelRead(new CallMessage.Request(2, "write", Bytes.EMPTY));
        busy.complete(true);
        released.join();
      });
      busy.join();
      var response = complete(answers.remove(), 2 << 20);
      System.gc();

      assertThat(response.refersTo(null)).as("the response was collected").isTrue();
    } finally {
      released.complete(true);
      loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
    }
  }

  private static WeakReference<Bytes> complete(CompletableFuture<Bytes> answer, int length) {
    answer.complete(Bytes.owning(new byte[length]));
    return new WeakReference<>(answer.join());
  }

  @Test
  void offersItsEventLoopWhileItCallsAHandler() {
    List<Optional<EventLoop>> loops = new ArrayList<>();
    RpcHandler write =
        _ -> {
          loops.add(RpcServer.loopOfCall());
          return CompletableFuture.completedFuture(Bytes.EMPTY);
        };
    var connection = new EmbeddedChannel(new CallFrameCodec(), serving(CallerRole.AGENT, write));

    connection.writeInbound(call(1, "").skipBytes(Integer.BYTES));

    assertThat(loops).containsExactly(Optional.of(connection.eventLoop()));
    assertThat(RpcServer.loopOfCall()).isEmpty();
    connection.finishAndReleaseAll();
  }

  @Test
  void abandonsACallThatWasStillQueued() {
    List<RunningCall> started = new ArrayList<>();
    RpcHandler write =
        _ -> {
          started.add(new RunningCall());
          return started.getLast();
        };
    var connection = new EmbeddedChannel(new CallFrameCodec(), serving(CallerRole.AGENT, write));
    connection.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
    connection.writeInbound(call(1, "").skipBytes(Integer.BYTES));
    connection.writeInbound(call(2, "").skipBytes(Integer.BYTES));
    connection.writeInbound(
        Frame.empty(connection.alloc(), Frame.ABANDON, 1).skipBytes(Integer.BYTES));
    assertThat(started).isEmpty();

    connection.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
    Await.until(() -> {
      connection.runPendingTasks();
      return started.size() == 2;
    });

    assertThat(started).extracting(RunningCall::isAbandoned).containsExactly(true, false);
    connection.finishAndReleaseAll();
  }

  /// The calls of an agent may use 1 MiB.
  private static ServerCallHandler serving(CallerRole caller, RpcHandler write) {
    return serving(caller, write, 1 << 20);
  }

  private static ServerCallHandler serving(CallerRole caller, RpcHandler write, long bytes) {
    var methods = new RpcMethods();
    methods.openTo(CallerRole.AGENT).on("write", write);
    return new ServerCallHandler(
        methods, RpcLimits.DEFAULT, caller, RpcPeer.SELF, new CallMemory(new Account(bytes)));
  }

  private static ByteBuf call(long number, String request) {
    return Frame.request(UnpooledByteBufAllocator.DEFAULT, number, "write", Bytes.utf8(request));
  }
}
