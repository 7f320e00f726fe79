package org.consulkv.server.keyvalue.keycheck;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.consulkv.ports.Clock;
import org.consulkv.ports.PresenceOutput;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.settings.ServerObserver;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The deadlines of the TTL checks of keys during one leadership. A check gets its full TTL when it
/// is first seen. Only results that change something are logged.
///
/// Threading: guarded by its own lock. Results are proposed under it, so that the log has a
/// heartbeat and an expiry in the order in which they were decided.
final class HeartbeatTimers {
  private static final String EXPIRED = "TTL expired";
  private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

  private final CommandProposer writes;
  private final Supplier<Snapshot> state;
  private final Clock clock;
  private final ServerObserver observer;

  /// By [BoundKey#ownId].
  private final Map<String, Deadline> deadlines = new HashMap<>();

  private static final class Deadline {
    private long dueNanos;
    private boolean used;
    private CompletableFuture<?> lastReport = DONE;

    /// Null until this leader has received a heartbeat.
    private @Nullable Long heartbeatNanos;

    /// The result of `lastReport` while that is in progress; null for an expiry.
    private @Nullable CheckResult proposed;

    Deadline(long dueNanos) {
      this.dueNanos = dueNanos;
    }

    boolean hasHeartbeatWithin(Duration age, long nowNanos) {
      return heartbeatNanos != null && nowNanos - heartbeatNanos < age.toNanos();
    }

    /// Whether no earlier report can still change the state.
    boolean isSettled() {
      return lastReport.state() == Future.State.SUCCESS;
    }
  }

  HeartbeatTimers(
      CommandProposer writes, Supplier<Snapshot> state, Clock clock, ServerObserver observer) {
    this.writes = writes;
    this.state = state;
    this.clock = clock;
    this.observer = observer;
  }

  /// Restarts the TTL, and completes when the state has this result. That is free of the token's
  /// rate limit only if it changes nothing. Beyond the limit, a new output is left out, and a new
  /// status is refused. The [loss of presence][PresenceOutput] does not restart the TTL, and does
  /// not hide an earlier failure.
  ///
  /// @param age of the result, which is ignored if there was a heartbeat within that time
  /// @throws ApiException if the heartbeat is refused; its TTL is then not restarted
  synchronized CompletableFuture<?> heartbeat(
      BoundKey bound, CheckResult result, Duration age, Context context) {
    OwnCheck own = Objects.requireNonNull(bound.binding().own());
    Deadline deadline = deadline(bound, own);
    if (deadline.hasHeartbeatWithin(age, clock.nanos())) {
      return deadline.lastReport;
    }
    Optional<String> output = outputIfStatusIs(result.status(), bound, deadline);
    boolean lost =
        result.status().equals(Check.CRITICAL) && PresenceOutput.matches(result.output());
    if (lost && output.isPresent()) {
      return deadline.lastReport;
    }
    if (output.isEmpty()) {
      context.limiter().admitEssentialWrite(context.caller());
    }
    if (!lost) {
      deadline.heartbeatNanos = clock.nanos();
      deadline.dueNanos = clock.nanos() + own.ttl().toNanos();
    }
    if (output.isEmpty()
        || (!output.get().equals(result.output())
            && context.limiter().tryAdmit(context.caller()))) {
      deadline.proposed = result;
      deadline.lastReport =
          writes.propose(new ExtendedKvCommand.Report(own.node(), List.of(result)));
    }
    return deadline.lastReport;
  }

  /// Returns the output that the check has after all earlier reports, if it then has this status.
  private Optional<String> outputIfStatusIs(String status, BoundKey bound, Deadline deadline) {
    if (!deadline.isSettled()) {
      return Optional.ofNullable(deadline.proposed)
          .filter(last ->
              !deadline.lastReport.isCompletedExceptionally() && last.status().equals(status))
          .map(CheckResult::output);
    }
    deadline.proposed = null;
    Snapshot now = state.get();
    return KeyCheckOperations.hasReported(now, bound.key(), status)
        ? Optional.of(KeyCheckOperations.storedOutput(now, bound.key()))
        : Optional.empty();
  }

  /// Makes those of these keys' checks critical whose TTL has passed.
  ///
  /// @param next receives the deadlines of the others
  synchronized CompletableFuture<?> expire(List<BoundKey> keys, LongConsumer next) {
    Map<String, List<BoundKey>> expired = new TreeMap<>();
    for (BoundKey bound : keys) {
      OwnCheck own = Objects.requireNonNull(bound.binding().own());
      Deadline deadline = deadline(bound, own);
      if (deadline.dueNanos - clock.nanos() > 0) {
        next.accept(deadline.dueNanos);
      } else if (!deadline.isSettled()
          || !KeyCheckOperations.hasReported(state.get(), bound.key(), Check.CRITICAL)
          || PresenceOutput.matches(KeyCheckOperations.storedOutput(state.get(), bound.key()))) {
        expired.computeIfAbsent(own.node(), _ -> new ArrayList<>()).add(bound);
      }
    }
    List<CompletableFuture<?>> reports = new ArrayList<>();
    expired.forEach((node, ofNode) -> reports.add(reportExpired(node, ofNode)));
    return CompletableFuture.allOf(reports.toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<?> reportExpired(String node, List<BoundKey> keys) {
    List<CheckResult> results =
        keys.stream().map(key -> new CheckResult(key.ownId(), Check.CRITICAL, EXPIRED)).toList();
    CompletableFuture<Outcome> report =
        writes.proposeAsLeader(new ExtendedKvCommand.Report(node, results));
    for (BoundKey key : keys) {
      Deadline deadline = Objects.requireNonNull(deadlines.get(key.ownId()));
      deadline.proposed = null;
      deadline.lastReport = report;
    }
    return report.thenRun(
        () -> keys.forEach(_ -> observer.started(ServerObserver.Operation.EXPIRE_KEY_CHECK).run()));
  }

  /// Removes the deadlines of checks that were not seen since the last call.
  synchronized void removeUnused() {
    deadlines.values().removeIf(deadline -> !deadline.used);
    deadlines.values().forEach(deadline -> deadline.used = false);
  }

  private Deadline deadline(BoundKey bound, OwnCheck own) {
    Deadline deadline =
        deadlines.computeIfAbsent(
            bound.ownId(), _ -> new Deadline(clock.nanos() + firstTtl(bound, own).toNanos()));
    deadline.used = true;
    return deadline;
  }

  private Duration firstTtl(BoundKey bound, OwnCheck own) {
    boolean reported =
        state
            .get()
            .first(BindingTables.STATUS_ID, bound.key(), WatchSet.NONE)
            .filter(BindingTables.OwnStatus::reported)
            .isPresent();
    return reported ? own.ttl() : Collections.max(List.of(own.ttl(), own.gracePeriod()));
  }
}
