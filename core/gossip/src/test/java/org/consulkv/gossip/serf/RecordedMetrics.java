package org.consulkv.gossip.serf;

import java.util.EnumMap;
import java.util.Map;
import org.consulkv.gossip.swim.SwimMetrics;

/// Stores the measurements of one member.
final class RecordedMetrics implements SwimMetrics {
  final Map<CounterName, Long> counts = new EnumMap<>(CounterName.class);
  final Map<TimerName, Long> durations = new EnumMap<>(TimerName.class);
  final Map<GaugeName, Long> sizes = new EnumMap<>(GaugeName.class);

  long of(CounterName what) {
    return counts.getOrDefault(what, 0L);
  }

  @Override
  public void count(CounterName what, long amount) {
    counts.merge(what, amount, Long::sum);
  }

  @Override
  public void duration(TimerName what, long nanos) {
    durations.merge(what, nanos, Math::max);
  }

  @Override
  public void size(GaugeName what, long value) {
    sizes.merge(what, value, Math::max);
  }
}
