package org.consulkv.ports;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SystemTimersTest {
  private final SystemTimers timers = new SystemTimers();

  @AfterEach
  void close() {
    timers.close();
  }

  @Test
  void runATaskAfterItsDelayAndNeverEarlier() throws InterruptedException {
    var late = new ConcurrentLinkedQueue<Long>();
    var all = new CountDownLatch(200);
    for (int i = 0; i < 200; i++) {
      long start = System.nanoTime();
      long delayNanos = Duration.ofMillis(i % 50).toNanos();
      timers.after(
          Duration.ofNanos(delayNanos),
          () -> {
            late.add(System.nanoTime() - start - delayNanos);
            all.countDown();
          });
    }
    assertThat(all.await(20, SECONDS)).isTrue();
    assertThat(late).allMatch(nanos -> nanos >= 0);
  }

  @Test
  void runATaskThatIsDueBeforeTheOthers() throws InterruptedException {
    var ran = new CountDownLatch(1);
    timers.after(Duration.ofHours(1), () -> {});
    timers.after(Duration.ofMillis(1), ran::countDown);
    assertThat(ran.await(20, SECONDS)).isTrue();
    assertThat(timers.pending()).isEqualTo(1);
  }

  @Test
  void removeCancelledTasksImmediately() {
    List<Timers.Scheduled> scheduled = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      scheduled.add(timers.after(Duration.ofMinutes(1 + i % 10), () -> {}));
    }
    assertThat(timers.pending()).isEqualTo(10_000);
    scheduled.forEach(Timers.Scheduled::cancel);
    scheduled.forEach(Timers.Scheduled::cancel);
    assertThat(timers.pending()).isZero();
  }

  @Test
  void continueAfterATaskThatThrows() throws InterruptedException {
    var failure = new IllegalStateException("thrown on purpose by a test");
    var reported = new ConcurrentLinkedQueue<Throwable>();
    var ran = new CountDownLatch(1);
    timers.after(
        Duration.ZERO,
        () -> {
          Thread.currentThread().setUncaughtExceptionHandler((_, thrown) -> reported.add(thrown));
          timers.after(
              Duration.ZERO,
              () -> {
                timers.after(Duration.ofMillis(5), ran::countDown);
                throw new RejectedExecutionException("as by an event loop that has stopped");
              });
          throw failure;
        });
    assertThat(ran.await(20, SECONDS)).isTrue();
    assertThat(reported).containsExactly(failure);
  }
}
