package org.consulkv.server;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.ports.Clock;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.Timers;
import org.consulkv.server.cluster.autopilot.ReplicaComparison;
import org.consulkv.server.cluster.condition.ServerConditions;
import org.consulkv.server.discovery.checks.ServerProbes;
import org.consulkv.server.discovery.membership.MemberRegistration;
import org.consulkv.server.discovery.membership.Reconciler;
import org.consulkv.server.discovery.query.PreparedQueries;
import org.consulkv.server.discovery.query.RemoteDatacenters;
import org.consulkv.server.discovery.removal.BrakeSettings;
import org.consulkv.server.discovery.removal.Removals;
import org.consulkv.server.engine.blocking.BlockingQueries;
import org.consulkv.server.engine.capacity.PinnedRows;
import org.consulkv.server.engine.capacity.StoreCapacity;
import org.consulkv.server.engine.gateway.Gateway;
import org.consulkv.server.engine.gateway.ServerTokens;
import org.consulkv.server.engine.load.CallerLoad;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.log.LocalReplica;
import org.consulkv.server.engine.log.ReadBarrier;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.log.Timeline;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.server.engine.view.Provenance;
import org.consulkv.server.keyvalue.session.EndedSessions;
import org.consulkv.server.security.autoencrypt.CertificateAuthority;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.store.Store;
import org.jspecify.annotations.Nullable;

/// A server: its state, its replicated log, and everything that reads and writes them.
///
/// Each group of packages has a class that creates its objects, such as [KeyValueComponents]. This
/// class connects the groups, and decides the order in which their tasks start and stop.
///
/// Threading: thread-safe.
public final class Server implements AutoCloseable {
  private final ReplicatedLog<Outcome> log;
  private final Store store;
  private final ServerConfig config;
  private final Clock clock;
  private final Supplier<String> clusterId;

  private final EngineComponents engine;
  private final SecurityComponents security;
  private final Gateway gateway;
  private final DiscoveryComponents discovery;
  private final KeyValueComponents keyValue;
  private final CheckComponents checks;
  private final ClusterComponents cluster;
  private final LeaderDuties duties;

  private Server(ServerDependencies dependencies) {
    log = dependencies.log();
    store = dependencies.store();
    config = dependencies.config();
    clock = dependencies.clock();
    clusterId = dependencies.context().cluster();

    engine = new EngineComponents(dependencies);
    security = new SecurityComponents(dependencies, engine);
    gateway = engine.newGateway(security.tokens);
    discovery = new DiscoveryComponents(dependencies, engine, security.resolver);
    keyValue = new KeyValueComponents(dependencies, engine, discovery);
    checks = new CheckComponents(dependencies, engine, security.resolver);
    observeChanges(dependencies, keyValue.endedSessions, discovery.reconciler);
    cluster = new ClusterComponents(dependencies, engine, discovery.members);
    duties = leaderDuties(dependencies.timers());
    store.observeRestores(() -> {
      cluster.grace.restored();
      duties.restored();
    });
  }

  private static void observeChanges(
      ServerDependencies dependencies, EndedSessions endedSessions, Reconciler reconciler) {
    Store store = dependencies.store();
    var pinnedRows = new PinnedRows(OutputBudget.PROCESS);
    store.observeTrees(pinnedRows::removed);
    store.observeDiscards(pinnedRows::replaced);
    store.observe(
        dependencies.unlessLoading(change -> {
          pinnedRows.changed(change);
          endedSessions.changed(change);
          reconciler.changed(change);
        }));
  }

  /// Lists the tasks of a leader in the order in which they start.
  private LeaderDuties leaderDuties(Timers timers) {
    return new LeaderDuties(timers)
        .add("removals", discovery.removals::start, discovery.removals::stop)
        .add("logged_clock", () -> {}, engine.stamper::endLeadership)
        .add("state_upgrade", engine.upgrade::start, engine.upgrade::stop)
        .add("activity_maintenance", cluster.activity::start, cluster.activity::stop)
        .add("storage_monitor", cluster.storage::start, cluster.storage::stop)
        .add("outage_maintenance", cluster.outages::start, cluster.outages::stop)
        .add("acl_maintenance", security.maintenance::start, security.maintenance::stop)
        .add("acl_replication", security.replicator::start, security.replicator::stop)
        .add("forwarder_monitor", cluster.forwarders::start, cluster.forwarders::stop)
        .addTimed("renewal_grace", cluster.grace::start, cluster.grace::stop)
        .addTimed("session_sweep", keyValue.sessions::start, keyValue.sessions::stop)
        .add("lock_queues", () -> {}, keyValue.lockQueues::stop)
        .add("kv_maintenance", keyValue.maintenance::start, keyValue.maintenance::stop)
        .addTimed("key_check_maintenance", keyValue.keyReaper::start, keyValue.keyReaper::stop)
        .addTimed("silent_agents", keyValue.silentAgents::start, keyValue.silentAgents::stop)
        .addTimed(
            "agentless_reaper", discovery.instanceReaper::start, discovery.instanceReaper::stop)
        .add("agentless_log", discovery.agentlessLog::start, discovery.agentlessLog::stop)
        .add("implicit_checks", checks.implicit::start, checks.implicit::stop)
        .add("ttl_monitor", checks.ttls::start, checks.ttls::stop)
        .add("server_probes", checks.probes::start, checks.probes::stop)
        .add("reconciler", discovery.reconciler::start, discovery.reconciler::stop)
        .addTimed(
            "unwritten_failures",
            discovery.unwrittenFailures::start,
            discovery.unwrittenFailures::stop)
        .add("autopilot_config", cluster.autopilotConfig::start, cluster.autopilotConfig::stop)
        .add("autopilot", cluster.autopilot::start, cluster.autopilot::stop);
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
            new ServerDependencies(
                log,
                store,
                clock,
                timers,
                randomSource,
                ProcessResources.system(),
                config,
                ClusterContext.none(config)));
    server.keyValue.reaper.start();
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
      ProcessResources resources,
      ServerConfig config,
      ClusterContext context) {
    Server server =
        new Server(
            new ServerDependencies(
                log, store, clock, timers, randomSource, resources, config, context));
    server.discovery.members.start();
    server.cluster.replicas.start();
    server.keyValue.reaper.start();
    log.onLeadership(server.duties);
    return server;
  }

  public ServerConfig config() {
    return config;
  }

  public ReadBarrier reads() {
    return engine.reads;
  }

  public CommandProposer writes() {
    return engine.writes;
  }

  /// How much data this server can store.
  public StoreCapacity capacity() {
    return engine.memory.capacity();
  }

  public BlockingQueries blockingQueries() {
    return engine.blockingQueries;
  }

  /// The only way to the state for callers.
  public Gateway gateway() {
    return gateway;
  }

  /// The number of blocking queries that wait.
  public int waitingQueries() {
    return engine.blockingQueries.parked();
  }

  public ReplicaStatus replica() {
    return engine.reads;
  }

  /// Sets the action that runs after a purge of a key. It must not block.
  public void onPurge(Runnable action) {
    store.observePurges(action);
  }

  /// The id of the [Timeline] of the present state.
  public long timeline() {
    return Timeline.of(clusterId.get(), store.snapshot()).id();
  }

  /// Describes the present state, for an answer to another agent.
  ///
  /// @param caller null if no token was checked
  public Provenance provenance(@Nullable Caller caller) {
    Snapshot state = store.snapshot();
    if (!engine.reads.hasValidState()) {
      return Provenance.NONE;
    }
    return new Provenance(
        Timeline.hash(clusterId.get(), 1) | 1,
        state.restoreIndex(),
        state.index(),
        cluster.replicas.divergedIndex(),
        store.purgeIndex(),
        caller == null ? 0 : caller.authorizer().rulesDigest(),
        caller == null
            ? 0
            : security.tokens.lifeLeft(caller).map(left -> Math.max(1, left.toMillis())).orElse(0L),
        engine.reads.contact(),
        0);
  }

  /// The recent requests of each caller.
  public CallerLoad load() {
    return engine.load;
  }

  public ServerTokens tokens() {
    return security.tokens;
  }

  /// Creates the certificate authority of `auto_encrypt`.
  ///
  /// @param generation roots of a lower generation are not trusted, and are replaced
  /// @param trust receives the source of [CertificateAuthority#trustedRoot]
  public void startAutoEncrypt(
      Clock clock, LongSupplier generation, Consumer<Supplier<Optional<String>>> trust) {
    var authority =
        new CertificateAuthority(engine.writes, store::snapshot, log::leads, clock, generation);
    trust.accept(() -> engine.reads.hasValidState() ? authority.trustedRoot() : Optional.empty());
    provide(CertificateAuthority.class, authority);
  }

  /// The object of a capability, for the assembly of an agent and its metrics. Front ends run
  /// operations instead.
  public <T> T capability(Class<T> type) {
    return engine.capabilities.get(type);
  }

  /// Gives operations an object that the agent creates; see `Capabilities`.
  public <T> void provide(Class<T> type, T object) {
    engine.capabilities.provide(type, object);
  }

  public ServerProbes serverProbes() {
    return checks.probes;
  }

  /// As [CriticalInstanceReaper#configure].
  public void configureAgentlessRemoval(Duration limit) {
    discovery.instanceReaper.configure(limit);
  }

  public void configureRemovalBrake(BrakeSettings settings) {
    capability(Removals.class).configure(settings);
  }

  /// Lets prepared queries fail over to other datacenters.
  public void failOverTo(RemoteDatacenters datacenters) {
    capability(PreparedQueries.class).reach(datacenters);
  }

  /// For the tasks of a leader that the agent starts.
  public LocalReplica localReplica() {
    return new LocalReplica(config.datacenter(), engine.reads, engine.writes, log::leads);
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
    return cluster.conditions;
  }

  /// Compares the data of the servers.
  public ReplicaComparison replicas() {
    return cluster.replicas;
  }

  /// Writes a log snapshot now.
  public CompletableFuture<Void> compact() {
    return log.compact();
  }

  /// Stops the leader's tasks. Does not close the log.
  @Override
  public void close() {
    engine.close();
    discovery.coordinates.close();
    security.resolver.disconnect();
    duties.stop();
    keyValue.reaper.stop();
    discovery.members.close();
    cluster.replicas.stop();
  }

  public Clock clock() {
    return clock;
  }
}
