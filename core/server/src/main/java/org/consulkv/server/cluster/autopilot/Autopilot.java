package org.consulkv.server.cluster.autopilot;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.LogMembership;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.cluster.autopilot.ClusterHealth.ServerHealth;
import org.consulkv.server.cluster.condition.ConditionReport;
import org.consulkv.server.cluster.condition.ServerConditions;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMember.Status;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.server.engine.peer.ServerClient;
import org.consulkv.server.engine.peer.ServerReport;
import org.consulkv.state.autopilot.AutopilotConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages the servers while this one is the leader: collects their health, adds new servers to the
/// Raft group when they have been stable long enough, and removes those that left or were replaced.
///
/// Threading: guarded by its own lock, which is not held during calls to other servers.
public final class Autopilot {
  private static final Logger LOG = LoggerFactory.getLogger(Autopilot.class);

  /// Interval between health reports.
  public static final Duration PERIOD = Duration.ofSeconds(2);

  /// How long a server that an operator removed is not added again, unless it leaves the pool and
  /// returns.
  private static final Duration KEEP_OUT_TIME = Duration.ofMinutes(1);

  /// Maximum time to wait for a change of the Raft group.
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final ClusterMembers pool;
  private final LogMembership membership;
  private final ServerClient calls;
  private final Supplier<LogStatus> log;
  private final Supplier<AutopilotConfig> config;
  private final Identity identity;
  private final ReplicaComparison replicas;
  private final ServerConditions conditions;
  private final Consumer<Map<String, Long>> storeCapacities;
  private final Clock clock;
  private final Timers timers;
  private final PeriodicTask task;
  private final Map<String, ObservedServer> observed = new TreeMap<>();
  private long term;
  private boolean changing;

  /// Identifies this server and its cluster.
  ///
  /// @param self this server's node id
  /// @param cluster the cluster identity; empty if there is none
  /// @param heartbeat interval of the leader's heartbeats
  /// @param stateVersion the version of the state, which a server must support to be added
  public record Identity(
      String self, Supplier<String> cluster, Duration heartbeat, IntSupplier stateVersion) {}

  /// @param replicas a server with different data is unhealthy
  /// @param storeCapacities receives the capacities of the other voters in bytes, by node name,
  ///   after each round
  public Autopilot(
      ClusterMembers pool,
      LogMembership membership,
      ServerClient calls,
      Supplier<LogStatus> log,
      Supplier<AutopilotConfig> config,
      Identity identity,
      ReplicaComparison replicas,
      ServerConditions conditions,
      Consumer<Map<String, Long>> storeCapacities,
      Clock clock,
      Timers timers) {
    this.pool = pool;
    this.membership = membership;
    this.calls = calls;
    this.log = log;
    this.config = config;
    this.identity = identity;
    this.replicas = replicas;
    this.conditions = conditions;
    this.storeCapacities = storeCapacities;
    this.clock = clock;
    this.timers = timers;

    task = new PeriodicTask("autopilot", timers, Backoff.fixed(PERIOD), _ -> collectReports());
    pool.onServerChange(task::wake);
  }

  /// Starts when this server becomes the leader.
  public void start() {
    task.stop();
    synchronized (this) {
      term++;
      changing = false;
      observed.clear();
    }
    task.start();
  }

  /// Stops when another server leads.
  public synchronized void stop() {
    storeCapacities.accept(Map.of()); // the voters may have changed when this server leads again
    task.stop();
    term++;
  }

  /// The health of all servers. Only the leader knows it.
  public synchronized ClusterHealth health() {
    LogStatus now = log.get();
    Instant instant = clock.now();
    ObservedServer own = observed.get(identity.self());
    if (own != null) {
      own.answered(ownReport(), false, clock.nanos());
    }
    observeConditions(instant);
    List<ServerHealth> all = new ArrayList<>();
    for (ObservedServer server : observed.values()) {
      if (server.member().status() != Status.LEFT && server.member().status() != Status.REAPED) {
        String id = server.member().id();
        boolean voter = now.peers().stream().anyMatch(peer -> peer.id().equals(id) && peer.voter());
        all.add(server.health(now.leader().filter(id::equals).isPresent(), voter, instant));
      }
    }
    return ClusterHealth.of(all);
  }

  /// Keeps a server that an operator removes from being added again, until it has left the pool or
  /// some time has passed.
  public synchronized void keepOut(String id) {
    ObservedServer known = observed.get(id);
    if (known != null) {
      known.keepOut(clock.nanos() + KEEP_OUT_TIME.toNanos());
    }
  }

  private CompletableFuture<Duration> collectReports() {
    List<ClusterMember> servers;
    ObservedServer.HealthLimits limits;
    long startedIn;
    synchronized (this) {
      if (!task.isStarted()) {
        return CompletableFuture.completedFuture(PERIOD);
      }
      startedIn = term;
      servers = servers();
      LogStatus now = log.get();
      AutopilotConfig current = config.get();
      Duration twoHeartbeats = identity.heartbeat().plus(identity.heartbeat());
      limits =
          new ObservedServer.HealthLimits(
              current.lastContactThreshold().compareTo(twoHeartbeats) > 0
                  ? current.lastContactThreshold()
                  : twoHeartbeats,
              now.lastLogTerm(),
              now.lastLogIndex(),
              current.maxTrailingLogs());
    }
    CompletableFuture<?>[] all =
        servers.stream()
            .map(server -> requestReport(server, startedIn))
            .toArray(CompletableFuture[]::new);
    return CompletableFuture.allOf(all).thenApply(_ -> evaluateReports(limits, startedIn));
  }

  /// Updates `observed`, and returns the servers in the pool. If a server was renamed, it is in the
  /// pool twice, and the member with the better status counts.
  private List<ClusterMember> servers() {
    Map<String, ClusterMember> servers = new TreeMap<>();
    var nearest = BinaryOperator.minBy(Comparator.comparing(ClusterMember::status));
    for (ClusterMember member : pool.members()) {
      if (member.server().isPresent() && !member.id().isEmpty()) {
        servers.merge(member.id(), member, nearest);
      }
    }
    List<ClusterMember> inPool = List.copyOf(servers.values());
    for (Peer peer : log.get().peers()) {
      if (!peer.id().equals(identity.self())) {
        servers.computeIfAbsent(peer.id(), _ -> failedMember(peer));
      }
    }
    long now = clock.nanos();
    observed.keySet().retainAll(servers.keySet());
    servers.forEach((id, member) ->
        observed.computeIfAbsent(id, _ -> new ObservedServer(member, now)).member(member));
    return inPool;
  }

  /// A member of the Raft group that is not in the pool counts as failed, because gossip does not
  /// report servers that failed before this one started.
  private static ClusterMember failedMember(Peer peer) {
    var part = new ClusterMember.ServerPart(peer.address(), 0, peer.voter(), 0, "", Map.of());
    return new ClusterMember(
        "(unknown)", peer.id(), "", null, null, Status.FAILED, Optional.of(part));
  }

  private CompletableFuture<?> requestReport(ClusterMember server, long startedIn) {
    CompletableFuture<ServerReport> answer =
        server.id().equals(identity.self())
            ? CompletableFuture.completedFuture(ownReport())
            : calls.report(server);
    return answer
        .<Optional<ServerReport>>thenApply(Optional::of)
        .exceptionally(_ -> Optional.empty())
        .thenAccept(report -> answered(server, report.orElse(null), startedIn));
  }

  private ServerReport ownReport() {
    return ServerReport.of(
        log.get(), identity.cluster().get(), "", 0, 0, Duration.ZERO, Duration.ZERO);
  }

  private synchronized void answered(
      ClusterMember server, @Nullable ServerReport report, long startedIn) {
    ObservedServer known = observed.get(server.id());
    if (startedIn == term && known != null) {
      boolean unfit = false;
      if (report != null && isForeign(report)) {
        unfit = true;
        LOG.atError()
            .addKeyValue("server", server.name())
            .addKeyValue("cluster", report.cluster())
            .log("server belongs to another cluster, not adding it as a Raft peer");
      } else if (report != null && report.stateVersion() < identity.stateVersion().getAsInt()) {
        // It would stop at the state, and as a voter it could take the majority with it.
        unfit = true;
        LOG.atError()
            .addKeyValue("server", server.name())
            .addKeyValue("supported_version", report.stateVersion())
            .addKeyValue("state_version", identity.stateVersion().getAsInt())
            .log("server runs an older release, not adding it as a Raft peer; upgrade it");
      }
      known.answered(report, unfit, clock.nanos());
    }
  }

  private boolean isForeign(ServerReport report) {
    String own = identity.cluster().get();
    return !own.isEmpty() && !report.cluster().isEmpty() && !report.cluster().equals(own);
  }

  private Duration evaluateReports(ObservedServer.HealthLimits limits, long startedIn) {
    Optional<VoterPlan.Step> step = Optional.empty();
    boolean alone;
    synchronized (this) {
      if (startedIn != term) {
        return PERIOD;
      }
      Instant now = clock.now();
      observeConditions(now);
      for (ObservedServer server : observed.values()) {
        // The leader cannot be behind itself.
        boolean leader = server.member().id().equals(identity.self());
        boolean differs = replicas.differs(server.member().id());
        server.keepsUp(leader || (server.isWithin(limits) && !differs), now);
      }
      storeCapacities.accept(storeCapacitiesOfVoters());
      if (!changing) {
        step = plan();
        changing = step.isPresent();
      }
      alone = observed.size() < 2 && log.get().peers().size() < 2;
    }
    step.ifPresent(change -> perform(change, startedIn));
    // A server without others waits for a change of the pool.
    return alone ? PeriodicTask.UNTIL_WOKEN : PERIOD;
  }

  private void observeConditions(Instant now) {
    Map<String, ConditionReport> degraded = conditions.degraded();
    observed.forEach((id, server) -> {
      ConditionReport report = degraded.get(id);
      boolean changed = server.condition(report, now, clock.nanos());
      if (changed && report != null && !id.equals(identity.self())) {
        LOG.atWarn()
            .addKeyValue("node", report.node())
            .addKeyValue("condition", ConditionReport.word(report.cause()))
            .addKeyValue("detail", report.detail())
            .addKeyValue("advice", report.advice())
            .log("another server is degraded");
      }
    });
  }

  private Map<String, Long> storeCapacitiesOfVoters() {
    Map<String, Long> capacities = new TreeMap<>();
    for (Peer peer : log.get().peers()) {
      ObservedServer server = observed.get(peer.id());
      if (peer.voter() && server != null) {
        server.storeCapacity().ifPresent(bytes -> capacities.put(server.member().name(), bytes));
      }
    }
    return capacities;
  }

  private Optional<VoterPlan.Step> plan() {
    long now = clock.nanos();
    List<VoterPlan.Candidate> candidates =
        observed.values().stream().map(server -> server.candidate(now)).toList();
    int expect =
        observed.values().stream()
            .map(server -> server.member().server().orElseThrow().expect())
            .max(Integer::compare)
            .orElse(0);
    return VoterPlan.next(identity.self(), log.get().peers(), candidates, expect, config.get());
  }

  private void perform(VoterPlan.Step step, long startedIn) {
    LOG.atInfo().addKeyValue("id", step.id()).log(step.description());
    CompletableFuture<Void> done =
        AsyncErrors.attempt(() ->
            switch (step) {
              case VoterPlan.Step.Put put -> addPeer(put.peer());
              case VoterPlan.Step.Remove remove -> membership.remove(remove.id());
              case VoterPlan.Step.TransferLeadership to -> membership.transferLeadership(to.id());
            });
    Scheduled late = timers.after(TIMEOUT, () -> performed(step, null, startedIn));
    AsyncErrors.whenDone(
        done,
        (_, failure) -> {
          late.cancel();
          performed(step, failure, startedIn);
        });
  }

  private CompletableFuture<Void> addPeer(Peer peer) {
    ClusterMember server;
    synchronized (this) {
      ObservedServer known = observed.get(peer.id());
      if (known == null) {
        return CompletableFuture.failedFuture(
            new IllegalStateException("the server has left the pool"));
      }
      server = known.member();
    }
    return calls.adopt(server).thenCompose(_ -> membership.put(peer));
  }

  private void performed(VoterPlan.Step step, @Nullable Throwable failure, long startedIn) {
    synchronized (this) {
      if (startedIn != term || !changing) {
        return;
      }
      changing = false;
    }
    if (failure == null) {
      task.wake(); // there may be another step
    } else {
      LOG.atWarn()
          .addKeyValue("id", step.id())
          .addKeyValue("step", step.description())
          .addKeyValue("error", LogErrors.translate(failure).getMessage())
          .log("failed to change the Raft group, will retry");
    }
  }
}
