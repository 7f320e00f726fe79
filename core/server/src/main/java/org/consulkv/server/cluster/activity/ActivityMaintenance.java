package org.consulkv.server.cluster.activity;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.log.RetentionClock;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.server.engine.peer.ServerClient;
import org.consulkv.state.Snapshot;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.ActivityCommand;
import org.consulkv.state.activity.ActivityRetention;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.activity.Servers;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.radix.WatchSet;

/// The leader's part in the activity log: stores its limits, records elections and changes of the
/// voters, and drops old rows. Each round compares the state with the facts, so it does not matter
/// whether an earlier command was lost.
///
/// Threading: thread-safe; one round runs at a time, on any thread.
public final class ActivityMaintenance {
  /// Changes of the servers wake the task.
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /// While a new cluster waits for its version.
  private static final Duration START_INTERVAL = Duration.ofMillis(100);

  /// Rows outlive their age by this time, so that one command drops all of a minute.
  private static final Duration PRUNE_DELAY = Duration.ofMinutes(1);

  /// A shorter time without a leader is explained by the loss of the former one.
  private static final Duration MAX_FAILOVER = Duration.ofSeconds(3);

  private static final int BATCH = 2000;

  private final ReplicatedLog<?> log;
  private final CommandProposer writes;
  private final Supplier<Snapshot> state;
  private final Peers peers;
  private final RetentionClock clock;
  private final ActivityRetention retention;
  private final PeriodicTask task;

  /// The other agents, the calls to them, and the identity of their cluster.
  public record Peers(ClusterMembers pool, ServerClient calls, Supplier<String> cluster) {}

  public ActivityMaintenance(
      ReplicatedLog<?> log,
      CommandProposer writes,
      Supplier<Snapshot> state,
      Peers peers,
      Clock clock,
      Timers timers,
      ActivityRetention retention) {
    this.log = log;
    this.writes = writes;
    this.state = state;
    this.peers = peers;
    this.clock = new RetentionClock(clock);
    this.retention = retention;
    task = new PeriodicTask("activity_maintenance", timers, Backoff.EVERY_SECOND, _ -> round());
    log.onLeaderReady(() -> timers.after(Duration.ZERO, task::wake));
  }

  /// Starts when this server becomes the leader.
  public void start() {
    task.start();
  }

  public void stop() {
    task.stop();
  }

  private CompletableFuture<Duration> round() {
    Snapshot snapshot = state.get();
    if (snapshot.awaitsVersion() || snapshot.reservation() != null) {
      return CompletableFuture.completedFuture(
          snapshot.awaitsVersion() ? START_INTERVAL : INTERVAL);
    }
    ActivityStatus status = ActivityStatus.of(snapshot, WatchSet.NONE);
    if (!status.retention().equals(retention)) {
      return propose(new ActivityCommand.Configure(retention));
    }
    if (!retention.isEnabled()) {
      return CompletableFuture.completedFuture(PeriodicTask.UNTIL_WOKEN);
    }
    LogStatus raft = log.status();
    // A log in memory has no elections, and its one server is no news.
    if (raft.term() > 1 || raft.peers().size() > 1) {
      Servers servers = servers(raft, status.servers());
      if (!servers.equals(status.servers())) {
        return describe(raft, status.servers(), servers).thenCompose(this::propose);
      }
    }
    long upToMillis = clock.nowMillis(retention.maxAge()) - retention.maxAge().toMillis();
    return Activity.oldest(snapshot)
            .filter(row -> row.timeMillis() + PRUNE_DELAY.toMillis() <= upToMillis)
            .isPresent()
        ? propose(new ActivityCommand.Prune(upToMillis, BATCH))
        : CompletableFuture.completedFuture(INTERVAL);
  }

  private CompletableFuture<Duration> propose(ActivityCommand command) {
    return writes.proposeAsLeader(command).thenApply(_ -> Duration.ZERO);
  }

  /// A voter that is not in the pool has no name here, as after a restart of the others. The list
  /// then stays as it is until that voter returns or is removed.
  private Servers servers(LogStatus raft, Servers recorded) {
    List<ClusterMember> servers = serversOfPool();
    String cluster = peers.cluster.get();
    List<Optional<String>> voters =
        raft.peers().stream()
            .filter(LogStatus.Peer::voter)
            .map(peer -> nameOf(peer.id(), servers))
            .toList();
    return new Servers(
        nameOf(raft.id(), servers).orElse(raft.id()),
        raft.term(),
        voters.stream().allMatch(Optional::isPresent)
            ? voters.stream().flatMap(Optional::stream).sorted().collect(Collectors.joining(", "))
            : recorded.voters(),
        cluster.isEmpty() ? recorded.cluster() : cluster);
  }

  /// Those that are alive come first, because a renamed server is in the pool twice.
  private List<ClusterMember> serversOfPool() {
    return peers.pool.members().stream()
        .filter(member -> member.server().isPresent())
        .sorted(Comparator.comparing(ClusterMember::status))
        .toList();
  }

  private static Optional<String> nameOf(String id, List<ClusterMember> servers) {
    return servers.stream()
        .filter(server -> server.id().equals(id))
        .map(ClusterMember::name)
        .findFirst();
  }

  /// After more than a failover, the leader asks the other voters. They may know how long the
  /// outage has lasted if this server was restarted, and no other row says which servers were away.
  private CompletableFuture<ActivityCommand> describe(
      LogStatus raft, Servers recorded, Servers now) {
    Duration own = log.timeWithoutLeader(recorded.term(), raft.term());
    boolean isFailover = own.isPositive() && own.compareTo(MAX_FAILOVER) < 0;
    if (isFailover || now.hasLeaderOf(recorded) || recorded.equals(Servers.NONE)) {
      return CompletableFuture.completedFuture(
          new ActivityCommand.RecordServers(now, own.toMillis()));
    }
    List<ClusterMember> pool = serversOfPool();
    List<CompletableFuture<Witness>> answers =
        raft.peers().stream()
            .filter(LogStatus.Peer::voter)
            .map(peer ->
                peer.id().equals(raft.id())
                    ? CompletableFuture.completedFuture(new Witness(now.leader(), true, own))
                    : ask(peer.id(), pool, raft.term()))
            .toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
        .thenApply(_ -> summarize(now, answers.stream().map(CompletableFuture::join).toList()));
  }

  /// What a voter knows about an outage.
  ///
  /// @param hasAnswered false also if it has no entry of the new term yet
  /// @param leaderless zero if it has not answered, or was restarted
  private record Witness(String name, boolean hasAnswered, Duration leaderless) {}

  /// Also asks a member that counts as failed: after a restart, it can vote before gossip knows it.
  private CompletableFuture<Witness> ask(String id, List<ClusterMember> pool, long term) {
    String name =
        nameOf(id, pool)
            .or(() -> CatalogQueries.nodeById(state.get(), WatchSet.NONE, id).map(Node::name))
            .orElse(id);
    var absent = new Witness(name, false, Duration.ZERO);
    return pool.stream()
        .filter(server -> server.id().equals(id))
        .findFirst()
        .map(server ->
            peers
                .calls
                .report(server)
                .thenApply(report ->
                    report.lastTerm() == term
                        ? new Witness(server.name(), true, report.leaderless())
                        : absent)
                .exceptionally(failure ->
                    isStarting(failure) ? new Witness(name, true, Duration.ZERO) : absent))
        .orElseGet(() -> CompletableFuture.completedFuture(absent));
  }

  /// A starting server can vote before it has added the method that reports its status.
  private static boolean isStarting(Throwable failure) {
    return AsyncErrors.cause(failure) instanceof RpcException error && RpcMethods.isMissing(error);
  }

  /// The least time counts, because a server that was cut off has lacked a leader for longer than
  /// the cluster. Unless a majority has answered, none is named as absent, because some of the
  /// silent ones have elected this leader.
  private static ActivityCommand summarize(Servers now, List<Witness> voters) {
    boolean hasMajority = 2 * voters.stream().filter(Witness::hasAnswered).count() > voters.size();
    Duration leaderless =
        voters.stream()
            .map(Witness::leaderless)
            .filter(Duration::isPositive)
            .min(Duration::compareTo)
            .orElse(Duration.ZERO);
    String remark =
        Stream.of(
                names("restarted", voters, it -> it.hasAnswered && it.leaderless.isZero()),
                names("not back yet", voters, it -> hasMajority && !it.hasAnswered))
            .flatMap(Optional::stream)
            .collect(Collectors.joining("; "));
    return new ActivityCommand.RecordServers(now, leaderless.toMillis(), remark);
  }

  private static Optional<String> names(
      String label, List<Witness> voters, Predicate<Witness> test) {
    return voters.stream()
        .filter(test)
        .map(Witness::name)
        .sorted()
        .reduce((a, b) -> a + ", " + b)
        .map(list -> label + ": " + list);
  }
}
