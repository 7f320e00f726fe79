package org.consulkv.node.cluster;

import java.util.EnumMap;
import java.util.Map;
import org.consulkv.gossip.swim.SwimMetrics;
import org.consulkv.node.metrics.Metrics;
import org.consulkv.node.metrics.Metrics.Counter;
import org.consulkv.node.metrics.Metrics.Sample;

/// Publishes the metrics of a gossip pool, labelled with the network as in Consul.
///
/// Threading: thread-safe.
final class PoolMetrics implements SwimMetrics {
  private final Map<CounterName, Counter> counters = new EnumMap<>(CounterName.class);
  private final Map<TimerName, Sample> timers = new EnumMap<>(TimerName.class);
  private final Map<GaugeName, Sample> gauges = new EnumMap<>(GaugeName.class);

  /// @param network `lan` or `wan`
  PoolMetrics(Metrics metrics, String network) {
    for (CounterName name : CounterName.values()) {
      counters.put(name, metrics.counter(name.metric(), "network", network));
    }
    for (TimerName name : TimerName.values()) {
      timers.put(name, metrics.sample(name.metric(), "network", network));
    }
    for (GaugeName name : GaugeName.values()) {
      gauges.put(name, metrics.sample(name.metric(), "network", network));
    }
  }

  @Override
  public void count(CounterName name, long amount) {
    Counter counter = counters.get(name);
    if (counter != null) {
      counter.add(amount);
    }
  }

  @Override
  public void duration(TimerName name, long nanos) {
    Sample sample = timers.get(name);
    if (sample != null) {
      sample.record(nanos);
    }
  }

  @Override
  public void size(GaugeName name, long value) {
    Sample sample = gauges.get(name);
    if (sample != null) {
      sample.recordValue(value);
    }
  }
}
