package org.consulkv.limits.queuing;

import java.util.concurrent.Executor;
import org.consulkv.base.thread.ThreadPool;

/// Threads for long computations. Virtual threads are not preempted, so a few such computations on
/// them would stall all others.
public final class WorkerThreads {
  /// The threads for one kind of long work of requests. Leaves most processors to short requests.
  public static final int FOR_REQUESTS =
      Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 4);

  private WorkerThreads() {}

  /// Returns an executor that starts tasks in order. Its threads end when they are idle, so it need
  /// not be closed. The caller bounds the number of waiting tasks.
  public static Executor of(String name, int threads) {
    return ThreadPool.of(name, threads).endingWhenIdle();
  }
}
