package org.consulkv.benchmarks.simulation;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.consulkv.ports.BlockingThreads;
import org.consulkv.ports.Timers;

/// Measures the CPU time of the server's code. It runs in calls and timers on the simulation's
/// thread, and on virtual threads, which nothing else here uses.
///
/// Threading: confined to the simulation's thread.
final class ServerCpu {
  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final VirtualThreadSchedulerMXBean scheduler =
      ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
  private final Map<Long, Long> carrierNanos = new HashMap<>();
  private long ownNanos;

  void measure(Runnable action) {
    long startNanos = threads.getCurrentThreadCpuTime();
    action.run();
    ownNanos += threads.getCurrentThreadCpuTime() - startNanos;
  }

  Timers measured(Timers timers) {
    return new Timers() {
      @Override
      public Scheduled after(Duration delay, Runnable action) {
        return timers.after(delay, () -> measure(action));
      }

      @Override
      public BlockingThreads threads() {
        return timers.threads();
      }
    };
  }

  /// Waits until the virtual threads have nothing to do, so that virtual time does not run ahead of
  /// their work.
  void awaitIdle() {
    while (scheduler.getQueuedVirtualThreadCount() + scheduler.getMountedVirtualThreadCount() > 0) {
      LockSupport.parkNanos(50_000);
    }
  }

  long totalNanos() {
    for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
      if (thread != null && thread.getThreadName().startsWith("ForkJoinPool-")) {
        long id = thread.getThreadId();
        carrierNanos.merge(id, threads.getThreadCpuTime(id), Math::max);
      }
    }
    return ownNanos + carrierNanos.values().stream().mapToLong(Long::longValue).sum();
  }
}
