package org.consulkv.runtime.diagnostics;

import static org.consulkv.routing.operation.RemoteOperation.Trait.COSTLY;
import static org.consulkv.routing.operation.RemoteOperation.Trait.IDEMPOTENT;
import static org.consulkv.routing.operation.RemoteOperation.Trait.UNLIMITED;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.limits.overload.AdmissionQueues;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.server.cluster.condition.ForwarderMonitor;
import org.consulkv.server.cluster.condition.ReportMissedTime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the missed time of an overloaded client agent to the leader, which cannot ask for it as it
/// asks a server (ADR 0880). Otherwise a storm of connections would end the sessions of holders
/// whose renewals the agent turns away.
///
/// Pauses without an overload are not reported. Among thousands of agents one is always paused, and
/// every TTL would be extended all the time.
///
/// Threading: confined to the rounds of one task.
public final class MissedTimeReports {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private final String node;
  private final AdmissionQueues admission;
  private final ExpiryGuard guard;
  private final Cluster cluster;
  private final Supplier<String> token;
  private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

  /// @param token returns the secret of the agent's token
  public MissedTimeReports(
      String node,
      AdmissionQueues admission,
      ExpiryGuard guard,
      Cluster cluster,
      Supplier<String> token) {
    this.node = node;
    this.admission = admission;
    this.guard = guard;
    this.cluster = cluster;
    this.token = token;
  }

  /// @param claims checks that a caller may act for the node with a name
  public static RemoteOperation<?, ?> operation(RemoteOperation.PeerCheck<String> claims) {
    return RemoteOperation.action(OverloadCalls.MISSED)
        .guardedBy((report, peer, audit) -> claims.check(report.node(), peer, audit))
        .auditedAs(_ -> "report")
        .with(IDEMPOTENT, UNLIMITED, COSTLY)
        .within(Duration.ofSeconds(3))
        .shortResult();
  }

  /// Call it every [ForwarderMonitor#REPORTED_AGE]. A report has the whole period, so it also makes
  /// up for earlier ones that have failed.
  public void send() {
    if (!admission.isOverloaded() || !last.isDone()) {
      return;
    }
    Duration missed = guard.lastMissed(ForwarderMonitor.REPORTED_AGE);
    if (missed.isZero()) {
      return;
    }
    boolean hasWarned = last.isCompletedExceptionally();
    last =
        cluster.execute(
            new ReportMissedTime(node, missed), CallOptions.of(token.get()).withoutHolding());
    AsyncErrors.whenDone(
        last,
        (_, failure) -> {
          if (failure != null && !hasWarned) {
            LOG.atWarn()
                .addKeyValue("error", AsyncErrors.cause(failure).getMessage())
                .log("failed to report delayed renewals to the leader; sessions may expire");
          }
        });
  }
}
