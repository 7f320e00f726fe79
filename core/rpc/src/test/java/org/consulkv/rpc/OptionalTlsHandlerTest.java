package org.consulkv.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcMethods;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Plaintext callers of a server with certificates; their bytes arrive in segments of any length.
class OptionalTlsHandlerTest {
  private static final int WHOLE = Integer.MAX_VALUE;

  private final List<String> executed = new ArrayList<>();
  private final RpcMethods methods =
      new RpcMethods()
          .on(
              "write",
              request -> {
                executed.add(request.toUtf8());
                return CompletableFuture.completedFuture(Bytes.EMPTY);
              });

  @ParameterizedTest
  @ValueSource(ints = {1, 4, 5, 6, 20, WHOLE})
  void executesNothingThatAPlaintextCallerSendsWithVerifyIncoming(int segmentBytes)
      throws Exception {
    EmbeddedChannel connection = accept(true);

    send(connection, segmentBytes, call(1, "first"), call(2, "second"));

    assertThat(executed).isEmpty();
    assertThat(connection.isOpen()).isFalse();
    assertThat(connection.pipeline().get(ServerCallHandler.class)).isNull();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5, WHOLE})
  void servesPlaintextCallersWithoutVerifyIncoming(int segmentBytes) throws Exception {
    EmbeddedChannel connection = accept(false);

    send(connection, segmentBytes, call(1, "first"), call(2, "second"));

    assertThat(executed).containsExactly("first", "second");
    assertThat(connection.isOpen()).isTrue();
  }

  private EmbeddedChannel accept(boolean verifyIncoming) throws Exception {
    var tls =
        new RpcTls(
            SSLContext.getDefault(),
            verifyIncoming,
            true,
            List.of(),
            List.of(),
            List.of(),
            null,
            RpcTls.CallerPolicy.ALL_SERVERS);
    EmbeddedChannel connection = new EmbeddedChannel();
    ConnectionProtocolDetector.accept(
        connection.pipeline(),
        methods,
        Optional.of(tls),
        RpcLimits.DEFAULT,
        ServerStreamHandler.slots(1),
        null);
    return connection;
  }

  private static ByteBuf call(long number, String request) {
    return Frame.request(UnpooledByteBufAllocator.DEFAULT, number, "write", Bytes.utf8(request));
  }

  private static void send(EmbeddedChannel connection, int segmentBytes, ByteBuf... calls) {
    ByteBuf sent = Unpooled.buffer().writeBytes(Frame.preface(Frame.CALLS));
    for (ByteBuf call : calls) {
      sent.writeBytes(call);
    }
    while (sent.isReadable()) {
      // Netty's own read loop may deliver what it has read after the connection was closed.
      connection
          .pipeline()
          .fireChannelRead(sent.readBytes(Math.min(segmentBytes, sent.readableBytes())))
          .fireChannelReadComplete();
      connection.runPendingTasks();
    }
  }
}
