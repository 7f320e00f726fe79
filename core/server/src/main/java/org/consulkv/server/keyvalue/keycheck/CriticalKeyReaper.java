package org.consulkv.server.keyvalue.keycheck;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.base.time.Durations;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.discovery.removal.RemovalBrake;
import org.consulkv.server.discovery.removal.Removals;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.settings.ServerObserver;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.health.KeyFailure;
import org.consulkv.state.health.KeyHealthApply;
import org.consulkv.state.health.KeyHealthCommand;
import org.consulkv.state.health.KeyHealthReader;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes keys that have been critical for their `DeleteAfter`. That is measured with the leader's
/// monotonic clock, and starts again on a new leader and after a restore. [Removals] and
/// [AgentAbsences] can delay a deletion.
///
/// A round visits the keys that have such a time, and no others. It runs after a change of health
/// and at the next deadline, and never while there are no such keys.
///
/// Threading: [#start] and [#stop] are called one at a time.
public final class CriticalKeyReaper {
  private static final Logger LOG = LoggerFactory.getLogger(CriticalKeyReaper.class);

  private static final String TASK = "key_check_maintenance";

  /// The keys of one step of a round. It bounds the time of a task, and the size of its commands.
  private static final int STEP_KEYS = 200;

  private static final int STEP_KEY_BYTES = 256 * 1024;

  /// The failures of one key that are timed: those that end first. It bounds the memory for a key.
  private static final int TIMED_FAILURES = 4;

  /// The pause after a round grows with its keys, which bounds the share of a core that it takes.
  private static final Duration PAUSE_PER_KEY = Duration.ofNanos(50_000);

  private static final Duration MIN_PAUSE = Duration.ofMillis(100);

  /// Keeps the longest `DeleteAfter` from overflowing a deadline.
  private static final Duration MAX_PAUSE = Duration.ofDays(365);

  /// The time after which a key that the brake has kept is considered again.
  private static final Duration BRAKE_RETRY = Duration.ofSeconds(30);

  private final CommandProposer writes;
  private final Removals removals;
  private final Supplier<Snapshot> state;
  private final Clock clock;
  private final Timers timers;
  private final ServerObserver observer;
  private final KeyHealthLog healthLog;
  private volatile @Nullable Term term;

  public CriticalKeyReaper(
      CommandProposer writes,
      Removals removals,
      Supplier<Snapshot> state,
      Clock clock,
      Timers timers,
      ServerObserver observer) {
    this.writes = writes;
    this.removals = removals;
    this.state = state;
    this.clock = clock;
    this.timers = timers;
    this.observer = observer;
    healthLog = new KeyHealthLog(state, timers, LOG);
  }

  /// Starts when this server becomes the leader.
  public void start() {
    stop();
    Term started = new Term();
    term = started;
    started.task.start();
    healthLog.start();
  }

  public void stop() {
    healthLog.stop();
    Term ended = term;
    term = null;
    if (ended != null) {
      ended.task.close();
    }
  }

  /// @param sinceNanos the time from which it counts
  /// @param left the time until it deletes its key
  private record TimedFailure(KeyFailure failure, long sinceNanos, Duration left) {}

  /// The state of one leadership.
  ///
  /// Threading: confined to its rounds.
  private final class Term {
    private final AgentAbsences absences = new AgentAbsences(removals.grace(), clock);

    /// The time from which each of the failures that the last round found counts.
    private Map<KeyFailure, Long> firstSeenNanos = Map.of();

    private boolean failing;
    private final PeriodicTask task =
        PeriodicTask.blocking(
            TASK, timers, Backoff.EVERY_SECOND, turn -> new Round(this, turn).run());
  }

  /// One visit of all keys with `DeleteAfter` in a snapshot.
  ///
  /// Threading: as [Term].
  private final class Round {
    private final Term term;
    private final PeriodicTask.Round turn;
    private final Snapshot snapshot = state.get();
    private final WatchSet watches = new WatchSet();
    private final KeyHealthReader reader = KeyHealthReader.of(snapshot, WatchSet.NONE);
    private final Map<KeyFailure, Long> firstSeenNanos = new HashMap<>();
    private OptionalLong dueNanos = OptionalLong.empty();
    private int keys;
    private boolean failed;

    Round(Term term, PeriodicTask.Round turn) {
      this.term = term;
      this.turn = turn;
    }

    /// The next round starts after a change or at the deadline, whichever is first.
    Duration run() {
      term.absences.update(snapshot);
      if (removals.brake().settings().isOn()) {
        count();
      }
      inSteps(this::deleteFailed);
      term.firstSeenNanos = firstSeenNanos;
      term.failing = failed;
      if (keys > 0) {
        var _ = snapshot.everything(BindingTables.STATUS_ID, watches);
        var _ = snapshot.everything(BindingTables.OUTPUT_ID, watches);
        var _ = snapshot.everything(CatalogTables.CHECK_ID, watches);
        var _ = snapshot.everything(CatalogTables.NODE_NAME, watches);
        turn.sleep(Collections.max(List.of(MIN_PAUSE, Durations.multiply(PAUSE_PER_KEY, keys))));
      }
      turn.onEnd(watches.onChange(turn::endPause)::cancel);
      return dueNanos.isPresent()
          ? Duration.ofNanos(dueNanos.getAsLong() - clock.nanos())
          : PeriodicTask.UNTIL_WOKEN;
    }

    /// Visits all keys once more beforehand, because the brake must know of all failures before the
    /// first deletion.
    private void count() {
      var counts = new FolderCounts();
      inSteps(batch -> {
        for (BoundKey bound : batch) {
          counts.add(bound.key(), !KeyFailure.of(snapshot, bound, reader.health(bound)).isEmpty());
        }
      });
      removals.brake().update(RemovalBrake.Kind.KEYS, counts.groups());
    }

    private void inSteps(Consumer<List<BoundKey>> step) {
      TreeScan<BoundKey> rows = snapshot.everything(BindingTables.DELETE_AFTER, watches);
      for (List<BoundKey> batch = nextKeys(rows); !batch.isEmpty(); batch = nextKeys(rows)) {
        step.accept(batch);
        turn.sleep(Duration.ZERO);
      }
    }

    private static List<BoundKey> nextKeys(TreeScan<BoundKey> rows) {
      List<BoundKey> batch = new ArrayList<>();
      long bytes = 0;
      while (batch.size() < STEP_KEYS && bytes < STEP_KEY_BYTES) {
        BoundKey bound = rows.next();
        if (bound == null) {
          break;
        }
        batch.add(bound);
        bytes += bound.key().encoded().length();
      }
      return batch;
    }

    private void deleteFailed(List<BoundKey> batch) {
      keys += batch.size();
      List<KeyFailure> due = new ArrayList<>();
      for (BoundKey bound : batch) {
        dueFailure(bound).filter(_ -> !isBraked(bound)).ifPresent(due::add);
      }
      if (!due.isEmpty()) {
        try {
          deleted(turn.await(() -> writes.proposeAsLeader(new KeyHealthCommand.DeleteFailed(due))));
        } catch (RuntimeException e) {
          failed(e);
        }
      }
    }

    private boolean isBraked(BoundKey bound) {
      boolean held =
          removals.brake().holdBack(RemovalBrake.Kind.KEYS, FolderCounts.folderOf(bound.key()));
      if (held) {
        dueAt(clock.nanos() + BRAKE_RETRY.toNanos());
      }
      return held;
    }

    private Optional<KeyFailure> dueFailure(BoundKey bound) {
      long nowNanos = clock.nanos();
      List<TimedFailure> failures =
          KeyFailure.of(snapshot, bound, reader.health(bound)).stream()
              .map(failure -> timed(bound, failure, nowNanos))
              .sorted(Comparator.comparing(TimedFailure::left))
              .limit(TIMED_FAILURES)
              .toList();

      KeyFailure due = null;
      for (TimedFailure timed : failures) {
        firstSeenNanos.put(timed.failure(), timed.sinceNanos());
        if (timed.left().isPositive()) {
          dueAt(nowNanos + Collections.min(List.of(timed.left(), MAX_PAUSE)).toNanos());
        } else {
          due = timed.failure();
        }
      }
      return Optional.ofNullable(due);
    }

    /// Leaves out the time in which the failure's recovery could not have been reported.
    private TimedFailure timed(BoundKey bound, KeyFailure failure, long nowNanos) {
      long sinceNanos = term.firstSeenNanos.getOrDefault(failure, nowNanos);
      Duration limit = failure.limit(bound.binding());

      Duration grace = removals.grace().remaining(bound.index());
      if (grace.isPositive() && grace.toNanos() > sinceNanos - nowNanos) {
        sinceNanos = nowNanos + grace.toNanos();
      }
      if (isReportedByAgent(bound, failure)) {
        sinceNanos = term.absences.countsFromNanos(snapshot, failure.node(), sinceNanos);
        if (AgentAbsences.hasFailed(snapshot, failure.node())) {
          limit = Collections.max(List.of(limit, KeyFailure.MIN_UNREPORTED));
        }
      }
      return new TimedFailure(failure, sinceNanos, limit.plusNanos(sinceNanos - nowNanos));
    }

    private static boolean isReportedByAgent(BoundKey bound, KeyFailure failure) {
      OwnCheck own = bound.binding().own();
      return !failure.checkId().isEmpty() || (own != null && own.dependsOnNode());
    }

    private void deleted(Outcome outcome) {
      if (outcome instanceof KeyHealthApply.Deleted(int count) && count > 0) {
        LOG.atInfo().addKeyValue("keys", count).log("deleted keys that were critical for too long");
        for (int i = 0; i < count; i++) {
          observer.started(ServerObserver.Operation.DELETE_CRITICAL_KEY).run();
        }
      }
    }

    private void dueAt(long nanos) {
      if (dueNanos.isEmpty() || nanos - dueNanos.getAsLong() < 0) {
        dueNanos = OptionalLong.of(nanos);
      }
    }

    private void failed(Throwable failure) {
      timers.taskFailed(TASK, AsyncErrors.cause(failure));
      if (!failed && !term.failing) {
        LOG.atWarn()
            .addKeyValue("error", LogErrors.translate(failure).getMessage())
            .log("failed to delete critical keys, will retry");
      }
      failed = true;
      dueAt(clock.nanos());
    }
  }
}
