package org.consulkv.server;

import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.Timers;
import org.consulkv.server.discovery.agentless.AgentlessLog;
import org.consulkv.server.discovery.agentless.CriticalInstanceReaper;
import org.consulkv.server.discovery.agentless.RecentRegistrations;
import org.consulkv.server.discovery.agentless.VirtualNode;
import org.consulkv.server.discovery.conflict.CatalogReplacements;
import org.consulkv.server.discovery.coordinate.CoordinateBatcher;
import org.consulkv.server.discovery.fence.LeaderFences;
import org.consulkv.server.discovery.membership.AbsentMembers;
import org.consulkv.server.discovery.membership.AgentRestarts;
import org.consulkv.server.discovery.membership.Reconciler;
import org.consulkv.server.discovery.query.PreparedQueries;
import org.consulkv.server.discovery.removal.Removals;
import org.consulkv.server.discovery.unwritten.UnwrittenFailures;
import org.consulkv.server.engine.operation.Capabilities;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.state.Outcome;
import org.consulkv.state.store.Store;
import org.slf4j.LoggerFactory;

/// Creates the objects of `server.discovery`, and provides those that operations need.
///
/// Threading: thread-safe.
final class DiscoveryComponents {
  final CoordinateBatcher coordinates;
  final Removals removals;
  final AbsentMembers members;
  final Reconciler reconciler;
  final UnwrittenFailures unwrittenFailures;
  final CriticalInstanceReaper instanceReaper;
  final AgentlessLog agentlessLog;

  DiscoveryComponents(
      ServerDependencies dependencies, EngineComponents engine, AclResolver aclResolver) {
    ReplicatedLog<Outcome> log = dependencies.log();
    Store store = dependencies.store();
    Clock clock = dependencies.clock();
    Timers timers = dependencies.timers();
    RandomSource random = dependencies.random();
    ServerConfig config = dependencies.config();
    ClusterContext context = dependencies.context();

    coordinates = new CoordinateBatcher(engine.writes.automatic(), timers);
    var queries =
        new PreparedQueries(
            store::snapshot,
            random,
            aclResolver,
            engine.blockingQueries.evaluator(),
            config.thresholds(),
            config.datacenter());
    removals = new Removals(store::snapshot, clock, timers, dependencies.resources().blocking());
    members = new AbsentMembers(context.pool(), store::snapshot, clock, timers);
    var restarts = new AgentRestarts(context.pool(), clock, timers);
    reconciler =
        new Reconciler(
            members,
            removals,
            restarts,
            engine.writes,
            store::snapshot,
            clock,
            timers,
            config.nodeName(),
            config.datacenter(),
            context.observer());

    unwrittenFailures =
        new UnwrittenFailures(
            context.pool().failures(),
            engine.writes,
            store::snapshot,
            clock,
            timers,
            dependencies.resources().blocking());
    instanceReaper =
        new CriticalInstanceReaper(engine.writes, removals, store::snapshot, clock, timers);
    agentlessLog =
        new AgentlessLog(
            store::snapshot, clock, timers, LoggerFactory.getLogger(AgentlessLog.class));
    Capabilities capabilities = engine.capabilities;
    capabilities
        .provide(CoordinateBatcher.class, coordinates)
        .provide(PreparedQueries.class, queries)
        .provide(Removals.class, removals)
        .provide(AgentRestarts.class, restarts)
        .provide(VirtualNode.class, new VirtualNode(config.datacenter()))
        .provide(RecentRegistrations.class, new RecentRegistrations(clock))
        .provide(CatalogReplacements.class, new CatalogReplacements(clock))
        .provide(LeaderFences.class, new LeaderFences(() -> log.status().term(), random));
  }
}
