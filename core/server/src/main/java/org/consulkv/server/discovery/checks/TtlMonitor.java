package org.consulkv.server.discovery.checks;

import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.LockProtection;
import org.consulkv.server.engine.settings.ServerObserver;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the TTL checks of keys and of agentless instances critical when their heartbeats stop. The
/// deadlines are in the memory of the leader, on its monotonic clock, so a steady heartbeat writes
/// nothing. A new leader grants every check its full TTL.
///
/// A round reads only the checks that have changed since the last one, and visits only the
/// deadlines that are due. It runs after such a change and at the next deadline.
///
/// A new leader serves the requests that have waited for it before it starts this task. Those
/// heartbeats must be remembered too: a presence request that is opened then supersedes the loss of
/// an earlier one, which often follows within milliseconds.
///
/// Threading: [#start] and [#stop] are called one at a time; the rest by any thread. The lock
/// guards `early`.
public final class TtlMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(TtlMonitor.class);

  /// The checks of one round. It bounds the time of a task, and the size of its commands.
  private static final int ROUND_CHECKS = 200;

  /// Combines the deadlines that follow each other. A check expires at most this much too late.
  private static final Duration MIN_PAUSE = Duration.ofMillis(100);

  private final List<CheckSource> sources;
  private final CommandProposer writes;
  private final Supplier<Snapshot> state;
  private final Supplier<LogStatus> log;
  private final Clock clock;
  private final Timers timers;
  private final ExpiryGuard guard;
  private final ServerObserver observer;
  private volatile @Nullable Term term;

  /// Has the heartbeats between an election and [#start].
  private @Nullable Term early;

  /// The Raft term of `early`.
  private long earlyTerm;

  public TtlMonitor(
      List<CheckSource> sources,
      CommandProposer writes,
      Supplier<Snapshot> state,
      Supplier<LogStatus> log,
      Clock clock,
      Timers timers,
      ExpiryGuard guard,
      ServerObserver observer) {
    this.sources = List.copyOf(sources);
    this.writes = writes;
    this.state = state;
    this.log = log;
    this.clock = clock;
    this.timers = timers;
    this.guard = guard;
    this.observer = observer;
  }

  /// Starts when this server becomes the leader.
  public void start() {
    stop();
    Term started;
    synchronized (this) {
      started = beforeStart();
      term = started;
      early = null;
    }
    started.task.start();
  }

  /// Returns the state that [#start] will continue with, if this server leads. Between two leaders
  /// no deadline is kept, because the next one grants a full TTL.
  private synchronized Term beforeStart() {
    Term started = term;
    if (started != null) {
      return started;
    }
    LogStatus status = log.get();
    if (!status.leads()) {
      return new Term();
    }
    if (early == null || earlyTerm != status.term()) {
      early = new Term();
      earlyTerm = status.term();
    }
    return early;
  }

  public void stop() {
    Term ended = term;
    term = null;
    if (ended != null) {
      ended.task.close();
    }
  }

  /// Restarts the TTL, and completes when the state has this result. That is free of the token's
  /// rate limit only if it changes nothing. Beyond the limit, a new output is left out, and a new
  /// status or presence request is refused.
  ///
  /// The [loss of presence][PresenceOutput] does not restart the TTL, and does not hide an earlier
  /// failure. It is ignored if a later request for the check is open, or if there was a heartbeat
  /// within its age.
  ///
  /// @throws ApiException if the heartbeat is refused; its TTL is then not restarted
  public CompletableFuture<Void> heartbeat(LeaderCheck check, Beat beat, Context context) {
    List<Ownership> locks = authorizeLocks(check, beat, context);
    Term current = Objects.requireNonNullElseGet(term, this::beforeStart);
    try {
      return current
          .deadlines
          .heartbeat(check, beat, context, locks)
          .thenAccept(TtlMonitor::requireApplied);
    } finally {
      if (current.deadlines.takeEarlierVisit()) {
        timers.after(Duration.ZERO, current.task::wake);
      }
    }
  }

  private static void requireApplied(@Nullable Object outcome) {
    if (outcome instanceof Outcome.OwnerChanged) {
      throw new ApiException(
          ErrorKind.CONFLICT,
          "the status was not changed: a session that depends on the check has changed its locks;"
              + " try again");
    }
  }

  /// A failure ends the sessions that depend on the check, and so may the presence request that
  /// replaces another.
  private List<Ownership> authorizeLocks(LeaderCheck check, Beat beat, Context context) {
    if (!beat.status().equals(Check.CRITICAL) && !beat.isOpening()) {
      return List.of();
    }
    var failure = new CheckResult(check.id(), Check.CRITICAL, "");
    return LockProtection.authorize(
        context.caller(), state.get(), check.reporter().report(List.of(failure), ""));
  }

  /// Starts the TTLs of new checks and ends those that have passed, without waiting for a round. It
  /// visits all TTL checks on the calling thread.
  public CompletableFuture<?> expireChecks() {
    Term current = term;
    if (current == null) {
      return CompletableFuture.failedFuture(new IllegalStateException("not the leader"));
    }
    changed(state.get(), 0, WatchSet.NONE).forEach(current.deadlines::track);
    return AsyncErrors.attempt(
        () -> current.deadlines.expire(Integer.MAX_VALUE).thenRun(current.task::wake));
  }

  private Stream<LeaderCheck> changed(Snapshot snapshot, long afterIndex, WatchSet watches) {
    return sources.stream()
        .map(source -> source.ttlChecks(snapshot, afterIndex, watches))
        .reduce(Stream.empty(), Stream::concat);
  }

  /// The state of one leadership.
  ///
  /// Threading: one round runs at a time, on any thread.
  private final class Term {
    private final HeartbeatTimers deadlines =
        new HeartbeatTimers(writes, state, clock, guard, observer);
    private final PeriodicTask task =
        new PeriodicTask("ttl_monitor", timers, Backoff.fixed(MIN_PAUSE), this::run)
            .onFailure(this::failed);

    /// The checks up to this index are tracked, or in `untracked`.
    private long seenIndex;

    private long restoreIndex;
    private Iterator<LeaderCheck> untracked = Collections.emptyIterator();
    private WatchSet watches = WatchSet.NONE;

    private CompletableFuture<Duration> run(PeriodicTask.Round round) {
      if (!untracked.hasNext()) {
        readChanges(state.get());
      }
      for (int i = 0; i < ROUND_CHECKS && untracked.hasNext(); i++) {
        deadlines.track(untracked.next());
      }
      if (deadlines.size() > 0) {
        round.onEnd(guard.watch()::cancel);
      }
      return deadlines.expire(ROUND_CHECKS).thenApply(_ -> pause(round));
    }

    /// The rows of a restore keep their indexes. Those of a provisional state appear later, with
    /// the index of the command that has reserved them.
    private void readChanges(Snapshot snapshot) {
      watches = new WatchSet();
      untracked =
          changed(snapshot, snapshot.restoreIndex() == restoreIndex ? seenIndex : 0, watches)
              .iterator();
      seenIndex = snapshot.lastExact().index();
      restoreIndex = snapshot.restoreIndex();
    }

    private Duration pause(PeriodicTask.Round round) {
      Optional<Duration> next = deadlines.untilNextVisit();
      if (untracked.hasNext() || next.filter(Duration::isZero).isPresent()) {
        return Duration.ZERO;
      }
      round.onEnd(watches.onChange(round::endPause)::cancel);
      return next.map(it -> Collections.max(List.of(it, MIN_PAUSE)))
          .orElse(PeriodicTask.UNTIL_WOKEN);
    }

    private void failed(Throwable cause, int failures) {
      if (failures == 1) {
        LOG.atWarn()
            .addKeyValue("error", LogErrors.translate(cause).getMessage())
            .log("failed to expire TTL checks, will retry");
      }
    }
  }
}
