package org.consulkv.membership.pool;

import java.util.EnumMap;
import java.util.Map;
import org.consulkv.gossip.swim.SwimMetrics;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.metrics.Metrics.Counter;
import org.consulkv.telemetry.metrics.Metrics.Sample;
import org.consulkv.telemetry.metrics.SampleMetric;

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
      counters.put(name, metrics.counter(metric(name), network));
    }
    for (TimerName name : TimerName.values()) {
      timers.put(name, metrics.sample(metric(name), network));
    }
    for (GaugeName name : GaugeName.values()) {
      gauges.put(name, metrics.sample(metric(name), network));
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

  private static CounterMetric metric(CounterName name) {
    return switch (name) {
      case ALIVE -> CounterMetric.MEMBERLIST_MSG_ALIVE;
      case SUSPECT -> CounterMetric.MEMBERLIST_MSG_SUSPECT;
      case DEAD -> CounterMetric.MEMBERLIST_MSG_DEAD;
      case DEGRADED_PROBE -> CounterMetric.MEMBERLIST_DEGRADED_PROBE;
      case DEGRADED_TIMEOUT -> CounterMetric.MEMBERLIST_DEGRADED_TIMEOUT;
      case UDP_SENT -> CounterMetric.MEMBERLIST_UDP_SENT;
      case UDP_RECEIVED -> CounterMetric.MEMBERLIST_UDP_RECEIVED;
      case TCP_SENT -> CounterMetric.MEMBERLIST_TCP_SENT;
      case TCP_CONNECT -> CounterMetric.MEMBERLIST_TCP_CONNECT;
      case TCP_ACCEPT -> CounterMetric.MEMBERLIST_TCP_ACCEPT;
      case JOIN -> CounterMetric.SERF_MEMBER_JOIN;
      case LEFT -> CounterMetric.SERF_MEMBER_LEFT;
      case FAILED -> CounterMetric.SERF_MEMBER_FAILED;
      case FLAP -> CounterMetric.SERF_MEMBER_FLAP;
      case UPDATE -> CounterMetric.SERF_MEMBER_UPDATE;
      case EVENTS -> CounterMetric.SERF_EVENTS;
      case QUERIES -> CounterMetric.SERF_QUERIES;
      case COORDINATE_REJECTED -> CounterMetric.SERF_COORDINATE_REJECTED;
    };
  }

  private static SampleMetric metric(TimerName name) {
    return switch (name) {
      case GOSSIP -> SampleMetric.MEMBERLIST_GOSSIP;
      case PROBE -> SampleMetric.MEMBERLIST_PROBE_NODE;
      case PUSH_PULL -> SampleMetric.MEMBERLIST_PUSH_PULL_NODE;
      case ADJUSTMENT -> SampleMetric.SERF_COORDINATE_ADJUSTMENT_MS;
    };
  }

  private static SampleMetric metric(GaugeName name) {
    return switch (name) {
      case SENT -> SampleMetric.SERF_MSGS_SENT;
      case RECEIVED -> SampleMetric.SERF_MSGS_RECEIVED;
      case LOCAL_STATE -> SampleMetric.MEMBERLIST_SIZE_LOCAL;
      case REMOTE_STATE -> SampleMetric.MEMBERLIST_SIZE_REMOTE;
      case BROADCASTS -> SampleMetric.MEMBERLIST_QUEUE_BROADCASTS;
      case INTENTS -> SampleMetric.SERF_QUEUE_INTENT;
      case EVENTS -> SampleMetric.SERF_QUEUE_EVENT;
      case QUERIES -> SampleMetric.SERF_QUEUE_QUERY;
    };
  }
}
