package org.consulkv.server.discovery.checks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.consulkv.base.check.PresenceOutput;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.ports.Clock;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.settings.ServerObserver;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.catalog.StatusHistory;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.jspecify.annotations.Nullable;

/// The deadlines of TTL checks during one leadership. A check gets its full TTL when it is first
/// seen, and again after a restore. Only results that change something are logged.
///
/// The opening of a presence request is such a change. The loss of the request before it may reach
/// a later leader, which must know that it is superseded. An opening that was delayed on its way
/// here must not replace a newer one, so it is refused unless its agent has read a state with the
/// latest opening. One that has waited in its agent is refused if another was opened within its
/// age.
///
/// A heartbeat only moves its deadline, which takes constant time. Each deadline also has a place
/// in a queue, at a time that is not after it. A visit at that time has one of these results:
///
/// - the check was removed or replaced: the deadline is dropped;
/// - a heartbeat has moved the deadline: it gets a later place;
/// - the [ExpiryGuard] extends the TTL: the same;
/// - the TTL has passed: the expiry is proposed, and a further visit verifies that it was applied;
/// - the check is critical in the state: it gets a place in a minute. The deadline must stay,
///   because a heartbeat that was accepted before this leadership can still reach the log.
///
/// Threading: guarded by its own lock. Results are proposed under it, so that the log has a
/// heartbeat and an expiry in the order in which they were decided.
final class HeartbeatTimers {

  private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

  /// The longest time between two visits, and so for which a removed check keeps its memory.
  private static final long MAX_IDLE_NANOS = Duration.ofMinutes(1).toNanos();

  /// With two, there are at most about as many deadlines of removed checks as of existing ones.
  private static final int TESTS_PER_NEW_CHECK = 2;

  private static final long NEVER = Long.MIN_VALUE;

  /// Replaces a restored request in the state when its row changes, which hides its origin.
  private static final String UNKNOWN_REQUEST = "unknown";

  private final CommandProposer writes;
  private final Supplier<Snapshot> state;
  private final Clock clock;
  private final ExpiryGuard guard;
  private final ServerObserver observer;

  /// Times are relative to this reading of the clock, so that they can be compared.
  private final long originNanos;

  /// By [LeaderCheck#id], in the order in which [#dropRemoved] tests them.
  private final SequencedMap<String, Deadline> deadlines = new LinkedHashMap<>();

  private final NavigableSet<Deadline> queue =
      new TreeSet<>(
          Comparator.<Deadline>comparingLong(it -> it.visitNanos).thenComparing(it -> it.id));

  /// Whether a heartbeat has queued a visit before all others.
  private final AtomicBoolean hasEarlierVisit = new AtomicBoolean();

  /// Identifies the restored state to which the deadlines belong.
  private long restoreIndex;

  private static final class Deadline {
    private final String id;
    private LeaderCheck check;
    private long dueNanos;
    private long visitNanos;
    private CompletableFuture<?> lastReport = DONE;

    /// When the newest heartbeat that this leader has accepted arrived at its agent.
    private long heartbeatNanos = NEVER;

    /// The same for the openings of presence requests.
    private long openedNanos = NEVER;

    /// The same for their losses.
    private long lostNanos = NEVER;

    /// The latest presence request; empty if there is none, or if it has ended. The loss of any
    /// request then counts, because the client may have kept an earlier one.
    private String request = "";

    /// Whether the stored request is that of a snapshot. Its client may have opened another since.
    private boolean isRestored;

    /// A read with a lower index has missed the latest opening.
    private long openedIndex;

    /// The result of `lastReport` while that is in progress; null for an expiry.
    private @Nullable CheckResult proposed;

    Deadline(LeaderCheck check, long dueNanos) {
      id = check.id();
      this.check = check;
      this.dueNanos = dueNanos;
    }

    /// Whether something newer has arrived first. Behind a load balancer, a client reconnects
    /// through another agent, and the loss of its old request can arrive after that.
    boolean supersedes(Beat beat, long nowNanos) {
      boolean replaced =
          beat.isLoss()
              && !beat.request().isEmpty()
              && !request.isEmpty()
              && !request.equals(beat.request());
      // A loss is repeated if its report fails, so it must not supersede itself.
      long newestNanos = beat.isLoss() ? heartbeatNanos : Math.max(heartbeatNanos, lostNanos);
      return replaced || (!beat.isOpening() && arrivalNanos(beat, nowNanos) < newestNanos);
    }

    /// Whether its client has left, and the TTL has passed while it waited in an agent.
    boolean isExpired(Beat beat) {
      return beat.abandoned()
          && !beat.status().equals(Check.CRITICAL)
          && beat.age().compareTo(check.definition().ttl()) >= 0;
    }

    /// Whether no earlier report can still change the state.
    boolean isSettled() {
      return lastReport.state() == Future.State.SUCCESS;
    }
  }

  HeartbeatTimers(
      CommandProposer writes,
      Supplier<Snapshot> state,
      Clock clock,
      ExpiryGuard guard,
      ServerObserver observer) {
    this.writes = writes;
    this.state = state;
    this.clock = clock;
    this.guard = guard;
    this.observer = observer;
    originNanos = clock.nanos();
  }

  private long nowNanos() {
    return clock.nanos() - originNanos;
  }

  private static long arrivalNanos(Beat beat, long nowNanos) {
    return nowNanos - beat.age().toNanos();
  }

  /// Starts the TTL of a check, unless it runs.
  synchronized void track(LeaderCheck check) {
    deadline(check).check = check;
  }

  /// As [TtlMonitor#heartbeat].
  ///
  /// @param locks must be unchanged when its result is applied
  synchronized CompletableFuture<?> heartbeat(
      LeaderCheck check, Beat beat, Context context, List<Ownership> locks) {
    Deadline deadline = deadline(check);
    if (deadline.supersedes(beat, nowNanos()) || deadline.isExpired(beat)) {
      return DONE;
    }
    if (beat.isOpening() && arrivalNanos(beat, nowNanos()) < deadline.openedNanos) {
      throw ApiException.refused(
          "a newer presence request was opened while this one waited; open another if you need it");
    }
    if (beat.readIndex() != 0 && beat.readIndex() < openedIndex(deadline)) {
      // The refusal waits for that opening, so that the agent's next read can see it.
      return deadline.lastReport.handle((_, _) -> {
        throw new ApiException(ErrorKind.CONFLICT, "another presence request was opened meanwhile");
      });
    }
    if (beat.abandoned()) {
      outputIfStatusIs(Check.CRITICAL, deadline)
          .ifPresent(current -> beat.requireNoRevival(Check.CRITICAL, current));
    }
    if (beat.isLoss()) {
      deadline.lostNanos = Math.max(deadline.lostNanos, arrivalNanos(beat, nowNanos()));
      if (beat.request().equals(deadline.request)) {
        deadline.request = "";
      }
    }
    Optional<String> output = outputIfStatusIs(beat.status(), deadline);
    if (beat.isLoss() && output.isPresent()) {
      return deadline.lastReport;
    }
    long nextIndex = state.get().index() + 1;
    String opened = beat.isLoss() ? "" : beat.request();
    boolean essential = output.isEmpty() || !opened.isEmpty();
    if (essential) {
      context.limiter().admitEssentialWrite(context.caller());
    }
    if (essential
        || (!output.orElseThrow().equals(beat.output())
            && context.limiter().tryAdmit(context.caller()))) {
      var result = new CheckResult(check.id(), beat.status(), beat.output());
      deadline.proposed = result;
      String logged = opened.isEmpty() && deadline.isRestored ? UNKNOWN_REQUEST : opened;
      deadline.lastReport =
          writes.propose(
              check.reporter().report(List.of(result), logged),
              CallerId.SYSTEM,
              CommandProposer.NO_AUTHOR,
              locks);
    }
    // A new status or request that was refused, as for lack of memory, leaves the old one as it is.
    boolean isRefused = essential && deadline.lastReport.isCompletedExceptionally();
    if (!beat.isLoss() && !isRefused) {
      restart(deadline, beat);
      if (!opened.isEmpty()) {
        deadline.openedIndex = nextIndex;
      }
    }
    return deadline.lastReport;
  }

  /// An opening whose command has failed does not count, because no read would ever see it.
  private long openedIndex(Deadline deadline) {
    return deadline.lastReport.isDone()
        ? Math.min(deadline.openedIndex, deadline.check.presenceIndex(state.get()))
        : deadline.openedIndex;
  }

  private void restart(Deadline deadline, Beat beat) {
    long nowNanos = nowNanos();
    long arrivalNanos = arrivalNanos(beat, nowNanos);
    deadline.heartbeatNanos = Math.max(deadline.heartbeatNanos, arrivalNanos);
    deadline.dueNanos = nowNanos + deadline.check.definition().ttl().toNanos();
    if (beat.isOpening()) {
      deadline.request = beat.request();
      deadline.isRestored = false;
      deadline.openedNanos = arrivalNanos;
    }
    if (deadline.dueNanos < deadline.visitNanos) { // it ends a grace period or a failure
      enqueue(deadline, deadline.dueNanos);
    }
  }

  /// Returns the output that the check has after all earlier reports, if it then has this status.
  private Optional<String> outputIfStatusIs(String status, Deadline deadline) {
    Optional<CheckResult> result;
    if (deadline.isSettled()) {
      deadline.proposed = null;
      result = deadline.check.storedResult(state.get());
    } else {
      result =
          Optional.ofNullable(deadline.proposed)
              .filter(_ -> !deadline.lastReport.isCompletedExceptionally());
    }
    return result.filter(it -> it.status().equals(status)).map(CheckResult::output);
  }

  /// Makes the visits whose time has come, and completes when their expiries are applied.
  ///
  /// @param limit the most visits
  synchronized CompletableFuture<?> expire(int limit) {
    discardAfterRestore();
    Snapshot now = state.get();
    long nowNanos = nowNanos();
    Map<LeaderCheck.Reporter, List<Deadline>> expired = new LinkedHashMap<>();
    for (int i = 0; i < limit && !queue.isEmpty() && queue.first().visitNanos <= nowNanos; i++) {
      Deadline deadline = queue.removeFirst();
      boolean isDue = deadline.dueNanos <= nowNanos;
      Duration extension = isDue ? remainingExtension(deadline, nowNanos) : Duration.ZERO;
      if (!deadline.check.existsIn(now)) {
        deadlines.remove(deadline.id);
      } else if (isDue && hasFailed(deadline)) {
        enqueue(deadline, nowNanos + MAX_IDLE_NANOS);
      } else if (isDue && extension.isPositive()) {
        enqueue(deadline, nowNanos + extension.toNanos());
      } else if (isDue) {
        expired.computeIfAbsent(deadline.check.reporter(), _ -> new ArrayList<>()).add(deadline);
        enqueue(deadline, nowNanos + 1);
      } else {
        enqueue(deadline, deadline.dueNanos);
      }
    }
    List<CompletableFuture<?>> reports = new ArrayList<>();
    expired.forEach((reporter, batch) -> reports.add(reportExpired(reporter, batch)));
    return CompletableFuture.allOf(reports.toArray(CompletableFuture[]::new));
  }

  private Duration remainingExtension(Deadline deadline, long nowNanos) {
    return guard.remaining(
        deadline.check.definition().ttl(), Duration.ofNanos(nowNanos - deadline.dueNanos));
  }

  /// The expiry must replace a loss of presence, which ends no session and removes nothing.
  private boolean hasFailed(Deadline deadline) {
    return deadline.isSettled()
        && outputIfStatusIs(Check.CRITICAL, deadline)
            .filter(it -> !PresenceOutput.matches(it))
            .isPresent();
  }

  private CompletableFuture<?> reportExpired(LeaderCheck.Reporter reporter, List<Deadline> batch) {
    List<LeaderCheck> checks = batch.stream().map(it -> it.check).toList();
    CompletableFuture<Outcome> report =
        writes.proposeAsLeader(reporter.report(batch.stream().map(this::expiry).toList()));
    for (Deadline deadline : batch) {
      deadline.proposed = null;
      deadline.lastReport = report;
    }
    return report.thenRun(() -> checks.forEach(check -> check.expired(observer)));
  }

  /// The last output is shortened, because one command has the expiries of a whole round.
  private CheckResult expiry(Deadline deadline) {
    String last =
        Optional.ofNullable(deadline.proposed)
            .or(() -> deadline.check.storedResult(state.get()))
            .map(CheckResult::output)
            .orElse("");
    return new CheckResult(
        deadline.id, Check.CRITICAL, deadline.check.expiredOutput(StatusHistory.shortened(last)));
  }

  /// The time until the next visit; zero if it is due, and empty if there is none.
  synchronized Optional<Duration> untilNextVisit() {
    hasEarlierVisit.set(false);
    return queue.isEmpty()
        ? Optional.empty()
        : Optional.of(Duration.ofNanos(Math.max(0, queue.first().visitNanos - nowNanos())));
  }

  /// Returns true once if the last result of [#untilNextVisit] is too late.
  boolean takeEarlierVisit() {
    return hasEarlierVisit.getAndSet(false);
  }

  /// A restored check may have the ID of one whose TTL has passed.
  private void discardAfterRestore() {
    long latest = state.get().restoreIndex();
    if (latest != restoreIndex) {
      restoreIndex = latest;
      deadlines.clear();
      queue.clear();
    }
  }

  private Deadline deadline(LeaderCheck check) {
    discardAfterRestore();
    Deadline deadline = deadlines.get(check.id());
    if (deadline == null) {
      dropRemoved();
      deadline = new Deadline(check, nowNanos() + firstTtl(check).toNanos());
      Snapshot now = state.get();
      String stored = check.storedPresence(now);
      if (!stored.isEmpty()) {
        boolean hasEnded =
            check.storedResult(now).filter(it -> PresenceOutput.matches(it.output())).isPresent();
        deadline.openedIndex = check.presenceIndex(now);
        deadline.isRestored = deadline.openedIndex <= now.restoreIndex();
        deadline.request =
            hasEnded || deadline.isRestored || stored.equals(UNKNOWN_REQUEST) ? "" : stored;
      }
      deadlines.put(check.id(), deadline);
      enqueue(deadline, deadline.dueNanos);
    }
    return deadline;
  }

  /// Tests a few deadlines for each new one. Otherwise a client that keeps replacing checks could
  /// fill the heap with those that await their visit, which no limit of the state covers.
  private void dropRemoved() {
    Snapshot now = state.get();
    for (int i = 0; i < TESTS_PER_NEW_CHECK && !deadlines.isEmpty(); i++) {
      Deadline oldest = deadlines.firstEntry().getValue();
      if (oldest.check.existsIn(now)) {
        deadlines.putLast(oldest.id, oldest);
      } else {
        deadlines.remove(oldest.id);
        queue.remove(oldest);
      }
    }
  }

  /// The number of deadlines, including those of removed checks.
  synchronized int size() {
    return deadlines.size();
  }

  private void enqueue(Deadline deadline, long atNanos) {
    queue.remove(deadline);
    deadline.visitNanos = Math.min(atNanos, nowNanos() + MAX_IDLE_NANOS);
    if (queue.isEmpty() || deadline.visitNanos < queue.first().visitNanos) {
      hasEarlierVisit.set(true);
    }
    queue.add(deadline);
  }

  private Duration firstTtl(LeaderCheck check) {
    OwnCheck own = check.definition();
    return check.storedResult(state.get()).isPresent()
        ? own.ttl()
        : Collections.max(List.of(own.ttl(), own.gracePeriod()));
  }
}
