package org.consulkv.node;

import java.time.Duration;
import org.consulkv.node.metrics.Metrics;
import org.consulkv.node.metrics.Metrics.Sample;
import org.consulkv.node.metrics.SampleMetric;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.server.Server;
import org.consulkv.server.autopilot.Autopilot;
import org.consulkv.server.autopilot.ClusterHealth.ServerHealth;

/// Measures how long ago the followers heard from the leader, whenever the leader checks their
/// health. Consul's name for it is `raft.leader.lastContact`.
///
/// Threading: guarded by its own lock.
final class LeaderContactMetrics implements AutoCloseable {
  private final Server server;
  private final Sample lastContact;
  private final Timers timers;
  private boolean closed;
  private Scheduled next;

  private LeaderContactMetrics(Server server, Sample lastContact, Timers timers) {
    this.server = server;
    this.lastContact = lastContact;
    this.timers = timers;
    next = timers.after(Autopilot.PERIOD, this::measure);
  }

  static LeaderContactMetrics start(Server server, Metrics metrics, Timers timers) {
    return new LeaderContactMetrics(
        server, metrics.sample(SampleMetric.RAFT_LEADER_LAST_CONTACT), timers);
  }

  private void measure() {
    if (server.leads()) {
      for (ServerHealth other : server.autopilot().health().servers()) {
        Duration ago = other.lastContact();
        if (!other.leader() && !ago.isNegative()) {
          lastContact.record(ago.toNanos());
        }
      }
    }
    synchronized (this) {
      if (!closed) {
        next = timers.after(Autopilot.PERIOD, this::measure);
      }
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    next.cancel();
  }
}
