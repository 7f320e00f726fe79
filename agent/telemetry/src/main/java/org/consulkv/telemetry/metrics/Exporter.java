package org.consulkv.telemetry.metrics;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.consulkv.telemetry.metrics.Series.NANOS_PER_MILLI;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.DoubleConsumer;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies the agent's series into a Micrometer registry: that of an application, or in a subclass
/// one that sends to a collector.
///
/// A series gets its meter with its first value, and loses it through [#retain]. So a registry
/// never has more series than [AgentMetrics], and none that is filtered or long unused. Gauges are
/// copied values: the registry's threads never read the agent's state.
///
/// Threading: thread-safe. The map's lock of a series orders the registration and the removal of
/// its meters.
class Exporter {
  private static final Logger LOG = LoggerFactory.getLogger(Exporter.class);

  /// For a series that is filtered.
  private static final Copy NONE = new Copy(_ -> {}, List.of());

  /// For a series that the registry has refused. It is kept, so that the warning is logged once.
  private static final Copy REFUSED = new Copy(_ -> {}, List.of());

  final MeterRegistry registry;
  final AgentMetrics source;
  private final ConcurrentMap<SeriesName, Copy> copies = new ConcurrentHashMap<>();

  /// The meters of one series, and the function that records into them.
  record Copy(DoubleConsumer recorder, List<Meter> meters) {}

  Exporter(MeterRegistry registry, AgentMetrics source) {
    this.registry = registry;
    this.source = source;
  }

  /// Records the increase of a counter, or a value of a gauge or sample, in the metric's unit.
  final void record(SeriesName series, double value) {
    Copy known = copies.get(series);
    (known == null ? copies.computeIfAbsent(series, this::copy) : known).recorder.accept(value);
  }

  /// Removes the meters of all other series. Filtered series are examined again at their next
  /// value, because a reload can change the filters.
  final void retain(Predicate<SeriesName> wanted) {
    for (SeriesName series : copies.keySet()) {
      copies.computeIfPresent(
          series,
          (_, copy) -> {
            if (!copy.equals(NONE) && wanted.test(series)) {
              return copy;
            }
            copy.meters.forEach(registry::remove);
            return null;
          });
    }
  }

  /// Removes the gauges, whose values would be outdated. The registry stays open.
  void close() {
    retain(series -> !(series.metric() instanceof GaugeMetric));
  }

  /// Runs on the thread that records, which an application's registry must not be able to stop.
  private Copy copy(SeriesName series) {
    try {
      return source.passes(series) ? register(series) : NONE;
    } catch (RuntimeException e) {
      LOG.atWarn().addKeyValue("metric", series.name()).setCause(e).log("cannot export a metric");
      return REFUSED;
    }
  }

  /// Creates the meters of a series.
  Copy register(SeriesName series) {
    String name = source.fullName(series);
    // A registry may require the same tags in all series of a metric.
    Tags tags = Tags.empty();
    for (String label : series.metric().definition().labels()) {
      tags = tags.and(label, series.labels().getOrDefault(label, ""));
    }
    return switch (series.metric()) {
      case CounterMetric _ -> counter(name, tags);
      case GaugeMetric _ -> gauge(name, tags, AtomicReference::get);
      case SampleMetric.OVERFLOW -> NONE; // the counter has its name
      case SampleMetric metric when metric.definition().unit().equals("ms") -> {
        Timer timer = timer(metric, name).tags(tags).register(registry);
        DoubleConsumer millis = it -> timer.record(Math.round(it * NANOS_PER_MILLI), NANOSECONDS);
        yield new Copy(millis, List.of(timer));
      }
      case SampleMetric _ -> {
        DistributionSummary summary = registry.summary(name, tags);
        yield new Copy(summary::record, List.of(summary));
      }
    };
  }

  final Copy counter(String name, Tags tags) {
    // The overload for Tags is newer than the Micrometer of some embedding applications.
    Counter counter = Counter.builder(name).tags(tags).register(registry);
    return new Copy(counter::increment, List.of(counter));
  }

  /// The registry refers to the value weakly, and the copy strongly.
  final Copy gauge(String name, Tags tags, ToDoubleFunction<AtomicReference<Double>> read) {
    var value = new AtomicReference<>(Double.NaN);
    Gauge gauge = Gauge.builder(name, value, read).tags(tags).register(registry);
    return new Copy(value::set, List.of(gauge));
  }

  private static Timer.Builder timer(SampleMetric metric, String name) {
    Duration[] buckets = Distribution.hasHistogram(metric) ? Distribution.BUCKETS : new Duration[0];
    return Timer.builder(name).serviceLevelObjectives(buckets);
  }
}
