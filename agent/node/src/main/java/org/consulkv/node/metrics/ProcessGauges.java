package org.consulkv.node.metrics;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.ToLongFunction;

/// Gauges of the process, under Consul's names where the JVM has an equivalent.
public final class ProcessGauges {
  private static final double NANOS_PER_MILLI = 1e6;

  private ProcessGauges() {}

  /// Registers the gauges. The management beans are loaded when metrics are first read.
  public static void register(Metrics metrics) {
    Runtime runtime = Runtime.getRuntime();
    metrics.gauge(
        GaugeMetric.RUNTIME_ALLOC_BYTES, () -> runtime.totalMemory() - runtime.freeMemory());
    metrics.gauge(GaugeMetric.RUNTIME_SYS_BYTES, runtime::totalMemory);
    metrics.gauge(GaugeMetric.RUNTIME_NUM_GOROUTINES, Thread::activeCount);
    metrics.gauge(
        GaugeMetric.RUNTIME_TOTAL_GC_RUNS, () -> sum(GarbageCollectorMXBean::getCollectionCount));
    metrics.gauge(
        GaugeMetric.RUNTIME_TOTAL_GC_PAUSE_NS,
        () -> sum(GarbageCollectorMXBean::getCollectionTime) * NANOS_PER_MILLI);
  }

  private static long sum(ToLongFunction<GarbageCollectorMXBean> value) {
    return ManagementFactory.getGarbageCollectorMXBeans().stream().mapToLong(value).sum();
  }
}
