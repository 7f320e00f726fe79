package org.consulkv.telemetry.metrics;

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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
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
/// Threading: thread-safe. Recording only changes striped counters. The timer's thread starts a new
/// interval under this object's lock, which reads hold, too.
public final class AgentMetrics implements Metrics, AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /// The maximum number of counters and samples. Further ones are combined as `overflow`, so that a
  /// bug cannot exhaust the memory.
  static final int MAX_METERS = 20_000;

  private static final DateTimeFormatter TIMESTAMP =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss '+0000 UTC'", Locale.ROOT);

  private volatile TelemetryConfig config;
  private final String hostname;
  private final Clock clock;
  private final Timers timers;
  private final ConcurrentMap<SeriesName, Series> counters = new ConcurrentHashMap<>();
  private final ConcurrentMap<SeriesName, Series> samples = new ConcurrentHashMap<>();
  private final AtomicInteger meterCount = new AtomicInteger();
  private final ConcurrentMap<SeriesName, DoubleSupplier> gauges = new ConcurrentHashMap<>();
  private final ConcurrentMap<GaugeMetric, Supplier<Map<String, Double>>> gaugeFamilies =
      new ConcurrentHashMap<>();
  private Instant started;
  private @Nullable MetricsDump last;

  /// Created at the end of the first interval, so that it does not delay the start.
  private @Nullable HistoryRecorder history;

  private final PeriodicTask tick;
  private final @Nullable StatsdExporter exporter;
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
    this.exporter =
        config.collectors().isEnabled() ? new StatsdExporter(config.collectors()) : null;
    if (exporter != null) {
      exportLater(exporter, 0);
    }
  }

  @Override
  public Counter counter(CounterMetric metric, String... labels) {
    Series meter = meter(counters, SeriesName.of(metric, labels), CounterMetric.OVERFLOW);
    return meter::record;
  }

  @Override
  public Sample sample(SampleMetric metric, String... labels) {
    Series meter = meter(samples, SeriesName.of(metric, labels), SampleMetric.OVERFLOW);
    return meter::recordNanos;
  }

  @Override
  public void gauge(GaugeMetric metric, DoubleSupplier value, String... labels) {
    gauges.put(SeriesName.of(metric, labels), value);
  }

  @Override
  public void gauges(GaugeMetric metric, Supplier<Map<String, Double>> values) {
    gaugeFamilies.put(metric, values);
  }

  @Override
  public synchronized MetricsDump dump() {
    return last == null ? present(false) : last;
  }

  @Override
  public synchronized Optional<String> prometheus() {
    if (!config.prometheusRetention().isPositive()) {
      return Optional.empty();
    }
    PrometheusText text = new PrometheusText();
    readGauges().forEach((name, value) -> text.gauge(gaugeName(name), name, value));
    active(counters).forEach(name -> text.counter(fullName(name), name, counters.get(name)));
    active(samples).forEach(name -> text.summary(fullName(name), name, samples.get(name)));
    return Optional.of(text.toString());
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
    if (exporter != null) {
      exporter.close();
    }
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

  /// Exports what is new every second, and the gauges once in each interval.
  private void exportLater(StatsdExporter to, long second) {
    after(
        StatsdExporter.INTERVAL,
        () -> {
          exportLater(to, second + 1);
          to.send(takeMeasurements(second % INTERVAL.toSeconds() == 0));
        });
  }

  /// Also takes the values that the filters omit, so that they do not appear after a reload.
  private synchronized List<Measurement> takeMeasurements(boolean withGauges) {
    List<Measurement> all = new ArrayList<>();
    counters.forEach((series, meter) -> {
      double added = meter.takeUnexportedSum();
      if (added != 0) {
        all.add(measurement(series, added, 1));
      }
    });
    samples.forEach((series, meter) -> {
      Reservoir.Selection selection = meter.takeUnexportedValues();
      for (double value : selection.values()) {
        all.add(measurement(series, value, selection.rate()));
      }
    });
    if (withGauges) {
      readGauges().forEach((series, value) -> all.add(measurement(series, value, 1)));
    }
    all.removeIf(it -> !Double.isFinite(it.value()) || !passes(it.plainName()));
    return all;
  }

  private Measurement measurement(SeriesName series, double value, double rate) {
    String plain = fullName(series);
    String name = series.metric() instanceof GaugeMetric ? gaugeName(series) : plain;
    return new Measurement(series, name, plain, value, rate);
  }

  @SuppressWarnings("ReferenceEquality") // compares the identity of the maps
  private Series meter(ConcurrentMap<SeriesName, Series> meters, SeriesName key, Metric overflow) {
    Series known = meters.get(key);
    if (known != null) {
      return known;
    }
    boolean distributed = meters == samples && config.prometheusRetention().isPositive();
    return meters.computeIfAbsent(
        meterCount.get() < MAX_METERS ? key : SeriesName.of(overflow),
        _ -> {
          meterCount.incrementAndGet();
          return new Series(distributed, meters == samples && exporter != null, clock.nanos());
        });
  }

  private synchronized void startInterval() {
    counters.values().forEach(meter -> meter.startInterval(clock.nanos()));
    samples.values().forEach(meter -> meter.startInterval(clock.nanos()));
    last = present(true);
    if (history == null) {
      history = new HistoryRecorder();
    }
    history.record(clock.now(), INTERVAL, counters, samples, gauges);
    started = clock.now();
  }

  private MetricsDump present(boolean reset) {
    List<Gauge> allGauges = new ArrayList<>();
    String alias = config.runtimeAlias();
    readGauges()
        .forEach((name, value) -> {
          allGauges.add(new Gauge(gaugeName(name), value, name.labels()));
          if (!alias.isEmpty() && name.name().startsWith("runtime.")) {
            allGauges.add(new Gauge(prefixed(alias + "." + name.name()), value, name.labels()));
          }
        });
    return new MetricsDump(
        TIMESTAMP.format(started.atZone(ZoneOffset.UTC)),
        allGauges,
        summaries(counters, reset),
        summaries(samples, reset));
  }

  private List<Summary> summaries(ConcurrentMap<SeriesName, Series> meters, boolean reset) {
    List<Summary> all = new ArrayList<>();
    for (SeriesName name : shown(meters)) {
      Series meter = meters.get(name);
      if (meter == null) {
        continue;
      }
      Series.Interval interval = meter.interval(reset);
      if (interval.count() > 0) {
        all.add(interval.summary(fullName(name), name.labels(), INTERVAL));
      }
    }
    return all;
  }

  /// The gauges that pass the filters and have a value, sorted.
  private Map<SeriesName, Double> readGauges() {
    Map<SeriesName, Double> values = new LinkedHashMap<>();
    Map<SeriesName, DoubleSupplier> all = new HashMap<>(gauges);
    gaugeFamilies.forEach((metric, family) ->
        family.get().forEach((label, value) -> all.put(SeriesName.of(metric, label), () -> value)));
    for (SeriesName name : shown(all)) {
      double value = Objects.requireNonNull(all.get(name)).getAsDouble();
      if (!Double.isNaN(value)) {
        values.put(name, value);
      }
    }
    return values;
  }

  /// The names that pass the filters, sorted.
  private List<SeriesName> shown(Map<SeriesName, ?> meters) {
    return meters.keySet().stream()
        .filter(name -> passes(fullName(name)))
        .sorted(Comparator.comparing(name -> name.name() + "," + name.labels()))
        .toList();
  }

  /// The names for Prometheus, without metrics that were not recorded within the retention time.
  private List<SeriesName> active(ConcurrentMap<SeriesName, Series> meters) {
    return shown(meters).stream()
        .filter(name -> {
          Series meter = meters.get(name);
          return meter != null && meter.isActive(clock.nanos(), config.prometheusRetention());
        })
        .toList();
  }

  private boolean passes(String name) {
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

  private String fullName(SeriesName name) {
    return prefixed(name.name());
  }

  private String prefixed(String name) {
    return config.metricsPrefix().isEmpty() ? name : config.metricsPrefix() + "." + name;
  }

  private String gaugeName(SeriesName name) {
    return !config.namesNode() || hostname.isEmpty()
        ? fullName(name)
        : prefixed(hostname + "." + name.name());
  }
}
