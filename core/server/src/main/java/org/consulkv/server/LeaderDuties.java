package org.consulkv.server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.ReplicatedLog.LeadershipListener;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and stops the tasks that only the leader performs. A duty that throws does not affect the
/// others, and its start is retried.
///
/// Threading: guarded by its own lock; called on the log's thread and by timers; does not block.
final class LeaderDuties implements LeadershipListener {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderDuties.class);

  private final Timers timers;
  private final List<Duty> duties = new ArrayList<>();
  private final List<Duty> timed = new ArrayList<>();
  private boolean isRunning;

  private record Duty(PeriodicTask starter, Runnable stop) {}

  LeaderDuties(Timers timers) {
    this.timers = timers;
  }

  /// Adds a duty that starts after the earlier ones, and stops before them.
  synchronized LeaderDuties add(String name, Runnable start, Runnable stop) {
    duties.add(
        new Duty(
            new PeriodicTask(name, timers, Backoff.EVERY_SECOND, round -> start(round, start)),
            stop));
    return this;
  }

  /// Adds a duty that measures times for rows of the state in its memory. It starts again after a
  /// restore, so that the restored rows get their full time, as from a new leader.
  synchronized LeaderDuties addTimed(String name, Runnable start, Runnable stop) {
    add(name, start, stop);
    timed.add(duties.getLast());
    return this;
  }

  /// Takes no lock, because the apply thread calls it while it holds that of the store.
  void restored() {
    timers.after(Duration.ZERO, this::restartTimed);
  }

  private synchronized void restartTimed() {
    if (isRunning) {
      timed.reversed().forEach(LeaderDuties::stop);
      timed.forEach(duty -> duty.starter().start());
    }
  }

  @Override
  public synchronized void leads(boolean leader) {
    if (leader) {
      LOG.info("cluster leadership acquired");
      isRunning = true;
      duties.forEach(duty -> duty.starter().start());
    } else {
      LOG.info("cluster leadership lost");
      stop();
    }
  }

  private synchronized CompletableFuture<Duration> start(PeriodicTask.Round round, Runnable start) {
    if (round.isCurrent()) {
      start.run();
    }
    return CompletableFuture.completedFuture(PeriodicTask.UNTIL_WOKEN);
  }

  synchronized void stop() {
    isRunning = false;
    duties.reversed().forEach(LeaderDuties::stop);
  }

  private static void stop(Duty duty) {
    duty.starter().stop();
    AsyncErrors.reporting(duty.stop()).run();
  }
}
