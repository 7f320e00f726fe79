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
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.consulkv.base.text.AddressFormat;
import org.consulkv.membership.ServerInfo;
import org.consulkv.membership.pool.VerifiedServers;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.server.engine.peer.ServerReport;
import org.jspecify.annotations.Nullable;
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
/// Threading: one round at a time. `roundsToSkip` belongs to the round; the lock guards the other
/// fields.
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
  private final Timers timers;
  private final Executor blockingExecutor;
  private final RandomSource randomSource;
  private String lastProgress = "";
  private boolean running;
  private Duration pause = PERIOD;
  private int quickRetries;
  private long roundsToSkip;
  private boolean closed;
  private @Nullable Scheduled next;

  /// @param self this server's node id
  /// @param expect the number of servers to wait for
  /// @param blockingExecutor runs blocking steps
  ClusterBootstrap(
      String self,
      int expect,
      Supplier<List<ServerInfo>> servers,
      BootstrapClient clusterRpc,
      BootstrapVote vote,
      BootstrapState bootstrapState,
      Timers timers,
      Executor blockingExecutor,
      RandomSource randomSource) {
    this.self = self;
    this.expect = expect;
    this.servers = servers;
    this.clusterRpc = clusterRpc;
    this.vote = vote;
    this.bootstrapState = bootstrapState;
    this.timers = timers;
    this.blockingExecutor = blockingExecutor;
    this.randomSource = randomSource;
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
      Executor blockingExecutor,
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
            blockingExecutor,
            randomSource);
    servers.onChange(bootstrap::startRound);
    bootstrap.startRound();
    return bootstrap;
  }

  /// Starts a round, when the servers have changed and periodically, until this server belongs to a
  /// cluster.
  void startRound() {
    synchronized (this) {
      pause = running ? Duration.ZERO : PERIOD;
      if (closed || running) {
        return;
      }
      running = true;
      if (next != null) {
        next.cancel();
        next = null;
      }
    }
    blockingExecutor.execute(this::runRound);
  }

  private void runRound() {
    AsyncErrors.whenDone(
        AsyncErrors.attempt(this::nextStep),
        (_, failure) -> {
          if (failure != null) {
            logProgress("failed to bootstrap the cluster, will retry", "error", reason(failure));
          }
          scheduleNext();
        });
  }

  private CompletableFuture<Void> nextStep() {
    if (bootstrapState.isBootstrapping()) {
      return addServers(new HashSet<>());
    }
    if (!bootstrapState.cluster().isEmpty() || !bootstrapState.peers().isEmpty() || expect < 2) {
      close(); // a member already, or to be added by others
      return CompletableFuture.completedFuture(null);
    }
    return findServers();
  }

  private synchronized void scheduleNext() {
    running = false;
    if (!closed) {
      next = timers.after(pause, this::startRound);
    }
  }

  private synchronized void retrySoon() {
    if (!pause.isZero() && quickRetries < MAX_QUICK_RETRIES) {
      quickRetries++;
      pause = QUICK_RETRY_PAUSE;
    }
  }

  /// Waits for enough servers without a cluster, then requests their votes.
  private CompletableFuture<Void> findServers() {
    List<ServerInfo> alive = alive();
    List<ServerInfo> eligible = alive.stream().filter(this::isEligible).toList();
    boolean included = eligible.stream().anyMatch(server -> server.id().equals(self));
    if (eligible.size() < expect || !included) {
      logProgress(
          "waiting for servers to bootstrap the cluster",
          "servers",
          eligible.size() + "/" + expect);
      return CompletableFuture.completedFuture(null);
    }
    List<ServerInfo> others = alive.stream().filter(server -> !server.id().equals(self)).toList();
    List<CompletableFuture<Optional<ServerReport>>> reports =
        others.stream()
            .map(server ->
                clusterRpc
                    .report(server.address())
                    .thenApply(Optional::of)
                    .exceptionally(_ -> Optional.empty()))
            .toList();
    return all(reports)
        .thenCompose(_ -> {
          boolean exists = false;
          for (int i = 0; i < others.size(); i++) {
            Optional<ServerReport> report = reports.get(i).join();
            if (report.isEmpty()) { // a starting server listens before it answers
              logProgress("waiting for a server to respond", "server", others.get(i).name());
              retrySoon();
              return CompletableFuture.completedFuture(null);
            }
            exists |= hasLog(report.get());
          }
          if (exists) {
            logProgress("found an existing cluster, waiting to be added", "server", self);
            return CompletableFuture.completedFuture(null);
          }
          return requestVotes(eligible.subList(0, expect));
        });
  }

  private CompletableFuture<Void> requestVotes(List<ServerInfo> eligible) {
    if (!eligible.getFirst().id().equals(self)) {
      logProgress(
          "waiting for another server to bootstrap the cluster",
          "server",
          eligible.getFirst().name());
      return CompletableFuture.completedFuture(null);
    }
    if (roundsToSkip > 0) {
      roundsToSkip--;
      return CompletableFuture.completedFuture(null);
    }
    if (!vote.give(self)) {
      return CompletableFuture.completedFuture(null);
    }
    List<ServerInfo> others = eligible.subList(1, eligible.size());
    List<CompletableFuture<Boolean>> votes =
        others.stream()
            .map(server -> clusterRpc.vote(server.address(), self).exceptionally(_ -> false))
            .toList();
    return all(votes)
        .thenComposeAsync(
            _ -> {
              boolean all = votes.stream().allMatch(CompletableFuture::join);
              return all ? startCluster() : releaseVotes(others);
            },
            blockingExecutor);
  }

  private CompletableFuture<Void> startCluster() {
    String cluster = randomSource.uuid().toString();
    logProgress("found the expected number of servers, bootstrapping", "cluster", cluster);
    bootstrapState.startCluster(cluster);
    return addServers(new HashSet<>());
  }

  /// Returns the votes, or two candidates with some votes each would wait for each other.
  private CompletableFuture<Void> releaseVotes(List<ServerInfo> others) {
    logProgress("not all servers voted for this one, will retry", "servers", "" + expect);
    roundsToSkip = randomSource.below(MAX_SKIPPED_ROUNDS);
    vote.release(self);
    return all(
        others.stream()
            .map(server -> clusterRpc.release(server.address(), self).exceptionally(_ -> null))
            .toList());
  }

  /// Adds servers until there are enough.
  ///
  /// @param refused the servers that could not be added in this round
  private CompletableFuture<Void> addServers(Set<String> refused) {
    Set<String> members = new HashSet<>();
    bootstrapState.peers().stream().filter(Peer::voter).forEach(peer -> members.add(peer.id()));
    if (members.size() < expect && !bootstrapState.leads()) {
      return CompletableFuture.completedFuture(null); // another member is the leader and continues
    }
    if (members.size() >= expect) {
      bootstrapState.serve();
      LOG.atInfo().addKeyValue("cluster", bootstrapState.cluster()).log("cluster bootstrapped");
      return CompletableFuture.completedFuture(null);
    }
    for (ServerInfo server : alive()) {
      if (isEligible(server) && !members.contains(server.id()) && !refused.contains(server.id())) {
        return addServer(server)
            .thenComposeAsync(
                added -> {
                  if (!added) {
                    refused.add(server.id());
                  }
                  return addServers(refused); // may write the cluster's identity
                },
                blockingExecutor);
      }
    }
    logProgress(
        "waiting for servers to join the new cluster", "servers", members.size() + "/" + expect);
    return CompletableFuture.completedFuture(null);
  }

  private CompletableFuture<Boolean> addServer(ServerInfo server) {
    InetSocketAddress address = server.address();
    return clusterRpc
        .adopt(address, bootstrapState.cluster())
        .thenCompose(adopted -> {
          if (!adopted) {
            logProgress("a server belongs to another cluster", "server", server.name());
            return CompletableFuture.completedFuture(false);
          }
          String host = AddressFormat.hostPort(address);
          return bootstrapState.put(new Peer(server.id(), host, true)).thenApply(_ -> true);
        });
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

  private static <T> CompletableFuture<Void> all(List<CompletableFuture<T>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new));
  }

  /// Logs the progress, without repeating the last message.
  private void logProgress(String message, String key, String value) {
    String progress = message + ": " + key + "=" + value;
    synchronized (this) {
      if (progress.equals(lastProgress)) {
        return;
      }
      lastProgress = progress;
    }
    LOG.atInfo().addKeyValue(key, value).log(message);
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (next != null) {
      next.cancel();
      next = null;
    }
  }
}
