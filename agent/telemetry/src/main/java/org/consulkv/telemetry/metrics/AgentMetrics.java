package org.consulkv.telemetry.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;
import org.consulkv.config.telemetry.StatsdConfig;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.telemetry.metrics.Metrics.Counter;
import org.consulkv.telemetry.metrics.Metrics.Sample;
import org.consulkv.telemetry.metrics.MetricsDump.Gauge;
import org.consulkv.telemetry.metrics.MetricsDump.Summary;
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

  private static final DateTimeFormatter TIMESTAMP =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss '+0000 UTC'", Locale.ROOT);

  private volatile TelemetryConfig config;
  private final String hostname;
  final Clock clock;
  final Timers timers;

  /// The counters and samples.
  private final ConcurrentMap<SeriesName, Series> recorded = new ConcurrentHashMap<>();

  private final AtomicInteger seriesCount = new AtomicInteger();
  private final ConcurrentMap<SeriesName, DoubleSupplier> gauges = new ConcurrentHashMap<>();
  private final List<Consumer<GaugeValues>> gaugeSources = new CopyOnWriteArrayList<>();
  private Instant started;
  private @Nullable Reading last;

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
    this.config = config;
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
  public void gauges(Consumer<GaugeValues> source) {
    gaugeSources.add(source);
  }

  @Override
  public MetricsDump dump() {
    Map<SeriesName, Double> values = readSources();
    synchronized (this) {
      Reading reading = last == null ? read(false) : last;
      values.putAll(reading.gauges());
      return format(new Reading(reading.start(), values, reading.series()));
    }
  }

  @Override
  public Optional<String> prometheus() {
    return config.prometheusRetention().isPositive()
        ? Optional.of(prometheusText(readSources()))
        : Optional.empty();
  }

  private synchronized String prometheusText(Map<SeriesName, Double> values) {
    values.putAll(readGauges());
    PrometheusText text = new PrometheusText();
    shownGauges(values).forEach((name, value) -> text.gauge(shownName(name), name, value));
    List<Series> active = shown();
    active.removeIf(series -> !series.isActive(clock.nanos(), config.prometheusRetention()));
    active.forEach(series -> text.counterOrSummary(fullName(series.name), series));
    active.forEach(series -> text.histogram(fullName(series.name), series));
    return text.toString();
  }

  @Override
  public synchronized MetricsHistory history() {
    return history == null ? MetricsHistory.EMPTY : history.history();
  }

  /// Applies a new configuration.
  public void reload(TelemetryConfig newer) {
    config = newer;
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
      Map<SeriesName, Double> all = readSources();
      all.putAll(readGauges());
      Map<SeriesName, Double> values = shownGauges(all);
      values.forEach(this::exportValue);
      for (Exporter exporter : exporters) {
        exporter.retain(name -> values.containsKey(name) || isExported(name));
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
    return series != null && passes(name) && series.isActive(clock.nanos(), EXPORT_RETENTION);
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
          return new Series(name, config.prometheusRetention().isPositive(), clock);
        });
  }

  private synchronized void startInterval() {
    recorded.values().forEach(series -> series.startInterval(clock.nanos()));
    last = read(true);
    if (history == null) {
      history = new HistoryRecorder();
    }
    history.record(clock.now(), recorded.values(), last.gauges());
    started = clock.now();
  }

  /// The values of one interval. They are filtered, sorted and named only if somebody asks for
  /// them.
  private record Reading(
      Instant start, Map<SeriesName, Double> gauges, Map<SeriesName, Series.Interval> series) {}

  private Reading read(boolean reset) {
    Map<SeriesName, Series.Interval> intervals = new HashMap<>();
    recorded.forEach((name, series) -> intervals.put(name, series.interval(reset)));
    return new Reading(started, readGauges(), intervals);
  }

  private MetricsDump format(Reading reading) {
    List<Gauge> allGauges = new ArrayList<>();
    String alias = config.runtimeAlias();
    shownGauges(reading.gauges())
        .forEach((name, value) -> {
          allGauges.add(new Gauge(shownName(name), value, name.labels()));
          if (!alias.isEmpty() && name.name().startsWith("runtime.")) {
            allGauges.add(new Gauge(prefixed(alias + "." + name.name()), value, name.labels()));
          }
        });
    List<Summary> counters = new ArrayList<>();
    List<Summary> samples = new ArrayList<>();
    for (SeriesName name : shown(reading.series())) {
      Summary summary =
          Objects.requireNonNull(reading.series().get(name)).summary(fullName(name), name.labels());
      if (summary.count() > 0) {
        (name.metric() instanceof CounterMetric ? counters : samples).add(summary);
      }
    }
    String timestamp = TIMESTAMP.format(reading.start().atZone(ZoneOffset.UTC));
    return new MetricsDump(timestamp, allGauges, counters, samples);
  }

  private Map<SeriesName, Double> readGauges() {
    Map<SeriesName, Double> values = new HashMap<>();
    gauges.forEach((name, gauge) -> values.put(name, gauge.getAsDouble()));
    return values;
  }

  /// Needs no lock, so that a slow source does not keep the timer's thread waiting for a reader.
  private Map<SeriesName, Double> readSources() {
    Map<SeriesName, Double> values = new HashMap<>();
    for (Consumer<GaugeValues> source : gaugeSources) {
      source.accept((metric, value, labels) ->
          values.merge(SeriesName.of(metric, labels), value, Double::sum));
    }
    return values;
  }

  /// The gauges that pass the filters and have a value, sorted.
  private Map<SeriesName, Double> shownGauges(Map<SeriesName, Double> all) {
    Map<SeriesName, Double> values = new LinkedHashMap<>();
    shown(all).forEach(name -> values.put(name, all.get(name)));
    values.values().removeIf(value -> value.isNaN());
    return values;
  }

  /// The names that pass the filters, sorted.
  private List<SeriesName> shown(Map<SeriesName, ?> meters) {
    return meters.keySet().stream()
        .filter(this::passes)
        .map(name -> Map.entry(name.name() + "," + name.labels(), name))
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  /// The counters and then the samples that pass the filters, each sorted.
  private List<Series> shown() {
    List<Series> all = new ArrayList<>();
    shown(recorded).forEach(name -> all.add(Objects.requireNonNull(recorded.get(name))));
    all.sort(Comparator.comparing(series -> !series.isCounter()));
    return all;
  }

  /// Whether the filters of the configuration permit this series.
  boolean passes(SeriesName series) {
    String name = fullName(series);
    boolean pass = config.filterDefault();
    int longest = -1;
    for (String filter : config.prefixFilter()) {
      String prefix = filter.substring(Math.min(1, filter.length()));
      if (name.startsWith(prefix) && prefix.length() > longest) {
        longest = prefix.length();
        pass = filter.startsWith("+");
      }
    }
    return pass;
  }

  String fullName(SeriesName name) {
    return prefixed(name.name());
  }

  private String prefixed(String name) {
    return config.metricsPrefix().isEmpty() ? name : config.metricsPrefix() + "." + name;
  }

  /// The full name, which for a gauge can also contain the node's name.
  String shownName(SeriesName name) {
    return !(name.metric() instanceof GaugeMetric) || !config.namesNode() || hostname.isEmpty()
        ? fullName(name)
        : prefixed(hostname + "." + name.name());
  }
}
