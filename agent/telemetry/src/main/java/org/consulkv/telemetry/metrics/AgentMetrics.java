package org.consulkv.telemetry.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.config.telemetry.StatsdConfig;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.telemetry.metrics.Metrics.Counter;
import org.consulkv.telemetry.metrics.Metrics.Sample;
import org.jspecify.annotations.Nullable;

/// Collects metrics in intervals of ten seconds, as Consul does.
///
/// Each [Series] has the figures for Consul's JSON. The rest is Micrometer's, and is loaded only if
/// it is configured: a [Distribution] for the Prometheus format, and an [Exporter] for each
/// collector or registry. Exporters get each value of a sample at once, the increase of counters
/// every second, and the gauges every ten seconds.
///
/// Threading: thread-safe. Recording never takes this object's lock. The timer's thread starts a
/// new interval and exports under that lock, which reads hold, too.
public final class AgentMetrics implements Metrics, AutoCloseable {
  static final Duration INTERVAL = Duration.ofSeconds(10);
  static final Duration EXPORT_INTERVAL = Duration.ofSeconds(1);

  /// Exporters drop a counter or sample after this time without a new value.
  static final Duration EXPORT_RETENTION = Duration.ofHours(1);

  /// The maximum number of counters and samples. Further ones are combined as `overflow`, so that a
  /// bug cannot exhaust the memory.
  static final int MAX_METERS = 20_000;

  /// How long [#recentDump] reuses a reading of the incomplete first interval.
  private static final Duration PARTIAL_READING_LIFE = Duration.ofSeconds(1);

  private volatile MetricNames names;
  private final String hostname;
  final Clock clock;
  final Timers timers;

  /// The counters and samples.
  private final ConcurrentMap<SeriesName, Series> recorded = new ConcurrentHashMap<>();

  private final AtomicInteger seriesCount = new AtomicInteger();
  private final ConcurrentMap<SeriesName, DoubleSupplier> gauges = new ConcurrentSkipListMap<>();
  private final List<GaugeSource<?>> gaugeSources = new CopyOnWriteArrayList<>();
  private Instant started;
  private @Nullable IntervalReading last;

  /// The latest reading of the first interval, until that is complete.
  private @Nullable IntervalReading partial;

  private long partialNanos;

  /// Created at the end of the first interval, so that it does not delay the start.
  private @Nullable HistoryRecorder history;

  private final PeriodicTask tick;

  /// Started with the first exporter.
  private final PeriodicTask export;

  /// An array, because a loop over a list could allocate for each recorded value.
  @SuppressWarnings("VolatileArrayField") // replaced, never changed
  private volatile Exporter[] exporters = {};

  private long exports;
  private volatile boolean closed;

  /// @param hostname part of the names of gauges, if [TelemetryConfig#namesNode]
  public AgentMetrics(TelemetryConfig config, String hostname, Clock clock, Timers timers) {
    names = new MetricNames(config, hostname);
    this.hostname = hostname;
    this.clock = clock;
    this.timers = timers;
    this.started = clock.now();
    tick = PeriodicTask.every("metrics_interval", timers, INTERVAL, this::startInterval);
    tick.startAfter(INTERVAL);
    export = PeriodicTask.every("metrics_export", timers, EXPORT_INTERVAL, this::export);
    StatsdConfig statsd = config.collectors();
    addStatsd(statsd.statsd(), false, null);
    addStatsd(statsd.statsite(), true, null);
    addStatsd(statsd.dogstatsd(), false, statsd.dogstatsdTags());
    if (!config.otlp().endpoint().isEmpty()) {
      add(OtlpExporter.start(config.otlp(), hostname, this));
    }
  }

  /// Records into an application's registry from now on. [#close] leaves it open.
  public void exportTo(MeterRegistry registry) {
    add(new RegistryExporter(registry, this));
  }

  private void addStatsd(String address, boolean overTcp, @Nullable List<String> tags) {
    if (!address.isEmpty()) {
      add(StatsdExporter.start(address, overTcp, tags, this));
    }
  }

  private synchronized void add(Exporter exporter) {
    exporters = Stream.concat(Stream.of(exporters), Stream.of(exporter)).toArray(Exporter[]::new);
    export.startAfter(EXPORT_INTERVAL);
  }

  @Override
  public Counter counter(CounterMetric metric, String... labels) {
    return series(SeriesName.of(metric, labels), CounterMetric.OVERFLOW)::record;
  }

  @Override
  public Sample sample(SampleMetric metric, String... labels) {
    Series series = series(SeriesName.of(metric, labels), SampleMetric.OVERFLOW);
    return nanos -> {
      series.recordNanos(nanos);
      exportValue(series.name, Math.max(nanos, 0) / Series.NANOS_PER_MILLI);
    };
  }

  @Override
  public void gauge(GaugeMetric metric, DoubleSupplier value, String... labels) {
    gauges.put(SeriesName.of(metric, labels), value);
  }

  @Override
  public <T> void gauges(Supplier<T> input, BiConsumer<T, GaugeValues> report) {
    gaugeSources.add(new GaugeSource<>(input, report));
  }

  @Override
  public MetricsDump dump() {
    return dump(readSources(), Duration.ZERO);
  }

  @Override
  public MetricsDump recentDump() {
    return dump(readSources(), PARTIAL_READING_LIFE);
  }

  private synchronized MetricsDump dump(List<GaugeReading> ofSources, Duration partialLife) {
    if (last != null) {
      return last.dump(names, ofSources);
    }
    if (partial == null || clock.nanos() - partialNanos >= partialLife.toNanos()) {
      partialNanos = clock.nanos();
      partial = read(false);
    }
    return partial.dump(names, ofSources);
  }

  @Override
  public Optional<String> prometheus() {
    return names.config().prometheusRetention().isPositive()
        ? Optional.of(prometheusText(readSources()))
        : Optional.empty();
  }

  private synchronized String prometheusText(List<GaugeReading> ofSources) {
    PrometheusText text = new PrometheusText();
    for (var gauge : shownGauges(ofSources)) {
      text.gauge(namesOf(gauge.getKey()).prometheus(), gauge.getKey(), gauge.getValue());
    }
    List<Series> active = activeSeries();
    active.forEach(series -> text.counterOrSummary(namesOf(series.name).prometheus(), series));
    active.forEach(series -> text.histogram(namesOf(series.name).prometheus(), series));
    return text.toString();
  }

  @Override
  public synchronized MetricsHistory history() {
    return history == null ? MetricsHistory.EMPTY : history.history();
  }

  /// Applies a new configuration.
  public void reload(TelemetryConfig newer) {
    names = new MetricNames(newer, hostname);
  }

  @Override
  public synchronized void close() {
    closed = true;
    tick.close();
    export.close();
    exportCounters();
    for (Exporter exporter : exporters) {
      exporter.close();
    }
    exporters = new Exporter[0];
  }

  /// Runs a task after a delay, unless the metrics are closed by then.
  void after(Duration delay, Runnable task) {
    if (!closed) {
      timers.after(
          delay,
          () -> {
            if (!closed) {
              task.run();
            }
          });
    }
  }

  /// A round that was waiting for the lock during [#close] finds no exporters.
  private synchronized void export() {
    exportCounters();
    if (exports++ % (INTERVAL.toNanos() / EXPORT_INTERVAL.toNanos()) == 0) {
      Set<SeriesName> shown = new HashSet<>();
      for (var gauge : shownGauges(readSources())) {
        shown.add(gauge.getKey());
        exportValue(gauge.getKey(), gauge.getValue());
      }
      for (Exporter exporter : exporters) {
        exporter.retain(name -> shown.contains(name) || isExported(name));
      }
    }
  }

  /// Also takes the increases that the filters omit, so that they do not appear after a reload.
  private void exportCounters() {
    for (Series series : recorded.values()) {
      double added = series.isCounter() ? series.takeUnexportedSum() : 0;
      if (added != 0) {
        exportValue(series.name, added);
      }
    }
  }

  private void exportValue(SeriesName name, double value) {
    for (Exporter exporter : exporters) {
      exporter.record(name, value);
    }
  }

  private boolean isExported(SeriesName name) {
    Series series = recorded.get(name);
    return series != null
        && namesOf(name).passes()
        && series.isActive(clock.nanos(), EXPORT_RETENTION);
  }

  private Series series(SeriesName key, Metric overflow) {
    Series known = recorded.get(key);
    if (known != null) {
      return known;
    }
    return recorded.computeIfAbsent(
        seriesCount.get() < MAX_METERS ? key : SeriesName.of(overflow),
        name -> {
          seriesCount.incrementAndGet();
          return new Series(name, names.config().prometheusRetention().isPositive(), clock);
        });
  }

  private synchronized void startInterval() {
    recorded.values().forEach(series -> series.startInterval(clock.nanos()));
    last = read(true);
    partial = null;
    if (history == null) {
      history = new HistoryRecorder();
    }
    history.record(clock.now(), recorded.values(), last.gauges.values);
    started = clock.now();
  }

  private IntervalReading read(boolean reset) {
    List<Map.Entry<SeriesName, Series.Interval>> intervals = new ArrayList<>();
    for (Series series : recorded.values()) {
      Series.Interval interval = series.interval(reset);
      if (interval.count() > 0) {
        intervals.add(Map.entry(series.name, interval));
      }
    }
    return new IntervalReading(started, readGauges(), intervals);
  }

  /// Keeps their order.
  private GaugeReading readGauges() {
    Map<SeriesName, Double> values = new LinkedHashMap<>();
    gauges.forEach((name, gauge) -> values.put(name, gauge.getAsDouble()));
    return new GaugeReading(values);
  }

  /// Needs no lock, so that a slow source does not keep the timer's thread waiting for a reader.
  private List<GaugeReading> readSources() {
    List<GaugeReading> readings = new ArrayList<>();
    for (GaugeSource<?> source : gaugeSources) {
      readings.add(source.read());
    }
    return readings;
  }

  private List<Map.Entry<SeriesName, Double>> shownGauges(List<GaugeReading> ofSources) {
    List<GaugeReading> all = new ArrayList<>(ofSources);
    all.addFirst(readGauges());
    return GaugeReading.shown(all, names);
  }

  /// The counters and then the samples that pass the filters and are active, each sorted.
  private List<Series> activeSeries() {
    long nowNanos = clock.nanos();
    Duration retention = names.config().prometheusRetention();
    List<Series> all = new ArrayList<>(recorded.values());
    all.removeIf(series -> !series.isActive(nowNanos, retention) || !namesOf(series.name).passes());
    all.sort((a, b) ->
        a.isCounter() == b.isCounter() ? a.name.compareTo(b.name) : a.isCounter() ? -1 : 1);
    return all;
  }

  MetricNames.Names namesOf(SeriesName series) {
    return names.of(series);
  }
}
