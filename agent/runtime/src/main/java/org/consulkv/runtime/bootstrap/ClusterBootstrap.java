package org.consulkv.runtime.bootstrap;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.membership.ServerInfo;
import org.consulkv.membership.pool.VerifiedServers;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.loop.PeriodicTask.Round;
import org.consulkv.server.engine.peer.ServerReport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Bootstraps a cluster of `bootstrap_expect` servers. It runs on each of them until the server
/// belongs to a cluster.
///
/// When enough servers are alive and none of them has a cluster, the one with the smallest id
/// requests the votes of the others, starts a cluster, and adds the others one by one. Each server
/// stores the identity of the cluster before it is added. Commands are accepted only when all
/// servers have been added, so a second cluster would need the same number of servers without a
/// cluster.
///
/// Threading: thread-safe; its state is confined to the rounds.
public final class ClusterBootstrap implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterBootstrap.class);
  private static final Duration PERIOD = Duration.ofMillis(500);

  /// A server joins the pool shortly before it answers calls, so the first retries come quickly.
  private static final Duration QUICK_RETRY_PAUSE = Duration.ofMillis(40);

  private static final int MAX_QUICK_RETRIES = 50;

  /// A candidate that did not get all votes skips fewer rounds than this, so that others can try.
  private static final int MAX_SKIPPED_ROUNDS = 4;

  private final String self;
  private final int expect;
  private final Supplier<List<ServerInfo>> servers;
  private final BootstrapClient clusterRpc;
  private final BootstrapVote vote;
  private final BootstrapState bootstrapState;
  private final RandomSource randomSource;
  private final PeriodicTask task;
  private String lastProgress = "";
  private int quickRetries;
  private long roundsToSkip;

  /// @param self this server's node id
  /// @param expect the number of servers to wait for
  ClusterBootstrap(
      String self,
      int expect,
      Supplier<List<ServerInfo>> servers,
      BootstrapClient clusterRpc,
      BootstrapVote vote,
      BootstrapState bootstrapState,
      Timers timers,
      RandomSource randomSource) {
    this.self = self;
    this.expect = expect;
    this.servers = servers;
    this.clusterRpc = clusterRpc;
    this.vote = vote;
    this.bootstrapState = bootstrapState;
    this.randomSource = randomSource;
    task = PeriodicTask.blocking("cluster_bootstrap", timers, Backoff.fixed(PERIOD), this::run);
    task.startAfter(PeriodicTask.UNTIL_WOKEN);
  }

  /// Starts the bootstrap on this server.
  public static ClusterBootstrap start(
      String self,
      int expect,
      VerifiedServers servers,
      ClusterRpc clusterRpc,
      BootstrapVote vote,
      ServerBootstrapState bootstrapState,
      Timers timers,
      RandomSource randomSource) {
    ClusterBootstrap bootstrap =
        new ClusterBootstrap(
            self,
            expect,
            servers::withUnverified,
            clusterRpc,
            vote,
            bootstrapState,
            timers,
            randomSource);
    servers.onChange(bootstrap::startRound);
    bootstrap.startRound();
    return bootstrap;
  }

  /// Starts a round, when the servers have changed and periodically, until this server belongs to a
  /// cluster.
  void startRound() {
    task.wake();
  }

  private Duration run(Round round) {
    try {
      if (bootstrapState.isBootstrapping()) {
        addServers(round);
      } else if (bootstrapState.cluster().isEmpty()
          && bootstrapState.peers().isEmpty()
          && expect > 1) {
        return findServers(round);
      } else {
        close(); // a member already, or to be added by others
      }
    } catch (RuntimeException e) {
      logProgress("failed to bootstrap the cluster, will retry", "error", reason(e));
    }
    return PERIOD;
  }

  /// Waits for enough servers without a cluster, then requests their votes.
  private Duration findServers(Round round) {
    List<ServerInfo> alive = alive();
    List<ServerInfo> eligible = alive.stream().filter(this::isEligible).toList();
    boolean included = eligible.stream().anyMatch(server -> server.id().equals(self));
    if (eligible.size() < expect || !included) {
      logProgress(
          "waiting for servers to bootstrap the cluster",
          "servers",
          eligible.size() + "/" + expect);
      return PERIOD;
    }
    List<ServerInfo> others = alive.stream().filter(server -> !server.id().equals(self)).toList();
    List<Optional<ServerReport>> reports =
        askAll(
            round,
            others,
            address -> clusterRpc.report(address).thenApply(Optional::of),
            Optional.empty());
    int silent = reports.indexOf(Optional.<ServerReport>empty());
    if (silent >= 0) { // a starting server listens before it answers
      logProgress("waiting for a server to respond", "server", others.get(silent).name());
      return quickRetries++ < MAX_QUICK_RETRIES ? QUICK_RETRY_PAUSE : PERIOD;
    }
    if (reports.stream().flatMap(Optional::stream).anyMatch(ClusterBootstrap::hasLog)) {
      logProgress("found an existing cluster, waiting to be added", "server", self);
    } else if (!eligible.getFirst().id().equals(self)) {
      logProgress(
          "waiting for another server to bootstrap the cluster",
          "server",
          eligible.getFirst().name());
    } else if (roundsToSkip > 0) {
      roundsToSkip--;
    } else if (vote.give(self)) {
      requestVotes(round, eligible.subList(1, expect));
    }
    return PERIOD;
  }

  private void requestVotes(Round round, List<ServerInfo> others) {
    if (askAll(round, others, address -> clusterRpc.vote(address, self), false).contains(false)) {
      // Returns the votes, or two candidates with some votes each would wait for each other.
      logProgress("not all servers voted for this one, will retry", "servers", "" + expect);
      roundsToSkip = randomSource.below(MAX_SKIPPED_ROUNDS);
      vote.release(self);
      askAll(
          round, others, address -> clusterRpc.release(address, self).thenApply(_ -> true), false);
      return;
    }
    String cluster = randomSource.uuid().toString();
    logProgress("found the expected number of servers, bootstrapping", "cluster", cluster);
    bootstrapState.startCluster(cluster);
    addServers(round);
  }

  /// Calls the servers concurrently.
  ///
  /// @param failed stands for the answer of a call that fails
  private static <T> List<T> askAll(
      Round round,
      List<ServerInfo> servers,
      Function<InetSocketAddress, CompletableFuture<T>> call,
      T failed) {
    return round.await(() ->
        AsyncErrors.all(
            servers.stream()
                .map(it -> call.apply(it.address()).exceptionally(_ -> failed))
                .toList()));
  }

  /// Adds servers until there are enough.
  private void addServers(Round round) {
    Set<String> refused = new HashSet<>();
    for (List<String> members = voters(); members.size() < expect; members = voters()) {
      if (!bootstrapState.leads()) {
        return; // another member is the leader and continues
      }
      Optional<ServerInfo> next = nextServer(members, refused);
      if (next.isEmpty()) {
        logProgress(
            "waiting for servers to join the new cluster",
            "servers",
            members.size() + "/" + expect);
        return;
      }
      ServerInfo server = next.get();
      if (round.await(() -> clusterRpc.adopt(server.address(), bootstrapState.cluster()))) {
        var peer = new Peer(server.id(), AddressFormat.hostPort(server.address()), true);
        round.await(() -> bootstrapState.put(peer));
      } else {
        logProgress("a server belongs to another cluster", "server", server.name());
        refused.add(server.id());
      }
    }
    bootstrapState.serve();
    LOG.atInfo().addKeyValue("cluster", bootstrapState.cluster()).log("cluster bootstrapped");
  }

  private List<String> voters() {
    return bootstrapState.peers().stream().filter(Peer::voter).map(Peer::id).toList();
  }

  private Optional<ServerInfo> nextServer(List<String> members, Set<String> refused) {
    return alive().stream()
        .filter(it -> isEligible(it) && !members.contains(it.id()) && !refused.contains(it.id()))
        .findFirst();
  }

  private List<ServerInfo> alive() {
    List<ServerInfo> alive = new ArrayList<>(servers.get());
    alive.removeIf(server -> !server.alive() || server.id().isEmpty());
    alive.sort(Comparator.comparing(ServerInfo::id));
    return alive;
  }

  private boolean isEligible(ServerInfo server) {
    return server.voter() && server.expect() == expect;
  }

  private static boolean hasLog(ServerReport report) {
    return !report.cluster().isEmpty() || report.lastIndex() > 0 || !report.leader().isEmpty();
  }

  private static String reason(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  /// Logs the progress, without repeating the last message.
  private void logProgress(String message, String key, String value) {
    String progress = message + ": " + key + "=" + value;
    if (!progress.equals(lastProgress)) {
      lastProgress = progress;
      LOG.atInfo().addKeyValue(key, value).log(message);
    }
  }

  @Override
  public void close() {
    task.close();
  }
}
