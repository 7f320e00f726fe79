package org.consulkv.node.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.testkit.time.VirtualTime;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FencedWriterTest {
  private final VirtualTime time = new VirtualTime();
  private final List<Long> sent = new ArrayList<>();
  private long issued;
  private @Nullable ApiException failure;
  private final FencedWriter writer =
      new FencedWriter(
          () -> failure == null ? completedFuture(++issued) : failedFuture(failure), time::nanos);

  @Test
  void keepsItsFenceWhileWritesAreAnswered() {
    write().join();
    time.advance(Duration.ofDays(1));
    write().join();
    assertThat(sent).containsExactly(1L, 1L);
  }

  @Test
  void renewsOnceForWritesThatFailTogether() {
    var answer = new CompletableFuture<Void>();
    for (int i = 0; i < 64; i++) {
      var _ = writer.write(fence -> fence == 1 ? answer : send(fence));
    }
    answer.completeExceptionally(new StaleFenceException());
    assertThat(sent).hasSize(64).containsOnly(2L);
  }

  @Test
  void sendsNothingWhileNoServerAnswers() {
    failure = new ApiException(ErrorKind.REFUSED, "No known Consul servers");
    assertThat(write()).isCompletedExceptionally();
    failure = null;
    write().join();
    assertThat(sent).containsExactly(1L);
  }

  @Test
  void writesWithoutAFenceForAWhileAfterARefusal() {
    failure =
        new ApiException(
            ErrorKind.REFUSED, "denied", new RpcException(RpcException.Reason.REFUSED, "denied"));
    write().join();
    failure = null;
    write().join();
    time.advance(Duration.ofSeconds(10));
    write().join();
    assertThat(sent).containsExactly(0L, 0L, 1L);
  }

  private CompletableFuture<Void> write() {
    return writer.write(this::send);
  }

  private CompletableFuture<Void> send(long fence) {
    sent.add(fence);
    return completedFuture(null);
  }
}
