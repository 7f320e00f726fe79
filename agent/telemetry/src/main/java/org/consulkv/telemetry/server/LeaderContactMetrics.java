package org.consulkv.telemetry.server;

import java.time.Duration;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.Server;
import org.consulkv.server.cluster.autopilot.Autopilot;
import org.consulkv.server.cluster.autopilot.ClusterHealth.ServerHealth;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.metrics.Metrics.Sample;
import org.consulkv.telemetry.metrics.SampleMetric;

/// Measures how long ago the followers heard from the leader, whenever the leader checks their
/// health. Consul's name for it is `raft.leader.lastContact`.
///
/// Threading: thread-safe.
public final class LeaderContactMetrics implements AutoCloseable {
  private final Server server;
  private final Sample lastContact;
  private final PeriodicTask task;

  private LeaderContactMetrics(Server server, Sample lastContact, Timers timers) {
    this.server = server;
    this.lastContact = lastContact;

    task = PeriodicTask.every("leader_contact_metrics", timers, Autopilot.PERIOD, this::measure);
    task.startAfter(Autopilot.PERIOD);
  }

  public static LeaderContactMetrics start(Server server, Metrics metrics, Timers timers) {
    return new LeaderContactMetrics(
        server, metrics.sample(SampleMetric.RAFT_LEADER_LAST_CONTACT), timers);
  }

  private void measure() {
    if (server.leads()) {
      for (ServerHealth other : server.capability(Autopilot.class).health().servers()) {
        Duration ago = other.lastContact();
        if (!other.leader() && !ago.isNegative()) {
          lastContact.record(ago.toNanos());
        }
      }
    }
  }

  @Override
  public void close() {
    task.close();
  }
}
