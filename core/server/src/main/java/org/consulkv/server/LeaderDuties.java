package org.consulkv.server;

import org.consulkv.ports.ReplicatedLog.LeadershipListener;
import org.consulkv.server.acl.AclMaintenance;
import org.consulkv.server.acl.AclReplicator;
import org.consulkv.server.autopilot.Autopilot;
import org.consulkv.server.autopilot.AutopilotConfigStore;
import org.consulkv.server.keycheck.KeyCheckMaintenance;
import org.consulkv.server.kv.KvMaintenance;
import org.consulkv.server.log.StateUpgrade;
import org.consulkv.server.membership.Reconciler;
import org.consulkv.server.session.Sessions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and stops the tasks that only the leader performs.
///
/// Threading: called on the log's thread, one call at a time; does not block.
final class LeaderDuties implements LeadershipListener {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderDuties.class);

  private final StateUpgrade upgrade;
  private final AclMaintenance acl;
  private final AclReplicator replicator;
  private final Sessions sessions;
  private final KvMaintenance kv;
  private final KeyCheckMaintenance keyChecks;
  private final Reconciler reconciler;
  private final AutopilotConfigStore autopilotConfig;
  private final Autopilot autopilot;

  LeaderDuties(
      StateUpgrade upgrade,
      AclMaintenance acl,
      AclReplicator replicator,
      Sessions sessions,
      KvMaintenance kv,
      KeyCheckMaintenance keyChecks,
      Reconciler reconciler,
      AutopilotConfigStore autopilotConfig,
      Autopilot autopilot) {
    this.upgrade = upgrade;
    this.acl = acl;
    this.replicator = replicator;
    this.sessions = sessions;
    this.kv = kv;
    this.keyChecks = keyChecks;
    this.reconciler = reconciler;
    this.autopilotConfig = autopilotConfig;
    this.autopilot = autopilot;
  }

  @Override
  public void leads(boolean leader) {
    if (leader) {
      LOG.info("cluster leadership acquired");
      upgrade.start();
      acl.start();
      replicator.start();
      sessions.start();
      kv.start();
      keyChecks.start();
      reconciler.start();
      autopilotConfig.start();
      autopilot.start();
    } else {
      LOG.info("cluster leadership lost");
      stop();
    }
  }

  void stop() {
    autopilot.stop();
    autopilotConfig.stop();
    reconciler.stop();
    keyChecks.stop();
    kv.stop();
    sessions.stop();
    replicator.stop();
    acl.stop();
  }
}
