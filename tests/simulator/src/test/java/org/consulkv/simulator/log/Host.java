package org.consulkv.simulator.log;

import java.time.Duration;
import java.util.function.Consumer;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;

/// The surroundings of a log during the life of one process. Its timers end with it.
///
/// Threading: confined to the simulation's thread.
final class Host implements Timers {
  final String id;
  final LogGroup group;
  final Disk disk;
  final Clock clock;
  final RandomSource random;

  private final Timers timers;
  private boolean stopped;

  Host(String id, LogGroup group, Disk disk, Clock clock, Timers timers, RandomSource random) {
    this.id = id;
    this.group = group;
    this.disk = disk;
    this.clock = clock;
    this.timers = timers;
    this.random = random;
  }

  @Override
  public Scheduled after(Duration delay, Runnable task) {
    return timers.after(
        delay,
        () -> {
          if (!stopped) {
            task.run();
          }
        });
  }

  /// Runs a task after the time that a disk or another thread may take.
  void soon(Runnable task) {
    after(upTo(group.settings.maxDelay()), task);
  }

  Duration upTo(Duration limit) {
    return Duration.ofNanos(random.below(limit.toNanos()));
  }

  boolean hasPassed(Duration time, long sinceNanos) {
    return clock.nanos() - sinceNanos >= time.toNanos();
  }

  void send(String to, Consumer<SimulatedLog<?>> message) {
    if (!stopped) {
      group.send(id, to, message);
    }
  }

  void report(LogEvent event) {
    group.report(id, event);
  }

  boolean isStopped() {
    return stopped;
  }

  void stop() {
    stopped = true;
    group.stopped(id);
  }
}
