package org.consulkv.runtime.bootstrap;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.peer.RaftPeerFilter;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects that the cluster was recovered without this server, whose log is outdated then. Before
/// its first vote, a server compares its cluster identity with those of all servers that it can
/// reach; later it does so periodically, when the servers change, and when one refuses its Raft
/// messages. If another server has a newer identity, this server ignores Raft messages and stops.
///
/// Threading: thread-safe. `stage` is read for every Raft message; everything else is guarded by
/// the lock, which is not held during calls.
public final class RecoveryDetector implements RaftPeerFilter, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryDetector.class);

  /// Interval of the periodic comparisons.
  static final Duration PERIOD = Duration.ofSeconds(5);

  /// Minimum time between comparisons, for example while messages are refused.
  static final Duration MIN_PAUSE = Duration.ofMillis(200);

  /// Calls to a read replica in the first comparison. It may be at another site, where the first
  /// TLS handshake of a process can outlast one call.
  private static final int REPLICA_ATTEMPTS = 3;

  private final ClusterStateFile file;
  private final ClusterIdentityClient client;
  private final Timers timers;
  private final Executor blockingExecutor;
  private final Consumer<String> stop;

  private final CompletableFuture<Void> confirmed = new CompletableFuture<>();
  private volatile Stage stage = Stage.NEW;
  private volatile Encoded encoded = new Encoded(ClusterIdentity.NONE, Bytes.EMPTY);
  private volatile Supplier<? extends Collection<InetSocketAddress>> others = List::of;
  private volatile List<InetSocketAddress> replicas = List.of();
  private boolean comparing;
  private boolean runAgain;

  /// The next round is due within [#MIN_PAUSE].
  private boolean soon;

  private @Nullable Scheduled next;
  private ClusterIdentity reported = ClusterIdentity.NONE;
  private boolean closed;

  private enum Stage {
    /// Accepts entries, but does not vote yet.
    NEW,
    MEMBER,
    SUPERSEDED
  }

  private record Encoded(ClusterIdentity identity, Bytes bytes) {}

  /// @param blockingExecutor runs writes to the disk
  /// @param stop stops this server; receives the reason for the operator
  RecoveryDetector(
      ClusterStateFile file,
      ClusterIdentityClient client,
      Timers timers,
      Executor blockingExecutor,
      Consumer<String> stop) {
    this.file = file;
    this.client = client;
    this.timers = timers;
    this.blockingExecutor = blockingExecutor;
    this.stop = stop;
  }

  /// Creates a detector that does not vote before [#start].
  public static RecoveryDetector of(
      ClusterStateFile file,
      ClusterRpc client,
      Timers timers,
      Executor mayBlock,
      Consumer<String> stop) {
    return new RecoveryDetector(file, client, timers, mayBlock, stop);
  }

  /// Starts to compare identities.
  ///
  /// @param servers the known addresses of the other servers
  /// @param readReplicas those of them that the log lists as read replicas
  public void start(
      Supplier<? extends Collection<InetSocketAddress>> servers,
      List<InetSocketAddress> readReplicas) {
    replicas = List.copyOf(readReplicas);
    others = servers;
    compare();
  }

  /// Runs an action once the first comparison has found no newer identity.
  public void whenConfirmed(Runnable action) {
    AsyncErrors.report(confirmed.thenRun(action));
  }

  /// Compares soon, because the servers changed or one refuses Raft messages.
  public synchronized void compareSoon() {
    if (comparing) {
      runAgain = true;
    } else if (!closed && !soon && stage == Stage.MEMBER) {
      schedule(MIN_PAUSE);
    }
  }

  private void compare() {
    ClusterIdentity own = file.identity();
    synchronized (this) {
      runAgain = comparing;
      if (comparing || closed || stage == Stage.SUPERSEDED) {
        return;
      }
      comparing = true;
      cancelNext();
    }
    AsyncErrors.whenDone(
        AsyncErrors.attempt(() -> compareAll(own)),
        (_, failure) -> {
          compared(failure);
          if (mayVote()) {
            confirmed.complete(null);
          }
        });
  }

  private CompletableFuture<Void> compareAll(ClusterIdentity own) {
    return CompletableFuture.allOf(
        others.get().stream()
            .map(server ->
                compare(
                    server,
                    own,
                    stage == Stage.NEW && replicas.contains(server) ? REPLICA_ATTEMPTS : 1))
            .toArray(CompletableFuture[]::new));
  }

  /// Completes in any case, because a server may be down or still starting.
  private CompletableFuture<Void> compare(
      InetSocketAddress server, ClusterIdentity own, int attempts) {
    return CompletableFuture.completedFuture(server)
        .thenCompose(address -> client.exchange(address, own))
        .thenAccept(this::received)
        .exceptionallyCompose(_ ->
            attempts > 1
                ? compare(server, own, attempts - 1)
                : CompletableFuture.completedFuture(null));
  }

  /// @param failure why no server could be called; then this server does not vote yet
  private synchronized void compared(@Nullable Throwable failure) {
    comparing = false;
    if (failure != null) {
      LOG.atWarn()
          .addKeyValue("error", AsyncErrors.cause(failure).getMessage())
          .log("failed to compare cluster identities with the other servers, will retry");
    } else if (stage == Stage.NEW) {
      stage = Stage.MEMBER;
    }
    if (!closed && stage != Stage.SUPERSEDED) {
      schedule(runAgain || failure != null ? MIN_PAUSE : PERIOD);
    }
  }

  private void schedule(Duration delay) {
    cancelNext();
    soon = delay.equals(MIN_PAUSE);
    next = timers.after(delay, this::compare);
  }

  /// Handles the identity of another server.
  void received(ClusterIdentity other) {
    ClusterIdentity own = file.identity();
    synchronized (this) {
      if (stage == Stage.SUPERSEDED) {
        return;
      }
      if (!other.isNewerThan(own)) {
        reportForeign(own, other);
        return;
      }
      stage = Stage.SUPERSEDED;
      cancelNext();
    }
    blockingExecutor.execute(() -> {
      try {
        file.superseded(other);
      } finally {
        stop.accept(instructions(own.toString(), other.toString()));
      }
    });
  }

  /// Reports a server of another cluster, once. Without a leader nothing else reports it, for
  /// example if two servers that need each other were recovered with different members.
  private void reportForeign(ClusterIdentity own, ClusterIdentity other) {
    boolean related = own.isNone() || other.isNone() || own.equals(other) || own.isNewerThan(other);
    if (!related && !other.equals(reported)) {
      reported = other;
      LOG.atError()
          .addKeyValue("cluster", own)
          .addKeyValue("other_cluster", other)
          .log(
              "another server belongs to a different cluster; servers that are recovered together"
                  + " need the same peers.json");
    }
  }

  /// Returns the error with instructions for the operator of an outdated server.
  static String instructions(String own, String newer) {
    return "the cluster was recovered without this server, whose data is outdated and must not be"
        + " used; to add the server to the recovered cluster, move the directory \"raft\" and the"
        + " file \"server_metadata.json\" of its data directory away and start it again. cluster="
        + own
        + " recovered_cluster="
        + newer;
  }

  private void cancelNext() {
    if (next != null) {
      next.cancel();
      next = null;
      soon = false;
    }
  }

  @Override
  public Bytes identity() {
    ClusterIdentity now = file.identity();
    Encoded known = encoded;
    if (!known.identity().equals(now)) {
      known = new Encoded(now, Bytes.utf8(now.toString()));
      encoded = known;
    }
    return known.bytes();
  }

  /// A server without an identity is being added to a cluster. One that sends none is accepted for
  /// that reason, unless this cluster was recovered.
  @Override
  public boolean accepts(Bytes other) {
    if (stage == Stage.SUPERSEDED) {
      return false;
    }
    ClusterIdentity own = file.identity();
    return own.isNone() || (other.isEmpty() ? !own.isRecovered() : other.equals(identity()));
  }

  @Override
  public boolean mayVote() {
    return stage == Stage.MEMBER;
  }

  @Override
  public boolean isMember() {
    return stage != Stage.SUPERSEDED;
  }

  @Override
  public void refusedBy(String serverId) {
    compareSoon();
  }

  @Override
  public synchronized void close() {
    closed = true;
    cancelNext();
  }

  /// Exchanges cluster identities with other servers.
  ///
  /// Threading: thread-safe.
  interface ClusterIdentityClient {
    /// @param own this server's identity, which the other server checks, too
    /// @return the other server's identity; fails if the server does not answer in time
    CompletableFuture<ClusterIdentity> exchange(InetSocketAddress server, ClusterIdentity own);
  }
}
