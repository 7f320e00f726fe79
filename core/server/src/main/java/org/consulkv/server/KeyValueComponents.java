package org.consulkv.server;

import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.operation.Capabilities;
import org.consulkv.server.engine.peer.Backups;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.server.keyvalue.keycheck.CriticalKeyReaper;
import org.consulkv.server.keyvalue.keycheck.SilentAgents;
import org.consulkv.server.keyvalue.kv.KvMaintenance;
import org.consulkv.server.keyvalue.kv.LockDelays;
import org.consulkv.server.keyvalue.kv.LockQueues;
import org.consulkv.server.keyvalue.kv.SyncProposer;
import org.consulkv.server.keyvalue.kv.TombstoneReaper;
import org.consulkv.server.keyvalue.kv.TombstoneRemoval;
import org.consulkv.server.keyvalue.session.EndedSessions;
import org.consulkv.server.keyvalue.session.Sessions;
import org.consulkv.server.keyvalue.txn.Transactions;
import org.consulkv.state.store.Store;

/// Creates the objects of `server.keyvalue`, and provides those that operations need.
///
/// Threading: thread-safe.
final class KeyValueComponents {
  final Sessions sessions;
  final LockQueues lockQueues;
  final EndedSessions endedSessions;
  final TombstoneReaper reaper;
  final CriticalKeyReaper keyReaper;
  final SilentAgents silentAgents;
  final KvMaintenance maintenance;

  KeyValueComponents(
      ServerDependencies dependencies, EngineComponents engine, DiscoveryComponents discovery) {
    Store store = dependencies.store();
    Clock clock = dependencies.clock();
    Timers timers = dependencies.timers();
    RandomSource random = dependencies.random();
    ServerConfig config = dependencies.config();
    ClusterContext context = dependencies.context();
    ExpiryGuard guard = dependencies.resources().expiry();
    CommandProposer writes = engine.writes;

    var lockDelays = new LockDelays(clock, config.limits().lockDelays());
    var transactions =
        new Transactions(writes, store::snapshot, lockDelays, config.limits().txnOperations());
    sessions =
        new Sessions(
            writes,
            store::snapshot,
            dependencies.config().datacenter(),
            timers,
            guard,
            random,
            config.sessionTtlMin(),
            context.observer());
    lockQueues =
        new LockQueues(
            store::snapshot, lockDelays, dependencies.log()::proposeTogether, clock, timers);
    endedSessions =
        new EndedSessions(
            id -> {
              sessions.ended(id);
              lockQueues.sessionEnded(id);
            },
            lockDelays::start);
    reaper =
        new TombstoneReaper(
            clock,
            timers,
            config.tombstoneTtl(),
            config.tombstoneGranularity(),
            () -> store.snapshot().index(),
            new TombstoneRemoval(writes, store::snapshot, dependencies.log()::leads)::reap);
    var syncs = new SyncProposer(random);
    keyReaper =
        new CriticalKeyReaper(
            writes, discovery.removals, store::snapshot, clock, timers, context.observer());
    silentAgents = new SilentAgents(writes, store::snapshot, timers);
    maintenance =
        new KvMaintenance(
            writes, store::snapshot, clock, timers, guard, syncs, config.limits().history());

    var backups = new Backups(config.asMember().name(), context.pool(), context.calls());
    Capabilities capabilities = engine.capabilities;
    capabilities
        .provide(Backups.class, backups)
        .provide(LockDelays.class, lockDelays)
        .provide(LockQueues.class, lockQueues)
        .provide(Transactions.class, transactions)
        .provide(Sessions.class, sessions)
        .provide(SilentAgents.class, silentAgents)
        .provide(SyncProposer.class, syncs);
  }
}
