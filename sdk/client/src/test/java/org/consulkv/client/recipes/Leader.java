package org.consulkv.client.recipes;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.consulkv.client.FencedLock;
import org.consulkv.client.Locks;
import org.jspecify.annotations.Nullable;

/// Repeats a task while this process is the leader.
///
/// Threading: the election calls both methods on one thread.
public final class Leader implements Locks.LeaderListener {
  private final Duration pause;
  private final Consumer<FencedLock> task;
  private @Nullable ScheduledExecutorService timer;

  public Leader(Duration pause, Consumer<FencedLock> task) {
    this.pause = pause;
    this.task = task;
  }

  @Override
  public void elected(FencedLock lock) {
    timer = Executors.newSingleThreadScheduledExecutor();
    var _ = timer.scheduleWithFixedDelay(() -> run(lock), 0, pause.toNanos(), TimeUnit.NANOSECONDS);
  }

  private void run(FencedLock lock) {
    try {
      task.accept(lock);
    } catch (RuntimeException e) { // the timer would stop, and leave an idle leader
      System.getLogger("leader").log(System.Logger.Level.WARNING, "the task failed", e);
    }
  }

  @Override
  public void revoked() {
    if (timer != null) {
      timer.shutdownNow(); // interrupts the task
      timer.close(); // waits for it
    }
  }
}
