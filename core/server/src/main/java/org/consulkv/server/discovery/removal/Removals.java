package org.consulkv.server.discovery.removal;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.consulkv.base.time.Durations;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.state.Snapshot;

/// The leader's grace period and brake. Agents deregister instances, but each sees only its own, so
/// the leader counts the failing instances for them while the brake is on.
///
/// Threading: guarded by its own lock. The count runs on the executor.
public final class Removals {
  private static final Duration MIN_PAUSE = Duration.ofSeconds(1);

  /// The pause after a count grows with its rows, which bounds the share of a core that it takes.
  private static final Duration PAUSE_PER_ROW = Duration.ofNanos(20_000);

  private final Supplier<Snapshot> state;
  private final OutageGrace grace;
  private final RemovalBrake brake;
  private final PeriodicTask counting;
  private boolean leading;

  public Removals(Supplier<Snapshot> state, Clock clock, Timers timers, Executor executor) {
    this.state = state;
    grace = new OutageGrace(state, clock);
    brake = new RemovalBrake(clock);
    counting =
        new PeriodicTask("removal_brake", timers, Backoff.EVERY_SECOND, this::count).on(executor);
  }

  public OutageGrace grace() {
    return grace;
  }

  public RemovalBrake brake() {
    return brake;
  }

  /// Applies the configuration, at the start and after a reload.
  public synchronized void configure(BrakeSettings settings) {
    brake.configure(settings);
    startOrStopCounting();
  }

  /// Starts when this server becomes the leader, before the duties that remove.
  public synchronized void start() {
    leading = true;
    grace.start();
    brake.clear();
    startOrStopCounting();
  }

  public synchronized void stop() {
    leading = false;
    startOrStopCounting();
    brake.clear();
  }

  private void startOrStopCounting() {
    if (leading && brake.settings().isOn()) {
      counting.startAfter(Duration.ZERO);
    } else {
      counting.stop();
    }
  }

  private CompletableFuture<Duration> count(PeriodicTask.Round round) {
    var found = FailingInstances.of(state.get(), brake.settings());
    if (round.isCurrent()) {
      brake.update(RemovalBrake.Kind.INSTANCES, found.groups());
    }
    return CompletableFuture.completedFuture(
        MIN_PAUSE.plus(Durations.multiply(PAUSE_PER_ROW, found.visited())));
  }

  /// The current holds of the brake; none unless this server leads.
  public synchronized List<RemovalBrake.Hold> holds(RemovalBrake.Kind kind) {
    return leading ? brake.holds(kind) : List.of();
  }
}
