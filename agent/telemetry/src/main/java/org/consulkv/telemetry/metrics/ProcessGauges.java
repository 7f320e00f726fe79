package org.consulkv.telemetry.metrics;

import java.time.Duration;
import org.consulkv.ports.SystemHeap;

/// Metrics of the process, under Consul's names.
public final class ProcessGauges {
  /// The JVM counts bytes and not objects, so the numbers of objects are estimates.
  private static final double BYTES_PER_OBJECT = 32;

  private static final Duration PAUSES_INTERVAL = Duration.ofSeconds(5);

  private ProcessGauges() {}

  /// Registers the gauges. The management beans are loaded when metrics are first read.
  public static void register(AgentMetrics metrics) {
    Runtime runtime = Runtime.getRuntime();
    var heap = new SystemHeap();
    metrics.gauge(GaugeMetric.RUNTIME_ALLOC_BYTES, heap::usedBytes);
    metrics.gauge(GaugeMetric.RUNTIME_SYS_BYTES, runtime::totalMemory);
    metrics.gauge(GaugeMetric.RUNTIME_MAX_HEAP_BYTES, heap::maxBytes);
    metrics.gauge(GaugeMetric.RUNTIME_NUM_GOROUTINES, Thread::activeCount);
    metrics.gauge(GaugeMetric.RUNTIME_TOTAL_GC_RUNS, heap::pauseCount);
    metrics.gauge(GaugeMetric.RUNTIME_TOTAL_GC_PAUSE_NS, () -> heap.totalPauses().toNanos());
    metrics.gauge(GaugeMetric.RUNTIME_HEAP_OBJECTS, () -> objects(heap.usedBytes()));
    metrics.gauge(GaugeMetric.RUNTIME_MALLOC_COUNT, () -> objects(heap.allocatedBytes()));
    metrics.gauge(GaugeMetric.RUNTIME_FREE_COUNT, new FreedObjects(heap)::count);
    recordPausesLater(metrics, heap, 0, 0);
  }

  private static double objects(long bytes) {
    return Math.floor((double) bytes / BYTES_PER_OBJECT);
  }

  /// Records each garbage collection since the previous call with their mean duration.
  private static void recordPausesLater(
      AgentMetrics metrics, SystemHeap heap, long earlierCount, long earlierNanos) {
    metrics.after(
        PAUSES_INTERVAL,
        () -> {
          long count = heap.pauseCount();
          long nanos = heap.totalPauses().toNanos();
          Metrics.Sample pauses = metrics.sample(SampleMetric.RUNTIME_GC_PAUSE_NS);
          for (long pause = earlierCount; pause < count; pause++) {
            pauses.recordValue((nanos - earlierNanos) / (count - earlierCount));
          }
          recordPausesLater(metrics, heap, count, nanos);
        });
  }

  /// Never decreases, although the heap's use includes buffers that threads have not filled yet.
  ///
  /// Threading: guarded by [AgentMetrics].
  private static final class FreedObjects {
    private final SystemHeap heap;
    private long bytes;

    FreedObjects(SystemHeap heap) {
      this.heap = heap;
    }

    double count() {
      bytes = Math.max(bytes, heap.allocatedBytes() - heap.usedBytes());
      return objects(bytes);
    }
  }
}
