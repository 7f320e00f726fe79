package org.consulkv.node.connect;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Computes the keys and signatures of renewals that are not urgent, on a thread that other threads
/// preempt. It keeps its normal share of the processors: a starved thread would delay every garbage
/// collection (ADR 0293).
///
/// The thread exists only while there is work. Tasks must not block. Those that do not fit into the
/// queue run on virtual threads.
///
/// Threading: thread-safe.
final class RenewalThread implements Executor, AutoCloseable {
  static final int MAX_QUEUED = 1024;

  private static final Duration KEEP_ALIVE = Duration.ofMinutes(1);

  private static final Duration PAUSE = Duration.ofNanos(200_000);

  private final ThreadPoolExecutor pool =
      new ThreadPoolExecutor(
          0,
          1,
          KEEP_ALIVE.toMillis(),
          TimeUnit.MILLISECONDS,
          new LinkedBlockingQueue<>(MAX_QUEUED),
          Worker::new,
          (task, _) -> Thread.startVirtualThread(task));

  private static final class Worker extends Thread {
    Worker(Runnable tasks) {
      super(tasks, "leaf-renewals");
      setDaemon(true);
    }

    @Override
    public void run() {
      TimeSlice.lengthen();
      super.run();
    }
  }

  /// Frees the processor briefly, for threads that could not preempt this one. Tasks call it after
  /// every 0.1 to 0.2 ms of work, outside of locks. Does nothing on other threads.
  static void pause() {
    if (Thread.currentThread() instanceof Worker) {
      // Not Thread.yield(): Linux may count the rest of the 100 ms slice as used.
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  /// After [#close], runs the task on a virtual thread, so that its caller still gets an answer.
  @Override
  public void execute(Runnable task) {
    pool.execute(() -> {
      pause();
      task.run();
    });
  }

  /// The thread ends after the tasks that it has accepted.
  @Override
  public void close() {
    pool.shutdown();
  }
}
