package org.consulkv.applications.timed;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Repeats a call on several threads for a time.
///
/// @param pause of each thread before each call
record Timing(int threads, boolean virtual, Duration length, Duration pause) {
  interface Call {
    /// Returns the nanoseconds that count.
    long make(int thread) throws Exception;
  }

  interface Action {
    void run(int thread) throws Exception;
  }

  /// Counts the whole time of the action.
  String ofWhole(Action action) throws Exception {
    return of(thread -> {
      long start = System.nanoTime();
      action.run(thread);
      return System.nanoTime() - start;
    });
  }

  /// Returns calls per second, the median and the longest in ms, and the process' CPU time for a
  /// call in µs.
  String of(Call call) throws Exception {
    OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    long cpuBefore = system.getProcessCpuTime();
    long start = System.nanoTime();
    List<long[]> ofThreads =
        onEachThread(thread -> () -> repeat(call, thread, start + length.toNanos()));
    double seconds = (System.nanoTime() - start) / 1e9;
    double cpu = (system.getProcessCpuTime() - cpuBefore) / 1e3;
    long[] times = ofThreads.stream().flatMapToLong(Arrays::stream).sorted().toArray();
    int calls = times.length;
    return (calls / seconds)
        + " "
        + (times[calls / 2] / 1e6)
        + " "
        + (times[calls - 1] / 1e6)
        + " "
        + (cpu / calls);
  }

  private long[] repeat(Call call, int thread, long end) throws Exception {
    LongStream.Builder times = LongStream.builder();
    do {
      if (pause.isPositive()) {
        Thread.sleep(pause);
      }
      times.add(call.make(thread));
    } while (System.nanoTime() - end < 0);
    return times.build().toArray();
  }

  /// Runs an action once on each thread.
  void prepare(Action action) throws Exception {
    var _ =
        onEachThread(thread ->
            () -> {
              action.run(thread);
              return thread;
            });
  }

  private <T> List<T> onEachThread(IntFunction<Callable<T>> task) throws Exception {
    Thread.Builder kind = virtual ? Thread.ofVirtual() : Thread.ofPlatform();
    try (ExecutorService executor = Executors.newThreadPerTaskExecutor(kind.factory())) {
      List<T> results = new ArrayList<>();
      for (Future<T> result :
          executor.invokeAll(IntStream.range(0, threads).mapToObj(task).toList())) {
        results.add(result.get());
      }
      return results;
    }
  }
}
