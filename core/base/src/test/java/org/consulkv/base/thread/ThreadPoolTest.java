package org.consulkv.base.thread;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ThreadPoolTest {
  private final AtomicBoolean atLimit = new AtomicBoolean(true);
  private final ThreadFactory factory =
      task -> {
        if (atLimit.get()) {
          throw new OutOfMemoryError("unable to create native thread");
        }
        return Thread.ofPlatform().daemon().unstarted(task);
      };
  private final ThreadPool pool =
      new ThreadPool(factory, 1, 2, new ThreadPoolExecutor.AbortPolicy()).endingWhenIdle();

  @Test
  void runsItsTasksInOrderOnceAThreadCanStart() {
    List<Integer> order = new CopyOnWriteArrayList<>();
    pool.execute(() -> order.add(1));
    CompletableFuture<Void> last = CompletableFuture.runAsync(() -> order.add(2), pool);
    assertThat(order).isEmpty();

    atLimit.set(false);
    last.join();

    assertThat(order).containsExactly(1, 2);
  }

  @Test
  void keepsTheBoundOfItsQueueWithoutAThread() {
    pool.execute(() -> {});
    pool.execute(() -> {});

    assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
    assertThat(pool.shutdownNow()).hasSize(2);
  }
}
