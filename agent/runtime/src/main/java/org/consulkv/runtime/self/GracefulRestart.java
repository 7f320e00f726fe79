package org.consulkv.runtime.self;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.time.Durations;
import org.consulkv.config.AgentConfig;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.server.discovery.membership.AgentRestarts;
import org.consulkv.server.discovery.membership.ReportRestart;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The calls of a client agent around its graceful restart (ADR 0910). Before it stops, it
/// announces the restart to the leader, which then ignores its absence for a minute. The next
/// process reports its return, so that a later failure is noticed as usual.
///
/// A gossip tag shows the restart to people. It decides nothing, because any member can forge one.
///
/// Threading: thread-safe.
public final class GracefulRestart implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  /// Applications cannot use the agent again before it has stopped and started.
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /// Enough for other members to receive the tag, and to pass it on.
  private static final int GOSSIP_ROUNDS = 2;

  private final AgentConfig config;
  private final Cluster operations;
  private final Supplier<String> token;
  private final ClusterMembership cluster;
  private final Clock clock;
  private final Timers timers;
  private final long startNanos;
  private final PeriodicTask returning;
  private final AtomicBoolean started = new AtomicBoolean();
  private final CompletableFuture<Optional<String>> announced = new CompletableFuture<>();

  /// Whether the leader may not know of the return yet.
  private volatile boolean owesReport;

  /// The last report of the return, which must not overtake the next announcement.
  private volatile CompletableFuture<Duration> lastReport =
      CompletableFuture.completedFuture(Duration.ZERO);

  /// @param token returns the secret of the agent's token
  public GracefulRestart(
      AgentConfig config,
      Cluster operations,
      Supplier<String> token,
      ClusterMembership cluster,
      Clock clock,
      Timers timers) {
    this.config = config;
    this.operations = operations;
    this.token = token;
    this.cluster = cluster;
    this.clock = clock;
    this.timers = timers;
    startNanos = clock.nanos();
    returning =
        new PeriodicTask("restart_report", timers, Backoff.EVERY_SECOND, _ -> reportReturn());
  }

  /// Call it if the former process has stopped for a graceful restart.
  public void returned() {
    if (!config.role().server()) {
      owesReport = true;
      returning.start();
    }
  }

  /// A failure is expected while no server is known. The announcement then runs out by itself.
  private CompletableFuture<Duration> reportReturn() {
    CompletableFuture<Duration> report =
        report(true)
            .thenRun(() -> {
              owesReport = false;
              cluster.repeatTags();
            })
            .handle((_, failure) ->
                failure == null || clock.nanos() - startNanos > AgentRestarts.LIMIT.toNanos()
                    ? PeriodicTask.UNTIL_WOKEN
                    : Duration.ofSeconds(1));
    lastReport = report;
    return report;
  }

  private CompletableFuture<Void> report(boolean hasReturned) {
    // It does not wait for a server that can answer, because that would delay the stop.
    return operations.execute(
        new ReportRestart(config.node().name(), hasReturned),
        CallOptions.of(token.get()).withoutHolding());
  }

  public boolean isStarted() {
    return started.get();
  }

  /// Announces the restart, unless that was started. Completes when the agent may stop, with the
  /// reason if the leader has not accepted it. A server has nothing to announce.
  public CompletableFuture<Optional<String>> announce() {
    if (started.getAndSet(true)) {
      return announced;
    }
    returning.close();
    if (config.role().server()) {
      announced.complete(Optional.empty());
      return announced;
    }
    CompletableFuture<Void> accepted =
        lastReport
            .thenCompose(_ -> owesReport ? reportReturn() : lastReport)
            .thenCompose(_ -> report(false));
    Timers.Scheduled timeout =
        timers.after(
            TIMEOUT,
            () ->
                accepted.completeExceptionally(new TimeoutException("the leader did not answer")));
    AsyncErrors.whenDone(
        accepted,
        (_, failure) -> {
          timeout.cancel();
          if (failure == null) {
            showRestart();
          } else {
            refused(String.valueOf(AsyncErrors.cause(failure).getMessage()));
          }
        });
    return announced;
  }

  private void showRestart() {
    LOG.atInfo()
        .addKeyValue("return_within", GoDuration.format(AgentRestarts.LIMIT))
        .log("announced a graceful restart");
    Duration spread =
        Durations.multiply(config.gossip().lan().timings().gossipInterval(), GOSSIP_ROUNDS);
    timers.after(
        Collections.min(List.of(spread, TIMEOUT)), () -> announced.complete(Optional.empty()));
    cluster.announceRestart(clock.now().plus(AgentRestarts.LIMIT));
  }

  private void refused(String reason) {
    LOG.atWarn()
        .addKeyValue("error", reason)
        .log("failed to announce the restart; the node fails if gossip notices its absence");
    announced.complete(Optional.of(reason));
  }

  @Override
  public void close() {
    returning.close();
  }
}
