package org.consulkv.node.metrics;

import org.consulkv.ports.SystemHeap;

/// Gauges of the process, under Consul's names where the JVM has an equivalent.
public final class ProcessGauges {
  private ProcessGauges() {}

  /// Registers the gauges. The management beans are loaded when metrics are first read.
  public static void register(Metrics metrics) {
    Runtime runtime = Runtime.getRuntime();
    metrics.gauge(
        GaugeMetric.RUNTIME_ALLOC_BYTES, () -> runtime.totalMemory() - runtime.freeMemory());
    metrics.gauge(GaugeMetric.RUNTIME_SYS_BYTES, runtime::totalMemory);
    metrics.gauge(GaugeMetric.RUNTIME_MAX_HEAP_BYTES, runtime::maxMemory);
    metrics.gauge(GaugeMetric.RUNTIME_NUM_GOROUTINES, Thread::activeCount);
    var heap = new SystemHeap();
    metrics.gauge(GaugeMetric.RUNTIME_TOTAL_GC_RUNS, heap::pauseCount);
    metrics.gauge(GaugeMetric.RUNTIME_TOTAL_GC_PAUSE_NS, () -> heap.totalPauses().toNanos());
  }
}
