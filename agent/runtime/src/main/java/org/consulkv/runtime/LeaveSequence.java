package org.consulkv.runtime;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.config.AgentConfig;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Leaves the cluster: a server leaves the Raft group first, then every agent leaves its gossip
/// pools. A server continues to answer requests for `leave_drain_time`.
///
/// Threading: thread-safe.
final class LeaveSequence {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private final ClusterNode node;
  private final ClusterMembership cluster;
  private final Timers timers;
  private final AtomicBoolean started = new AtomicBoolean();
  private final CompletableFuture<Void> left = new CompletableFuture<>();

  LeaveSequence(ClusterNode node, ClusterMembership cluster, Timers timers) {
    this.node = node;
    this.cluster = cluster;
    this.timers = timers;
  }

  boolean isStarted() {
    return started.get();
  }

  /// Starts to leave, unless it was started. Completes when the agent may stop.
  CompletableFuture<Void> leave(AgentConfig config) {
    if (started.getAndSet(true)) {
      return left;
    }
    boolean server = config.role().server();
    LOG.info(server ? "server starting leave" : "client starting leave");
    // A single server needs no time for other agents' requests, and remains a member of its own log
    // for the next start.
    Duration drain = server && cluster.hasOthers() ? config.raft().leaveDrainTime() : Duration.ZERO;
    var _ =
        node.leave(timers)
            .thenCompose(_ -> cluster.leave())
            .whenComplete((_, failure) -> {
              if (failure != null) {
                LOG.error("Error leaving cluster", failure);
              }
              Scheduled _ = timers.after(drain, () -> left.complete(null));
            });
    return left;
  }
}
