package org.consulkv.server.discovery.agentless;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.consulkv.base.time.Durations;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.discovery.removal.RemovalBrake;
import org.consulkv.server.discovery.removal.Removals;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.state.Index;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.agentless.AgentlessOutcome;
import org.consulkv.state.agentless.CheckFailure;
import org.consulkv.state.agentless.ImplicitCheck;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes agentless instances with a check that has been critical for too long, because no agent
/// cleans up after them. The time is measured with the leader's monotonic clock, and starts again
/// on a new leader and after a restore. [Removals] can delay a removal. An instance in maintenance
/// mode stays, and its time starts again afterwards.
///
/// A pass visits only the critical checks of the virtual node, a bounded number in each step. It
/// runs after they have changed, and at the next deadline.
///
/// Threading: [#start] and [#stop] are called one at a time; [#configure] by any thread.
public final class CriticalInstanceReaper {
  private static final Logger LOG = LoggerFactory.getLogger(CriticalInstanceReaper.class);

  /// The least time of a failure, in which the brake counts it.
  static final Duration MIN_FAILURE = Duration.ofSeconds(10);

  private static final int STEP_CHECKS = 200;
  private static final Duration MIN_PAUSE = Duration.ofSeconds(1);

  /// The pause after a pass grows with its checks, which bounds the share of a core that it takes.
  private static final Duration PAUSE_PER_CHECK = Duration.ofNanos(50_000);

  /// The longest pause while a time runs. It also repeats the question to the brake.
  private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

  private final CommandProposer writes;
  private final Removals removals;
  private final Supplier<Snapshot> state;
  private final Clock clock;
  private final Timers timers;
  private volatile Duration defaultLimit = Duration.ZERO;
  private @Nullable PeriodicTask task;

  public CriticalInstanceReaper(
      CommandProposer writes,
      Removals removals,
      Supplier<Snapshot> state,
      Clock clock,
      Timers timers) {
    this.writes = writes;
    this.removals = removals;
    this.state = state;
    this.clock = clock;
    this.timers = timers;
  }

  /// Applies the configuration, at the start and after a reload.
  ///
  /// @param limit for TTL checks that name none; zero to keep their instances
  public void configure(Duration limit) {
    defaultLimit = limit;
  }

  /// Starts when this server becomes the leader.
  public void start() {
    stop();
    task = PeriodicTask.blocking("agentless_reaper", timers, Backoff.EVERY_SECOND, new Term()::run);
    task.start();
  }

  public void stop() {
    if (task != null) {
      task.close();
    }
  }

  /// The state of one leadership.
  ///
  /// Threading: confined to its rounds.
  private final class Term {
    /// The time from which each of the failures that the last complete pass found counts.
    private Map<CheckFailure, Long> firstSeenNanos = Map.of();

    /// The next pass starts after a change or at the deadline, whichever is first.
    Duration run(PeriodicTask.Round round) {
      var pass = new Pass(firstSeenNanos);
      while (pass.checks.hasNext()) {
        List<CheckFailure> due = pass.nextDue();
        if (!due.isEmpty()) {
          log(round.await(() -> writes.proposeAsLeader(new AgentlessCommand.RemoveFailed(due))));
        }
        round.sleep(pass.checks.hasNext() ? Duration.ZERO : pass.pause());
      }
      firstSeenNanos = pass.firstSeenNanos;
      round.onEnd(pass.watches.onChange(round::endPause)::cancel);
      return pass.visited == 0
          ? PeriodicTask.UNTIL_WOKEN
          : Duration.ofNanos(Math.max(0, pass.dueNanos - clock.nanos()));
    }
  }

  /// One visit of the critical checks in a snapshot.
  private final class Pass {
    private final Snapshot snapshot = state.get();
    private final WatchSet watches = new WatchSet();
    private final Iterator<Check> checks;
    private final Map<CheckFailure, Long> earlier;
    private final Map<CheckFailure, Long> firstSeenNanos = new HashMap<>();
    private long dueNanos = clock.nanos() + MAX_PAUSE.toNanos();
    private int visited;

    Pass(Map<CheckFailure, Long> earlier) {
      this.earlier = earlier;
      checks =
          snapshot.everything(AgentlessCheck.ID, WatchSet.NONE).next() == null
              ? none()
              : snapshot
                  .prefix(
                      CatalogTables.CHECK_STATUS,
                      Index.nameKey(Check.CRITICAL, AgentlessNode.NAME),
                      watches)
                  .iterator();
    }

    /// Keeps the checks of other nodes from waking a cluster without agentless instances.
    private Iterator<Check> none() {
      var _ = snapshot.everything(AgentlessCheck.ID, watches);
      return Collections.emptyIterator();
    }

    List<CheckFailure> nextDue() {
      List<CheckFailure> due = new ArrayList<>();
      for (int i = 0; i < STEP_CHECKS && checks.hasNext(); i++) {
        Check check = checks.next();
        visited++;
        CheckFailure.of(snapshot, check)
            .filter(_ -> !CheckFailure.isInMaintenance(snapshot, check))
            .filter(failure -> isDue(failure, check))
            .ifPresent(due::add);
      }
      return due;
    }

    private boolean isDue(CheckFailure failure, Check check) {
      long nowNanos = clock.nanos();
      long sinceNanos = earlier.getOrDefault(failure, nowNanos);
      Duration grace = removals.grace().remaining(check.createIndex());
      if (grace.isPositive() && grace.toNanos() > sinceNanos - nowNanos) {
        sinceNanos = nowNanos + grace.toNanos();
      }
      firstSeenNanos.put(failure, sinceNanos);
      Duration limit = limitOf(check);
      if (limit.isZero()) {
        return false;
      }
      Duration left = Collections.max(List.of(limit, MIN_FAILURE)).plusNanos(sinceNanos - nowNanos);
      if (left.isPositive()) {
        if (left.compareTo(Duration.ofNanos(dueNanos - nowNanos)) < 0) {
          dueNanos = nowNanos + left.toNanos();
        }
        return false;
      }
      RemovalBrake brake = removals.brake();
      return left.negated().compareTo(brake.settings().maxHold()) >= 0
          || !brake.holdBack(RemovalBrake.Kind.INSTANCES, check.serviceName());
    }

    private Duration limitOf(Check check) {
      AgentlessCheck.Definition definition =
          snapshot.first(AgentlessCheck.ID, check.id(), WatchSet.NONE).orElseThrow().definition();
      // Only a program that sends heartbeats learns of its removal, and registers again.
      boolean canReturn = !definition.isProbed() && !ImplicitCheck.hasId(definition.id());
      return definition.deregisterAfter().isZero() && canReturn
          ? defaultLimit
          : definition.deregisterAfter();
    }

    Duration pause() {
      return MIN_PAUSE.plus(Durations.multiply(PAUSE_PER_CHECK, visited));
    }
  }

  private static void log(Outcome outcome) {
    if (outcome instanceof AgentlessOutcome.Removed(List<String> ids)) {
      for (String id : ids) {
        LOG.atInfo()
            .addKeyValue("service", id)
            .log("deregistered an agentless instance whose check was critical for too long");
      }
    }
  }
}
