package org.consulkv.membership.coordinate;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;

/// Sends this node's network coordinate to the servers periodically: after [#PERIOD] plus a random
/// part of up to the same length, and less often in large clusters, so that all nodes together send
/// [#PER_SECOND] per second.
///
/// Threading: thread-safe.
public final class CoordinateReporter implements AutoCloseable {
  /// The minimum time between two updates.
  public static final Duration PERIOD = Duration.ofSeconds(15);

  /// How many coordinates all nodes together send per second.
  public static final int PER_SECOND = 64;

  private final PeriodicTask task;
  private final RandomSource randomSource;
  private final IntSupplier nodes;

  /// @param nodes the number of nodes in the cluster
  /// @param send sends the coordinate
  public CoordinateReporter(
      Timers timers, RandomSource randomSource, IntSupplier nodes, Runnable send) {

    this.randomSource = randomSource;
    this.nodes = nodes;

    task =
        new PeriodicTask(
            "coordinate_report",
            timers,
            _ -> pause(),
            _ -> {
              send.run();
              return CompletableFuture.completedFuture(pause());
            });
    task.startAfter(pause());
  }

  private Duration pause() {
    Duration shared = Duration.ofSeconds(nodes.getAsInt() / PER_SECOND);
    Duration interval = shared.compareTo(PERIOD) > 0 ? shared : PERIOD;
    return interval.plusNanos(randomSource.below(interval.toNanos()));
  }

  @Override
  public void close() {
    task.close();
  }
}
