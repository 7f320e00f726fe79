package org.consulkv.cache.view;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.consulkv.base.time.Durations;
import org.consulkv.config.api.CacheConfig;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.Metrics;

/// The parts of an agent that all its views use.
///
/// @param agents returns the number of agents that share the servers
/// @param workers start the calls that readers share
/// @param limitBytes of all views together
/// @param fetches how often one view may be updated
/// @param counters returns the counter of a metric
public record ViewContext(
    Cluster cluster,
    IntSupplier agents,
    Clock clock,
    Timers timers,
    RandomSource random,
    Executor workers,
    LongSupplier limitBytes,
    CacheConfig fetches,
    Function<CounterMetric, Metrics.Counter> counters) {

  /// Spreads the retries after an outage over a time that grows with the number of agents.
  Duration backoff(int failures) {
    Duration max = Duration.ofMillis(Math.clamp(10L * agents.getAsInt(), 2_000, 30_000));
    return Backoff.doubling(Durations.divide(max, 8), max).jittered(random).pause(failures);
  }

  void count(CounterMetric metric, long amount) {
    counters.apply(metric).add(amount);
  }
}
