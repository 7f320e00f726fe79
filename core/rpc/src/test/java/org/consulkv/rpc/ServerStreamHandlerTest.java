package org.consulkv.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.Test;

/// Callers whose machine disappears without closing the connection.
class ServerStreamHandlerTest {
  private static final byte[] METHOD = "method".getBytes(UTF_8);

  private final CompletableFuture<InputStream> request = new CompletableFuture<>();
  private final EmbeddedChannel connection = new EmbeddedChannel();

  private void accept(RpcMethods methods) {
    connection.freezeTime();
    ConnectionProtocolDetector.accept(
        connection.pipeline(),
        methods,
        Optional.empty(),
        RpcLimits.DEFAULT,
        ServerStreamHandler.slots(1),
        null);
    connection.writeInbound(Frame.preface(Frame.STREAM));
  }

  private void passOneMinute() {
    for (int second = 0; second <= 60; second++) {
      connection.advanceTimeBy(1, TimeUnit.SECONDS);
      connection.runPendingTasks();
    }
  }

  @Test
  void closesAConnectionThatNeverNamesAMethod() {
    accept(new RpcMethods());
    passOneMinute();
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void closesAConnectionWhoseRequestNeverEndsAfterTheResponse() {
    accept(new RpcMethods().onStream("method", (in, _) -> request.complete(in)));
    connection.writeInbound(Frame.chunk(Frame.REQUEST, METHOD, 0, METHOD.length));
    Await.until(() -> {
      connection.runPendingTasks();
      return connection.config().isAutoRead(); // the rest of the request is discarded
    });
    passOneMinute();
    assertThat(request).isCompleted();
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void keepsAConnectionWhileTheResponseIsBeingCreated() {
    var response = new CompletableFuture<Void>();
    accept(new RpcMethods().onStream("method", (_, _) -> response.join()));
    connection.writeInbound(Frame.chunk(Frame.REQUEST, METHOD, 0, METHOD.length));
    passOneMinute();
    assertThat(connection.isOpen()).isTrue();
    response.complete(null);
    connection.finishAndReleaseAll();
  }
}
