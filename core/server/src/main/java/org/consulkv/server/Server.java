package org.consulkv.server;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.memory.MemoryPlan;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Heap;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.SystemHeap;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.cluster.autopilot.Autopilot;
import org.consulkv.server.cluster.autopilot.AutopilotConfigStore;
import org.consulkv.server.cluster.autopilot.ReplicaComparison;
import org.consulkv.server.cluster.condition.ServerConditions;
import org.consulkv.server.cluster.operator.RaftOperations;
import org.consulkv.server.cluster.operator.SnapshotOperations;
import org.consulkv.server.discovery.coordinate.CoordinateBatcher;
import org.consulkv.server.discovery.fence.LeaderFences;
import org.consulkv.server.discovery.membership.AbsentMembers;
import org.consulkv.server.discovery.membership.MemberRegistration;
import org.consulkv.server.discovery.membership.Reconciler;
import org.consulkv.server.discovery.query.PreparedQueries;
import org.consulkv.server.discovery.query.RemoteDatacenters;
import org.consulkv.server.discovery.removal.BrakeSettings;
import org.consulkv.server.discovery.removal.Removals;
import org.consulkv.server.engine.blocking.BlockingQueries;
import org.consulkv.server.engine.blocking.QueryEvaluator;
import org.consulkv.server.engine.capacity.MemoryGuard;
import org.consulkv.server.engine.capacity.PinnedRows;
import org.consulkv.server.engine.capacity.StoreCapacity;
import org.consulkv.server.engine.gateway.CallerMeter;
import org.consulkv.server.engine.gateway.Gateway;
import org.consulkv.server.engine.gateway.ServerTokens;
import org.consulkv.server.engine.load.CallerLoad;
import org.consulkv.server.engine.load.TokenLimiter;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.log.CommandQueue;
import org.consulkv.server.engine.log.CommandStamper;
import org.consulkv.server.engine.log.LeaderRetry;
import org.consulkv.server.engine.log.LeaderWait;
import org.consulkv.server.engine.log.LocalReplica;
import org.consulkv.server.engine.log.ReadBarrier;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.log.Replication;
import org.consulkv.server.engine.log.StateUpgrade;
import org.consulkv.server.engine.log.Timeline;
import org.consulkv.server.engine.operation.Capabilities;
import org.consulkv.server.engine.operation.Engine;
import org.consulkv.server.engine.operation.ProbePermissions;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.server.engine.view.Provenance;
import org.consulkv.server.engine.view.ViewHistory;
import org.consulkv.server.keyvalue.keycheck.KeyCheckMaintenance;
import org.consulkv.server.keyvalue.keycheck.ServerProbes;
import org.consulkv.server.keyvalue.kv.KvMaintenance;
import org.consulkv.server.keyvalue.kv.LockDelays;
import org.consulkv.server.keyvalue.kv.SyncProposer;
import org.consulkv.server.keyvalue.kv.TombstoneReaper;
import org.consulkv.server.keyvalue.kv.TombstoneRemoval;
import org.consulkv.server.keyvalue.session.EndedSessions;
import org.consulkv.server.keyvalue.session.Sessions;
import org.consulkv.server.keyvalue.txn.Transactions;
import org.consulkv.server.security.acl.AclMaintenance;
import org.consulkv.server.security.acl.AclReplicator;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.server.security.acl.TokenWrites.BootstrapReservation;
import org.consulkv.server.security.autoencrypt.CertificateAuthority;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.store.Store;
import org.jspecify.annotations.Nullable;

/// A server: its state, its replicated log, and everything that reads and writes them.
///
/// Threading: thread-safe.
public final class Server implements AutoCloseable {

  private final ReplicatedLog<Outcome> log;
  private final Store store;
  private final ServerConfig config;
  private final ReadBarrier reads;
  private final MemoryGuard memory;
  private final CommandProposer writes;
  private final BlockingQueries blockingQueries;
  private final PeriodicTask eviction;
  private final PeriodicTask leaderCheck;
  private final CallerLoad load;
  private final PeriodicTask loadSampling;
  private final Clock clock;
  private final Capabilities capabilities = new Capabilities();
  private final Supplier<String> cluster;

  private final ServerTokens tokens;

  private final Gateway gateway;

  private final ReplicaComparison replicas;
  private final ServerConditions conditions;
  private final ServerProbes serverProbes;
  private final LeaderDuties duties;
  private final TombstoneReaper reaper;
  private final AbsentMembers members;

  private Server(
      ReplicatedLog<Outcome> log,
      Store store,
      Clock clock,
      Timers timers,
      RandomSource randomSource,
      Heap heap,
      ServerConfig config,
      ClusterContext context) {
    this.log = log;
    this.store = store;
    this.config = config;

    var leaderWait = new LeaderWait(timers, randomSource);
    log.onLeaderReady(leaderWait::leaderReady);
    var retry = new LeaderRetry(clock, leaderWait, config.holdTimeout(), config.limits().held());
    var lockDelays = new LockDelays(clock, config.limits().lockDelays());
    reads = new ReadBarrier(log, store, retry);
    var capacity =
        new StoreCapacity(
            heap, MemoryPlan.PROCESS, store::bytes, () -> log.status().peers().size() < 2, clock);
    memory = new MemoryGuard(config.nodeName(), capacity);
    var upgrade = new StateUpgrade(log, store::snapshot, retry, context.pool(), context.calls());
    var stamper = new CommandStamper(store::snapshot, clock, randomSource, config.limits());
    store.observeClock(unlessLoading(stamper::observe));
    var queue =
        new CommandQueue(log::propose, new Account(HeapShare.LOG_QUEUE::bytes), clock, timers);
    writes = new CommandProposer(log, queue, store::snapshot, memory, upgrade, stamper, retry);
    blockingQueries =
        new BlockingQueries(
            reads::snapshot,
            timers,
            QueryEvaluator.newWorkers(),
            config.limits().parked(),
            MemoryPlan.PROCESS.openRequests());
    eviction = BlockingQueryEviction.start(log.health(), reads, blockingQueries, timers);
    leaderCheck = BlockingQueryEviction.startLeaderCheck(reads, blockingQueries, timers);
    load = new CallerLoad(clock);
    loadSampling = PeriodicTask.every("caller_load", timers, CallerLoad.INTERVAL, load::sample);
    loadSampling.startAfter(CallerLoad.INTERVAL);
    this.clock = clock;
    cluster = context.cluster();
    var probes = new ProbePermissions(context.pool());
    var limiter = new TokenLimiter(reads::uncheckedSnapshot, clock);
    var engine =
        new Engine(
            store,
            writes,
            reads,
            probes,
            config.acl(),
            config.thresholds(),
            context.cluster(),
            clock,
            randomSource,
            blockingQueries,
            timers,
            limiter,
            capabilities);

    var coordinates = new CoordinateBatcher(writes.automatic(), timers);
    var transactions =
        new Transactions(
            writes, store::snapshot, lockDelays, probes, config.limits().txnOperations());
    var sessions =
        new Sessions(
            writes,
            store::snapshot,
            timers,
            randomSource,
            config.sessionTtlMin(),
            context.observer());
    var aclResolver = new AclResolver(clock, config.acl(), context.observer());
    tokens = new ServerTokens(aclResolver, reads, log::leads);

    gateway =
        Gateway.ofServer(
            config.datacenter(),
            context.primaryDatacenter(),
            tokens,
            new CallerMeter(context.requestLimit(), load, limiter),
            engine);
    var queries =
        new PreparedQueries(
            store::snapshot,
            randomSource,
            aclResolver,
            blockingQueries.evaluator(),
            config.thresholds(),
            config.datacenter());

    var replication = new Replication(config.datacenter(), context.primaryDatacenter());
    var aclReplicator =
        new AclReplicator(writes, store::snapshot, replication, clock, timers, config.acl());
    var aclMaintenance =
        new AclMaintenance(writes, store::snapshot, clock, timers, randomSource, config.acl());
    var snapshots =
        new SnapshotOperations(log, store, writes, clock, randomSource, context.observer());
    reaper =
        new TombstoneReaper(
            clock,
            timers,
            config.tombstoneTtl(),
            config.tombstoneGranularity(),
            () -> store.snapshot().index(),
            new TombstoneRemoval(writes, store::snapshot, log::leads)::reap);
    var removals = new Removals(store::snapshot, clock, timers, Thread::startVirtualThread);
    members = new AbsentMembers(context.pool(), store::snapshot, clock, timers);
    var reconciler =
        new Reconciler(
            members,
            removals,
            writes,
            store::snapshot,
            clock,
            timers,
            config.nodeName(),
            config.datacenter(),
            context.observer());
    var endedSessions = new EndedSessions(sessions::ended, lockDelays::start);
    var pinnedRows = new PinnedRows(OutputBudget.PROCESS);
    store.observeTrees(pinnedRows::removed);
    store.observe(
        unlessLoading(change -> {
          pinnedRows.changed(change);
          endedSessions.changed(change);
          reconciler.changed(change);
        }));
    var autopilotConfig =
        new AutopilotConfigStore(writes, store::snapshot, timers, context.autopilot());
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
    var autopilot =
        new Autopilot(
            members,
            context.membership(),
            context.calls(),
            log::status,
            autopilotConfig::current,
            new Autopilot.Identity(config.nodeId(), context.cluster(), context.heartbeat()),
            replicas,
            conditions,
            memory::others,
            clock,
            timers);
    var raft =
        new RaftOperations(
            log::status,
            () -> !store.snapshot().isNew(),
            context.membership(),
            context.pool(),
            conditions,
            autopilot::keepOut);
    var syncs = new SyncProposer(randomSource);
    var keyChecks =
        new KeyCheckMaintenance(
            writes, removals, store::snapshot, clock, timers, context.observer());
    var kv =
        new KvMaintenance(writes, store::snapshot, clock, timers, syncs, config.limits().history());
    serverProbes = new ServerProbes(writes, reads, store::snapshot, timers);
    duties =
        new LeaderDuties(timers)
            .add("removals", removals::start, removals::stop)
            .add("logged_clock", () -> {}, stamper::endLeadership)
            .add("state_upgrade", upgrade::start, () -> {})
            .add("acl_maintenance", aclMaintenance::start, aclMaintenance::stop)
            .add("acl_replication", aclReplicator::start, aclReplicator::stop)
            .add("session_sweep", sessions::start, sessions::stop)
            .add("kv_maintenance", kv::start, kv::stop)
            .add("key_check_maintenance", keyChecks::start, keyChecks::stop)
            .add("server_probes", serverProbes::start, serverProbes::stop)
            .add("reconciler", reconciler::start, reconciler::stop)
            .add("autopilot_config", autopilotConfig::start, autopilotConfig::stop)
            .add("autopilot", autopilot::start, autopilot::stop);
    capabilities
        .provide(LockDelays.class, lockDelays)
        .provide(SyncProposer.class, syncs)
        .provide(KeyCheckMaintenance.class, keyChecks)
        .provide(Removals.class, removals)
        .provide(LeaderFences.class, new LeaderFences(() -> log.status().term(), randomSource))
        .provide(Sessions.class, sessions)
        .provide(Transactions.class, transactions)
        .provide(CoordinateBatcher.class, coordinates)
        .provide(PreparedQueries.class, queries)
        .provide(AclResolver.class, aclResolver)
        .provide(Replication.class, replication)
        .provide(AclReplicator.class, aclReplicator)
        .provide(BootstrapReservation.class, new BootstrapReservation())
        .provide(SnapshotOperations.class, snapshots)
        .provide(ClusterMembers.class, context.pool())
        .provide(RaftOperations.class, raft)
        .provide(Autopilot.class, autopilot)
        .provide(AutopilotConfigStore.class, autopilotConfig)
        .provide(CallerLoad.class, load)
        .provide(ViewHistory.class, new ViewHistory(HeapShare.VIEW_HISTORY::bytes));
  }

  /// Hides the commands that the log replays at the start: they are old, and must start no timer.
  private <T> Consumer<T> unlessLoading(Consumer<T> observer) {
    return event -> {
      if (!log.health().startup().isLoading()) {
        observer.accept(event);
      }
    };
  }

  /// Starts a server without other agents.
  public static Server start(
      ReplicatedLog<Outcome> log,
      Store store,
      Clock clock,
      Timers timers,
      RandomSource randomSource,
      ServerConfig config) {
    Server server =
        new Server(
            log,
            store,
            clock,
            timers,
            randomSource,
            new SystemHeap(),
            config,
            ClusterContext.none(config));
    server.reaper.start();
    log.onLeadership(server.duties);
    return server;
  }

  /// Starts a server. The log must apply its commands to the same store.
  public static Server start(
      ReplicatedLog<Outcome> log,
      Store store,
      Clock clock,
      Timers timers,
      RandomSource randomSource,
      Heap heap,
      ServerConfig config,
      ClusterContext context) {
    Server server = new Server(log, store, clock, timers, randomSource, heap, config, context);
    server.members.start();
    server.replicas.start();
    server.reaper.start();
    log.onLeadership(server.duties);
    return server;
  }

  public ServerConfig config() {
    return config;
  }

  public ReadBarrier reads() {
    return reads;
  }

  public CommandProposer writes() {
    return writes;
  }

  /// How much data this server can store.
  public StoreCapacity capacity() {
    return memory.capacity();
  }

  public BlockingQueries blockingQueries() {
    return blockingQueries;
  }

  /// The only way to the state for callers.
  public Gateway gateway() {
    return gateway;
  }

  /// The number of blocking queries that wait.
  public int waitingQueries() {
    return blockingQueries.parked();
  }

  public ReplicaStatus replica() {
    return reads;
  }

  /// Sets the action that runs after a purge of a key. It must not block.
  public void onPurge(Runnable action) {
    store.observePurges(action);
  }

  /// Describes the present state, for an answer to another agent.
  ///
  /// @param caller null if no token was checked
  public Provenance provenance(@Nullable Caller caller) {
    Snapshot state = store.snapshot();
    if (!reads.hasValidState()) {
      return Provenance.NONE;
    }
    return new Provenance(
        Timeline.hash(cluster.get(), 1) | 1,
        state.restoreIndex(),
        state.index(),
        replicas.divergedIndex(),
        store.purgeIndex(),
        caller == null ? 0 : caller.authorizer().rulesDigest(),
        caller == null
            ? 0
            : tokens.lifeLeft(caller).map(left -> Math.max(1, left.toMillis())).orElse(0L),
        reads.contact());
  }

  /// The recent requests of each caller.
  public CallerLoad load() {
    return load;
  }

  public ServerTokens tokens() {
    return tokens;
  }

  /// Creates the certificate authority of `auto_encrypt`.
  ///
  /// @param generation roots of a lower generation are not trusted, and are replaced
  /// @param trust receives the source of [CertificateAuthority#trustedRoot]
  public void startAutoEncrypt(
      Clock clock, LongSupplier generation, Consumer<Supplier<Optional<String>>> trust) {
    var authority =
        new CertificateAuthority(writes, store::snapshot, log::leads, clock, generation);
    trust.accept(() -> reads.hasValidState() ? authority.trustedRoot() : Optional.empty());
    provide(CertificateAuthority.class, authority);
  }

  /// The object of a capability, for the assembly of an agent and its metrics. Front ends run
  /// operations instead.
  public <T> T capability(Class<T> type) {
    return capabilities.get(type);
  }

  /// Gives operations an object that the agent creates; see [Capabilities].
  public <T> void provide(Class<T> type, T object) {
    capabilities.provide(type, object);
  }

  public ServerProbes serverProbes() {
    return serverProbes;
  }

  public void configureRemovalBrake(BrakeSettings settings) {
    capability(Removals.class).configure(settings);
  }

  /// As [Replication#detectOlderServers].
  public void detectOlderServers(BooleanSupplier present) {
    capability(Replication.class).detectOlderServers(present);
  }

  /// Lets prepared queries fail over to other datacenters.
  public void failOverTo(RemoteDatacenters datacenters) {
    capability(PreparedQueries.class).reach(datacenters);
  }

  /// For the tasks of a leader that the agent starts.
  public LocalReplica localReplica() {
    return new LocalReplica(config.datacenter(), reads, writes, log::leads);
  }

  public Store store() {
    return store;
  }

  public LogStatus status() {
    return log.status();
  }

  /// The id of the node with this name, if the catalog lists it as a server.
  public Optional<String> registeredServerId(String node) {
    return MemberRegistration.serverId(store.snapshot(), node);
  }

  /// The id of the leader that this server knows. Cheap enough to call for every request.
  public Optional<String> leader() {
    return log.leader();
  }

  /// Whether this server is the leader. Cheap enough to call for every request.
  public boolean leads() {
    return log.leads();
  }

  /// As [ReplicatedLog#onLeadership]. The listener is also called if this server leads already.
  public void onLeadership(ReplicatedLog.LeadershipListener listener) {
    log.onLeadership(listener);
  }

  /// As [ReplicatedLog#onLeaderReady].
  public void onLeaderReady(Runnable listener) {
    log.onLeaderReady(listener);
  }

  /// Index of the last log entry that was applied here. Cheap enough to call for every request.
  public long appliedIndex() {
    return log.appliedIndex();
  }

  /// Completes when the log entry has been applied here.
  public CompletableFuture<Void> reached(long logIndex) {
    return log.reached(logIndex);
  }

  public ServerConditions conditions() {
    return conditions;
  }

  /// Compares the data of the servers.
  public ReplicaComparison replicas() {
    return replicas;
  }

  /// Writes a log snapshot now.
  public CompletableFuture<Void> compact() {
    return log.compact();
  }

  /// Stops the leader's tasks. Does not close the log.
  @Override
  public void close() {
    eviction.close();
    leaderCheck.close();
    loadSampling.close();
    capability(CoordinateBatcher.class).close();
    capability(AclResolver.class).disconnect();
    duties.stop();
    reaper.stop();
    members.close();
    replicas.stop();
  }

  public Clock clock() {
    return clock;
  }
}
