package org.consulkv.ports;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.Comparator;
import java.util.Optional;

/// The heap of this process.
public final class SystemHeap implements Heap {
  /// Loaded on first use, because the management beans would delay every start.
  private static final class OldGeneration {
    /// The old generation is the pool with the greatest maximum size.
    private static final Optional<MemoryPoolMXBean> POOL =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .filter(pool -> pool.getCollectionUsage() != null)
            .max(Comparator.comparingLong(pool -> pool.getUsage().getMax()));
  }

  @Override
  public long maxBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  @Override
  public long usedBytes() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  @Override
  public long liveBytes() {
    return OldGeneration.POOL.map(pool -> pool.getCollectionUsage().getUsed()).orElse(0L);
  }

  @Override
  public void collect() {
    System.gc();
  }
}
