package org.consulkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.loop.WatchLoop;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

/// In this module because the tests of `ports` cannot use [VirtualTime].
class WatchLoopTest {
  private final VirtualTime time = new VirtualTime();
  private final List<Long> indexes = new ArrayList<>();
  private CompletableFuture<String> open = new CompletableFuture<>();
  private final PeriodicTask watch =
      WatchLoop.of(
          "test",
          time,
          Backoff.DEFAULT,
          this::query,
          answer -> new WatchLoop.Next(Long.parseLong(answer), Duration.ZERO));

  @Test
  void followsTheIndexAndStartsOverAfterItsListenerThrew() {
    watch.start();
    for (String answer : List.of("7", "malformed", "9")) {
      open.complete(answer);
      time.runNext();
    }

    assertThat(indexes).containsExactly(0L, 7L, 0L, 9L);
    assertThat(time.failedTasks()).containsExactly("test");
  }

  @Test
  void aStopCancelsTheQueryAndIsNoFailure() {
    watch.start();
    watch.stop();

    assertThat(open).isCancelled();
    assertThat(time.failedTasks()).isEmpty();
    assertThat(time.pending()).isZero();
  }

  private CompletableFuture<String> query(long index) {
    indexes.add(index);
    open = new CompletableFuture<>();
    return open;
  }
}
