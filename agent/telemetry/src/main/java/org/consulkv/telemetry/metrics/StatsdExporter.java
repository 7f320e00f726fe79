package org.consulkv.telemetry.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Statistic;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.statsd.StatsdLineBuilder;
import io.micrometer.statsd.StatsdMeterRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.consulkv.base.text.HostPort;
import org.consulkv.config.telemetry.StatsdConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends metrics to StatsD, Statsite or DogStatsD. Micrometer packs the lines, connects and
/// reconnects, and drops packets while the collector is slow. The text of the lines is ours,
/// because Micrometer's formats add a tag `statistic` and the names of labels, which Consul's lack.
///
/// Threading: thread-safe.
final class StatsdExporter extends Exporter {
  /// Micrometer's size of packets, which fits into one Ethernet frame.
  static final int PACKET_BYTES = 1400;

  /// Of a sample's further values in a second, one in a hundred is sent. Each value costs a line of
  /// text on the thread that records it.
  static final int UNSAMPLED_PER_SECOND = 256;

  private static final Logger LOG = LoggerFactory.getLogger(StatsdExporter.class);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final long SECOND_NANOS = 1_000_000_000;

  /// The tag that holds the text after the value.
  private static final String SUFFIX = "suffix";

  // Labels can come from requests. They must not end a field or a line.
  private static final Pattern NOT_IN_NAMES = Pattern.compile("[:|@#\\s\\p{Cntrl}]");
  private static final Pattern NOT_IN_TAGS = Pattern.compile("[,|\\p{Cntrl}]");

  private final @Nullable List<String> commonTags;

  private StatsdExporter(
      MeterRegistry registry, AgentMetrics source, @Nullable List<String> commonTags) {
    super(registry, source);
    this.commonTags = commonTags;
  }

  /// @param protocol `udp` or `tcp`
  /// @param commonTags null for the format of StatsD, which has no tags
  static Exporter start(
      String address, String protocol, @Nullable List<String> commonTags, AgentMetrics source) {
    var settings =
        new HashMap<>(Map.of("statsd.protocol", protocol, "statsd.pollingFrequency", "1s"));
    if (address.startsWith(StatsdConfig.UNIX)) {
      settings.put("statsd.protocol", "uds_datagram");
      settings.put("statsd.host", address.substring(StatsdConfig.UNIX.length()));
    } else {
      HostPort target = HostPort.parse(address);
      settings.put("statsd.host", target.host());
      settings.put("statsd.port", Integer.toString(target.port()));
    }
    MeterRegistry registry =
        StatsdMeterRegistry.builder(settings::get).lineBuilder((id, _) -> new Line(id)).build();
    // A line that does not fit into a packet would fail the connection.
    registry.config().meterFilter(MeterFilter.deny(id -> new Line(id).isTooLong()));
    // Micrometer retries a connection without a word, and polls gauges only once it has one.
    var polls = new AtomicLong();
    registry.gauge("connected", polls, it -> it.incrementAndGet() * Double.NaN);
    source.timers.after(
        CONNECT_TIMEOUT,
        () -> {
          if (polls.get() == 0 && !registry.isClosed()) {
            LOG.atWarn()
                .addKeyValue("address", address)
                .log("cannot connect to a metrics collector");
          }
        });
    return new StatsdExporter(registry, source, commonTags);
  }

  @Override
  void close() {
    registry.close();
  }

  @Override
  Copy register(SeriesName series) {
    String name = NOT_IN_NAMES.matcher(name(series)).replaceAll("_");
    return switch (series.metric()) {
      case CounterMetric _ -> counter(name, tags(series, "|c"));
      // Micrometer polls every second and skips NaN, so each measurement is sent once.
      case GaugeMetric _ -> gauge(name, tags(series, "|g"), it -> it.getAndSet(Double.NaN));
      case SampleMetric _ ->
          sampled(
              registry.summary(name, tags(series, "|ms")),
              registry.summary(name, tags(series, "|ms|@0.01")));
    };
  }

  /// A token bucket, kept as the time at which it is empty. A race only lets a few more values
  /// pass.
  private Copy sampled(DistributionSummary each, DistributionSummary hundredth) {
    var emptyNanos = new AtomicLong(source.clock.nanos() - SECOND_NANOS);
    return new Copy(
        value -> {
          long now = source.clock.nanos();
          long credit = Math.min(now - emptyNanos.get(), SECOND_NANOS);
          if (credit > 0) {
            emptyNanos.set(now - credit + SECOND_NANOS / UNSAMPLED_PER_SECOND);
            each.record(value);
          } else if (ThreadLocalRandom.current().nextInt(100) == 0) {
            hundredth.record(value);
          }
        },
        List.of(each, hundredth));
  }

  /// StatsD has no labels, so their values extend the name. DogStatsD adds the host by itself.
  private String name(SeriesName series) {
    if (commonTags != null) {
      return source.fullName(series);
    }
    var name = new StringJoiner(".").add(source.shownName(series));
    series.metric().definition().labels().stream()
        .map(label -> series.labels().getOrDefault(label, ""))
        .filter(value -> !value.isEmpty())
        .forEach(name::add);
    return name.toString();
  }

  /// The tag `labels` is not sent. It keeps series apart that have the same line.
  private Tags tags(SeriesName series, String type) {
    Map<String, String> labels = series.labels();
    var tags = new StringJoiner(",", "|#", "").setEmptyValue("");
    if (commonTags != null) {
      commonTags.forEach(tag -> tags.add(tag(tag)));
      labels.forEach((label, it) -> tags.add(tag(it.isEmpty() ? label : label + ":" + it)));
    }
    return Tags.of(SUFFIX, type + tags, "labels", labels.toString());
  }

  private static String tag(String text) {
    return NOT_IN_TAGS.matcher(text).replaceAll("_");
  }

  /// Formats the values of one meter. The suffix has the type, so all kinds are formatted alike.
  private record Line(Meter.Id id) implements StatsdLineBuilder {
    boolean isTooLong() {
      return timing(-1e19).getBytes(UTF_8).length >= PACKET_BYTES;
    }

    @Override
    public String count(long amount, Statistic statistic) {
      return timing((double) amount);
    }

    @Override
    public String gauge(double amount, Statistic statistic) {
      return timing(amount);
    }

    @Override
    public String histogram(double amount) {
      return timing(amount);
    }

    @Override
    public String timing(double amount) {
      return id.getName() + ":" + PrometheusText.decimal(amount) + id.getTag(SUFFIX);
    }
  }
}
