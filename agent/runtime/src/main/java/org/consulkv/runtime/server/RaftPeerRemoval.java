package org.consulkv.runtime.server;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.environment.AgentException;
import org.consulkv.ports.AddressBook;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.runtime.bootstrap.ClusterRpc;
import org.consulkv.server.Server;
import org.consulkv.server.cluster.operator.RaftOperations;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes this server from the Raft group before it leaves the cluster, by asking the leader.
/// After a timeout it leaves anyway, and the leader notices through gossip.
///
/// Threading: thread-safe; used once.
final class RaftPeerRemoval {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server");
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
  private static final int MAX_RETRIES = 100;

  private final Server server;
  private final ClusterRpc clusterRpc;
  private final AddressBook addresses;
  private final Timers timers;

  RaftPeerRemoval(Server server, ClusterRpc clusterRpc, AddressBook addresses, Timers timers) {
    this.server = server;
    this.clusterRpc = clusterRpc;
    this.addresses = addresses;
    this.timers = timers;
  }

  /// Completes when this server was removed or the timeout is over, and never fails. The last
  /// server remains a member of its own log.
  CompletableFuture<Void> leave() {
    if (server.status().peers().size() < 2) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> removed = new CompletableFuture<>();
    var _ =
        requestRemoval(MAX_RETRIES)
            .whenComplete((_, failure) -> {
              if (failure != null) {
                LOG.atWarn()
                    .addKeyValue("error", AsyncErrors.cause(failure).getMessage())
                    .log("failed to remove this server from the Raft group, leaving anyway");
              }
              removed.complete(null);
            });
    return removed;
  }

  private CompletableFuture<Void> requestRemoval(int retries) {
    LogStatus status = server.status();
    if (server.leads()) { // the leader removes itself
      return server.capability(RaftOperations.class).remove("id", status.id());
    }
    Optional<InetSocketAddress> leader =
        status.leader().filter(id -> !id.equals(status.id())).flatMap(addresses::addressOf);
    if (leader.isPresent()) {
      return clusterRpc
          .leave(leader.get(), status.id())
          .exceptionallyCompose(failure ->
              retries == 0 ? CompletableFuture.failedFuture(failure) : retryLater(retries));
    }
    if (retries == 0) {
      return CompletableFuture.failedFuture(new AgentException("No cluster leader"));
    }
    return retryLater(retries);
  }

  /// A new leader may not be ready yet. Repeating the request is harmless.
  private CompletableFuture<Void> retryLater(int retries) {
    CompletableFuture<Void> later = new CompletableFuture<>();
    Scheduled _ = timers.after(RETRY_PAUSE, () -> later.complete(null));
    return later.thenCompose(_ -> requestRemoval(retries - 1));
  }
}
