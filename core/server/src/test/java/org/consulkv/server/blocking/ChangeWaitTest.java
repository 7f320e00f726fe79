package org.consulkv.server.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.TestServer;
import org.consulkv.server.blocking.TestQueries.Get;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class ChangeWaitTest {
  private static final Duration MAX_WAIT = Duration.ofSeconds(30);

  private final TestServer node = new TestServer();
  private final VirtualTime time = new VirtualTime();
  private final BlockingQueries queries = node.server.blockingQueries();
  private final CompletableFuture<Void> wait =
      new ChangeWait(queries, time, MAX_WAIT, Runnable::run)
          .after(Get.of("a"), node.store.snapshot().index());

  @Test
  void endsWithAChangeAndCancelsItsTimer() {
    assertThat(wait).isNotDone();

    node.put("a", "1");

    assertThat(wait).isCompleted();
    assertThat(time.pending()).isZero();
  }

  @Test
  void endsAfterTheLongestWait() {
    time.advance(MAX_WAIT.minusNanos(1));
    assertThat(wait).isNotDone();

    time.advance(Duration.ofNanos(1));

    assertThat(wait).isCompleted();
    assertThat(queries.parked()).isZero();
  }
}
