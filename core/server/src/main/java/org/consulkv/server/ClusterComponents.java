package org.consulkv.server;

import org.consulkv.ports.Clock;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.Timers;
import org.consulkv.server.cluster.activity.ActivityMaintenance;
import org.consulkv.server.cluster.activity.OutageMaintenance;
import org.consulkv.server.cluster.activity.StorageMonitor;
import org.consulkv.server.cluster.autopilot.Autopilot;
import org.consulkv.server.cluster.autopilot.AutopilotConfigStore;
import org.consulkv.server.cluster.autopilot.ReplicaComparison;
import org.consulkv.server.cluster.condition.ForwarderMonitor;
import org.consulkv.server.cluster.condition.RenewalGrace;
import org.consulkv.server.cluster.condition.ServerConditions;
import org.consulkv.server.cluster.operator.RaftOperations;
import org.consulkv.server.cluster.operator.SnapshotOperations;
import org.consulkv.server.discovery.membership.AbsentMembers;
import org.consulkv.server.engine.operation.Capabilities;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.server.engine.safety.SafetySnapshots;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.state.Outcome;
import org.consulkv.state.store.Store;

/// Creates the objects of `server.cluster`, and provides those that operations need.
///
/// Threading: thread-safe.
final class ClusterComponents {
  final AutopilotConfigStore autopilotConfig;
  final ReplicaComparison replicas;
  final ServerConditions conditions;
  final ForwarderMonitor forwarders;
  final RenewalGrace grace;
  final Autopilot autopilot;
  final ActivityMaintenance activity;
  final StorageMonitor storage;
  final OutageMaintenance outages;

  ClusterComponents(
      ServerDependencies dependencies, EngineComponents engine, AbsentMembers members) {
    ReplicatedLog<Outcome> log = dependencies.log();
    Store store = dependencies.store();
    Clock clock = dependencies.clock();
    Timers timers = dependencies.timers();
    ServerConfig config = dependencies.config();
    ClusterContext context = dependencies.context();

    var snapshots =
        new SnapshotOperations(
            config.datacenter(),
            config.acl(),
            log,
            store,
            engine.writes,
            engine.jump,
            engine.safety,
            clock,
            dependencies.random(),
            timers,
            dependencies.resources().pools(),
            context.observer());
    autopilotConfig =
        new AutopilotConfigStore(engine.writes, store::snapshot, timers, context.autopilot());
    replicas =
        new ReplicaComparison(
            config.nodeId(),
            context.pool(),
            context.calls(),
            log::status,
            log.health(),
            store.checksums(),
            timers);
    conditions = ServerConditions.of(config.nodeId(), log, context.pool(), store::snapshot);
    forwarders =
        new ForwarderMonitor(
            config.nodeId(),
            context.pool(),
            context.calls(),
            dependencies.resources().expiry(),
            clock);
    grace =
        new RenewalGrace(
            () -> RenewalGrace.countHolders(store.snapshot()),
            dependencies.resources().expiry(),
            clock,
            timers);
    log.onLeaderReady(grace::leaderKnown);
    autopilot =
        new Autopilot(
            members,
            context.membership(),
            context.calls(),
            log::status,
            autopilotConfig::current,
            new Autopilot.Identity(
                config.nodeId(),
                context.cluster(),
                context.heartbeat(),
                () -> store.snapshot().version()),
            replicas,
            conditions,
            engine.memory::others,
            clock,
            timers);
    activity =
        new ActivityMaintenance(
            log,
            engine.writes,
            store::snapshot,
            new ActivityMaintenance.Peers(context.pool(), context.calls(), context.cluster()),
            clock,
            timers,
            config.limits().activity());
    storage =
        new StorageMonitor(
            engine.memory, log.health(), engine.writes, store::snapshot, clock, timers);
    outages = new OutageMaintenance(engine.writes, store::snapshot, clock, timers);
    var raft =
        new RaftOperations(
            log::status,
            () -> !store.snapshot().isNew(),
            context.membership(),
            context.pool(),
            conditions,
            autopilot::keepOut,
            timers);

    Capabilities capabilities = engine.capabilities;
    capabilities
        .provide(SafetySnapshots.class, engine.safety)
        .provide(SnapshotOperations.class, snapshots)
        .provide(ClusterMembers.class, context.pool())
        .provide(ForwarderMonitor.class, forwarders)
        .provide(RaftOperations.class, raft)
        .provide(Autopilot.class, autopilot)
        .provide(AutopilotConfigStore.class, autopilotConfig);
  }
}
