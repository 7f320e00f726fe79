package org.consulkv.runtime.server;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.ports.rpc.RequestGate;
import org.consulkv.server.Server;
import org.consulkv.server.cluster.operator.RaftOperations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Prepares a server's stop so that no client of another agent sees an error: transfers leadership,
/// refuses requests that other servers can answer, and waits for those in progress. Each step has a
/// timeout, and a single idle server is ready at once.
///
/// Threading: thread-safe.
final class GracefulShutdown {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server");

  /// Longer than the log's own timeout, so that writes that wait for the transfer are refused in
  /// time.
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

  /// Interval for answering blocking queries that started after the shutdown began.
  private static final Duration EXPIRY_INTERVAL = Duration.ofMillis(20);

  private final Server server;
  private final RequestGate gate;
  private final Timers timers;
  private @Nullable CompletableFuture<Void> shutdown;

  /// @param gate accepts or rejects requests of other agents
  GracefulShutdown(Server server, RequestGate gate, Timers timers) {
    this.server = server;
    this.gate = gate;
    this.timers = timers;
  }

  /// Starts the shutdown, unless it was started. Completes when the server may stop, and never
  /// fails.
  synchronized CompletableFuture<Void> start() {
    if (shutdown == null) {
      shutdown = transferLeadership().thenCompose(_ -> drain());
    }
    return shutdown;
  }

  private CompletableFuture<Void> transferLeadership() {
    if (!server.leads() || server.status().peers().stream().filter(Peer::voter).count() < 2) {
      return CompletableFuture.completedFuture(null);
    }
    return server
        .capability(RaftOperations.class)
        .transferLeader("")
        .orTimeout(TRANSFER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .thenRun(() -> LOG.info("leadership transferred"))
        .exceptionally(failure -> {
          LOG.atWarn()
              .addKeyValue("error", AsyncErrors.cause(failure).getMessage())
              .log("leadership not transferred, the other servers will elect a leader");
          return null;
        });
  }

  private CompletableFuture<Void> drain() {
    CompletableFuture<Void> drained =
        gate.stop().completeOnTimeout(null, DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    expireBlockingQueries(drained);
    return drained;
  }

  /// Answers blocking queries with the current state; their clients repeat them on other servers.
  private void expireBlockingQueries(CompletableFuture<Void> drained) {
    if (!drained.isDone()) {
      server.blockingQueries().expireAll();
      Scheduled _ = timers.after(EXPIRY_INTERVAL, () -> expireBlockingQueries(drained));
    }
  }
}
