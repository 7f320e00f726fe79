package org.consulkv.node;

import org.consulkv.node.metrics.Metrics;
import org.consulkv.node.metrics.Metrics.Counter;
import org.consulkv.node.metrics.Metrics.Sample;
import org.consulkv.server.ServerObserver;

/// Records the infrequent operations of a server under Consul's names.
///
/// Threading: thread-safe.
final class ServerMetrics implements ServerObserver {
  private final Metrics metrics;

  // Kept, because every request with an unknown token records them.
  private final Counter tokenMisses;
  private final Sample tokenTime;

  ServerMetrics(Metrics metrics) {
    this.metrics = metrics;
    tokenMisses = metrics.counter("acl.token.cache_miss");
    tokenTime = metrics.sample("acl.ResolveToken");
  }

  @Override
  public Runnable started(Operation operation) {
    return switch (operation) {
      case RECONCILE -> timer(metrics.sample("leader.reconcile"));
      case RECONCILE_MEMBER -> timer(metrics.sample("leader.reconcileMember"));
      case EXPIRE_SESSION -> timer(metrics.sample("session_ttl.invalidate"));
      case RESOLVE_TOKEN -> {
        tokenMisses.add(1);
        yield timer(tokenTime);
      }
      case RESTORE -> () -> metrics.counter("raft.restore").add(1);
    };
  }

  private static Runnable timer(Sample time) {
    long start = System.nanoTime();
    return () -> time.record(System.nanoTime() - start);
  }
}
