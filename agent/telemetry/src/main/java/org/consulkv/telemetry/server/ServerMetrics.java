package org.consulkv.telemetry.server;

import org.consulkv.server.engine.settings.ServerObserver;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.metrics.Metrics.Counter;
import org.consulkv.telemetry.metrics.Metrics.Sample;
import org.consulkv.telemetry.metrics.SampleMetric;

/// Records the infrequent operations of a server under Consul's names.
///
/// Threading: thread-safe.
public final class ServerMetrics implements ServerObserver {
  private final Metrics metrics;

  // Cached, because every request with an unknown token records them.
  private final Counter tokenMisses;
  private final Sample tokenTime;

  public ServerMetrics(Metrics metrics) {
    this.metrics = metrics;
    tokenMisses = metrics.counter(CounterMetric.ACL_TOKEN_CACHE_MISS);
    tokenTime = metrics.sample(SampleMetric.ACL_RESOLVE_TOKEN);
  }

  @Override
  public Runnable started(Operation operation) {
    return switch (operation) {
      case RECONCILE -> timer(metrics.sample(SampleMetric.LEADER_RECONCILE));
      case RECONCILE_MEMBER -> timer(metrics.sample(SampleMetric.LEADER_RECONCILE_MEMBER));
      case EXPIRE_SESSION -> timer(metrics.sample(SampleMetric.SESSION_TTL_INVALIDATE));
      case RESOLVE_TOKEN -> {
        tokenMisses.add(1);
        yield timer(tokenTime);
      }
      case EXPIRE_KEY_CHECK -> () -> metrics.counter(CounterMetric.KV_CHECKS_EXPIRED).add(1);
      case DELETE_CRITICAL_KEY -> () -> metrics.counter(CounterMetric.KV_CRITICAL_DELETED).add(1);
      case RESTORE -> () -> metrics.counter(CounterMetric.RAFT_RESTORE).add(1);
    };
  }

  private static Runnable timer(Sample time) {
    long start = System.nanoTime();
    return () -> time.record(System.nanoTime() - start);
  }
}
