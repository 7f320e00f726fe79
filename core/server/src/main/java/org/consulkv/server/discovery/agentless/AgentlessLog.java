package org.consulkv.server.discovery.agentless;

import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.base.text.FoldedName;
import org.consulkv.limits.rate.LogThrottle;
import org.consulkv.ports.Clock;
import org.consulkv.ports.LoggedOutput;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.state.Snapshot;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.activity.Subject;
import org.consulkv.state.activity.Transition;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.radix.WatchSet;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

/// Logs the registrations of agentless instances and the changes of their checks on the leader, as
/// an agent does for its own. It follows the activity log, which has every change whatever its
/// cause: a heartbeat, an expiry, a probe or a removal.
///
/// Threading: [#start] and [#stop] are called one at a time; steps are guarded by its own lock.
public final class AgentlessLog {
  private static final int STEP_ROWS = 2000;

  /// Combines the changes that follow each other, so that a write does not pay for a step.
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final Supplier<Snapshot> state;
  private final Logger log;
  private final LogThrottle throttle;
  private final PeriodicTask task;
  private long lastId;

  public AgentlessLog(Supplier<Snapshot> state, Clock clock, Timers timers, Logger log) {
    this.state = state;
    this.log = log;
    throttle =
        LogThrottle.ofChanges(
            clock::nanos,
            timers,
            count ->
                log.atWarn()
                    .addKeyValue("suppressed", count)
                    .log(
                        "too many changes of agentless instances to log each; see consul"
                            + " activity"));
    task =
        new PeriodicTask(
            "agentless_log",
            timers,
            Backoff.EVERY_SECOND,
            round -> CompletableFuture.completedFuture(step(round)));
  }

  /// Starts when this server becomes the leader. Earlier changes are not logged.
  public void start() {
    task.start();
  }

  public void stop() {
    task.stop();
  }

  private synchronized Duration step(PeriodicTask.Round round) {
    Snapshot snapshot = state.get();
    if (!round.followsSuccess()) {
      lastId = ActivityStatus.of(snapshot, WatchSet.NONE).last().id();
    }
    var watches = new WatchSet();
    Iterator<Activity> rows = Activity.after(snapshot, lastId, watches);
    if (!rows.hasNext()) {
      round.onEnd(watches.onChange(round::endPause)::cancel);
      return PeriodicTask.UNTIL_WOKEN;
    }
    for (int i = 0; i < STEP_ROWS && rows.hasNext(); i++) {
      Activity row = rows.next();
      lastId = row.id();
      Subject subject = row.transition().subject();
      if (FoldedName.same(subject.node(), AgentlessNode.NAME)
          && !subject.serviceId().isEmpty()
          && throttle.tryAcquire()) {
        log(row.transition());
        warnIfUnchecked(snapshot, row.transition());
      }
    }
    return rows.hasNext() ? Duration.ZERO : PAUSE;
  }

  private void warnIfUnchecked(Snapshot snapshot, Transition change) {
    Subject subject = change.subject();
    var id = AgentlessNode.scoped(subject.serviceId());
    if (change.to().equals(Transition.REGISTERED)
        && snapshot.first(CatalogTables.SERVICE_ID, id, WatchSet.NONE).isPresent()
        && AgentlessOperations.Instance.lacksCheck(
            snapshot.all(CatalogTables.CHECK_NODE_SERVICE, id, WatchSet.NONE).toList())) {
      log.atWarn()
          .addKeyValue("service", subject.serviceId())
          .addKeyValue("name", subject.service())
          .log(
              "agentless instance has no health check, so an implicit one applies; register it with"
                  + " a check");
    }
  }

  private void log(Transition change) {
    Subject subject = change.subject();
    boolean isCheck = subject.kind() == Subject.Kind.CHECK;
    LoggingEventBuilder line =
        (Transition.isFailing(change.to()) ? log.atWarn() : log.atInfo())
            .addKeyValue("service", subject.serviceId())
            .addKeyValue("name", subject.service());
    if (isCheck) {
      line = line.addKeyValue("check", subject.checkId()).addKeyValue("status", change.to());
    }
    if (!change.reason().isEmpty()) {
      line = line.addKeyValue(isCheck ? "output" : "note", LoggedOutput.of(change.reason()));
    }
    line.log(
        switch (change.to()) {
          case Transition.REGISTERED -> "registered agentless instance";
          case Transition.DEREGISTERED -> "deregistered agentless instance";
          case Transition.ON -> "agentless instance entered maintenance mode";
          case Transition.OFF -> "agentless instance left maintenance mode";
          default -> "agentless check changed its status";
        });
  }
}
