package org.consulkv.server;

import org.consulkv.limits.memory.Account;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.memory.MemoryPlan;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.ports.Clock;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.blocking.BlockingQueries;
import org.consulkv.server.engine.capacity.MemoryGuard;
import org.consulkv.server.engine.capacity.StoreCapacity;
import org.consulkv.server.engine.gateway.CallerMeter;
import org.consulkv.server.engine.gateway.Gateway;
import org.consulkv.server.engine.gateway.ServerTokens;
import org.consulkv.server.engine.load.AdmissionControl;
import org.consulkv.server.engine.load.CallerLoad;
import org.consulkv.server.engine.load.TokenLimiter;
import org.consulkv.server.engine.log.BarrierWait;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.log.CommandQueue;
import org.consulkv.server.engine.log.CommandStamper;
import org.consulkv.server.engine.log.IndexJump;
import org.consulkv.server.engine.log.LeaderWait;
import org.consulkv.server.engine.log.ReadBarrier;
import org.consulkv.server.engine.log.Replication;
import org.consulkv.server.engine.log.StateUpgrade;
import org.consulkv.server.engine.operation.Capabilities;
import org.consulkv.server.engine.operation.Engine;
import org.consulkv.server.engine.safety.SafetySnapshots;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.server.engine.view.ViewHistory;
import org.consulkv.state.Outcome;
import org.consulkv.state.store.Store;

/// Creates the objects of `server.engine`, which all capabilities use to read and write.
///
/// Threading: thread-safe.
final class EngineComponents implements AutoCloseable {
  final Capabilities capabilities = new Capabilities();
  final ReadBarrier reads;
  final MemoryGuard memory;
  final IndexJump jump;
  final SafetySnapshots safety;
  final StateUpgrade upgrade;
  final CommandStamper stamper;
  final CommandProposer writes;
  final BlockingQueries blockingQueries;
  final CallerLoad load;

  private final ServerDependencies dependencies;
  private final PeriodicTask eviction;
  private final PeriodicTask leaderCheck;
  private final PeriodicTask loadSampling;

  /// Also starts the periodic tasks of the engine, which run on every server.
  EngineComponents(ServerDependencies dependencies) {
    this.dependencies = dependencies;
    ReplicatedLog<Outcome> log = dependencies.log();
    Store store = dependencies.store();
    Clock clock = dependencies.clock();
    Timers timers = dependencies.timers();
    ServerConfig config = dependencies.config();
    ClusterContext context = dependencies.context();
    ProcessResources resources = dependencies.resources();

    var leaderWait = new LeaderWait(timers, dependencies.random());
    log.onLeaderReady(leaderWait::leaderReady);
    var retry = new BarrierWait(clock, leaderWait, config.holdTimeout(), config.limits().held());
    reads = new ReadBarrier(log, store, retry);

    var capacity =
        new StoreCapacity(
            resources.heap(),
            resources.memory(),
            store::bytes,
            () -> log.status().peers().size() < 2,
            clock);
    memory = new MemoryGuard(config.nodeName(), capacity);
    safety =
        new SafetySnapshots(
            config.nodeName(),
            store::snapshot,
            dependencies.resources().pools().of("snapshot-safety", 1));
    jump = new IndexJump(clock, context.cluster());
    upgrade =
        new StateUpgrade(
            log,
            store::snapshot,
            context.pool(),
            context.calls(),
            jump,
            new Replication(config.datacenter(), context.primaryDatacenter()),
            timers,
            leaderWait::leaderReady);
    stamper = new CommandStamper(store::snapshot, clock, dependencies.random(), config.limits());
    store.observeClock(dependencies.unlessLoading(stamper::observe));
    var queue =
        new CommandQueue(upgrade::propose, new Account(HeapShare.LOG_QUEUE::bytes), clock, timers);
    writes = new CommandProposer(queue, store::snapshot, memory, upgrade, stamper);

    blockingQueries =
        new BlockingQueries(
            reads::snapshot,
            clock,
            timers,
            resources.requestWorkers("query"),
            config.limits().parked(),
            resources.openRequests());
    log.setReaders(() -> reads.activity().updateAndTest() || blockingQueries.hasWaitingClients());
    eviction =
        BlockingQueryEviction.start(
            log.health(), reads, blockingQueries, timers, resources.blocking());
    leaderCheck = BlockingQueryEviction.startLeaderCheck(reads, blockingQueries, timers);

    load = new CallerLoad(clock);
    loadSampling = PeriodicTask.every("caller_load", timers, CallerLoad.INTERVAL, load::sample);
    loadSampling.startAfter(CallerLoad.INTERVAL);
    capabilities
        .provide(StateUpgrade.class, upgrade)
        .provide(BlockingQueries.class, blockingQueries)
        .provide(CallerLoad.class, load)
        .provide(ViewHistory.class, new ViewHistory(MemoryPlan.PROCESS::viewHistoryBytes));
  }

  /// Creates the gateway. Call it once, because each gateway has rate limits of its own.
  Gateway newGateway(ServerTokens tokens) {
    ServerConfig config = dependencies.config();
    ClusterContext context = dependencies.context();
    var limiter = new TokenLimiter(reads::uncheckedSnapshot, dependencies.clock());
    var engine =
        new Engine(
            dependencies.store(),
            writes,
            reads,
            config.acl(),
            config.thresholds(),
            context.cluster(),
            dependencies.clock(),
            dependencies.random(),
            blockingQueries,
            dependencies.timers(),
            dependencies.resources(),
            limiter,
            capabilities);
    return Gateway.ofServer(
        config.datacenter(),
        context.primaryDatacenter(),
        tokens,
        new CallerMeter(
            context.requestLimit(),
            load,
            limiter,
            AdmissionControl.of(
                dependencies.resources().openRequests(),
                dependencies.clock(),
                dependencies.timers())),
        engine);
  }

  @Override
  public void close() {
    eviction.close();
    leaderCheck.close();
    loadSampling.close();
  }
}
