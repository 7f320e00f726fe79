package org.consulkv.telemetry.metrics;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.regex.Pattern;
import org.consulkv.config.telemetry.StatsdConfig;
import org.consulkv.net.HostPort;
import org.consulkv.rpc.LineSender;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Sends metrics to StatsD, Statsite or DogStatsD, with the names and tags that Consul sends.
///
/// Threading: thread-safe.
final class StatsdExporter extends Exporter {
  /// Of a sample's further values in a second, one in a hundred is sent. Each value costs a line of
  /// text on the thread that records it.
  static final int UNSAMPLED_PER_SECOND = 256;

  private static final Logger LOG = LoggerFactory.getLogger(StatsdExporter.class);
  private static final long SECOND_NANOS = 1_000_000_000;

  // Labels can come from requests. They must not end a field or a line.
  private static final Pattern NOT_IN_NAMES = Pattern.compile("[:|@#\\s\\p{Cntrl}]");
  private static final Pattern NOT_IN_TAGS = Pattern.compile("[,|\\p{Cntrl}]");

  private final LineSender sender;
  private final @Nullable List<String> commonTags;

  private StatsdExporter(
      LineSender sender, AgentMetrics source, @Nullable List<String> commonTags) {
    super(source);
    this.sender = sender;
    this.commonTags = commonTags;
  }

  /// @param commonTags null for the format of StatsD, which has no tags
  static Exporter start(
      String address, boolean overTcp, @Nullable List<String> commonTags, AgentMetrics source) {
    var warned = new AtomicBoolean();
    Consumer<Throwable> failed =
        cause ->
            LOG.atLevel(warned.getAndSet(true) ? Level.DEBUG : Level.WARN)
                .addKeyValue("address", address)
                .addKeyValue("error", cause.getMessage())
                .log("cannot connect to a metrics collector");
    LineSender sender;
    if (address.startsWith(StatsdConfig.UNIX)) {
      sender = LineSender.unix(Path.of(address.substring(StatsdConfig.UNIX.length())), failed);
    } else {
      HostPort target = HostPort.parse(address);
      sender = overTcp ? LineSender.tcp(target, failed) : LineSender.udp(target, failed);
    }
    return new StatsdExporter(sender, source, commonTags);
  }

  @Override
  void close() {
    sender.close();
  }

  @Override
  Copy register(SeriesName series) {
    DoubleConsumer recorder =
        switch (series.metric()) {
          case CounterMetric _ -> lines(series, "|c");
          case GaugeMetric _ -> lines(series, "|g");
          case SampleMetric _ -> sampled(lines(series, "|ms"), lines(series, "|ms|@0.01"));
        };
    return new Copy(recorder, () -> {});
  }

  private DoubleConsumer lines(SeriesName series, String type) {
    String start = NOT_IN_NAMES.matcher(name(series)).replaceAll("_") + ":";
    String end = type + tags(series);
    return value -> {
      if (Double.isFinite(value)) {
        sender.send(start + PrometheusText.decimal(value) + end);
      }
    };
  }

  /// A token bucket, kept as the time at which it is empty. A race only lets a few more values
  /// pass.
  private DoubleConsumer sampled(DoubleConsumer each, DoubleConsumer hundredth) {
    var emptyNanos = new AtomicLong(source.clock.nanos() - SECOND_NANOS);
    return value -> {
      long now = source.clock.nanos();
      long credit = Math.min(now - emptyNanos.get(), SECOND_NANOS);
      if (credit > 0) {
        emptyNanos.set(now - credit + SECOND_NANOS / UNSAMPLED_PER_SECOND);
        each.accept(value);
      } else if (ThreadLocalRandom.current().nextInt(100) == 0) {
        hundredth.accept(value);
      }
    };
  }

  /// StatsD has no labels, so their values extend the name. DogStatsD adds the host by itself.
  private String name(SeriesName series) {
    if (commonTags != null) {
      return source.namesOf(series).full();
    }
    var name = new StringJoiner(".").add(source.namesOf(series).shown());
    series.metric().definition().labels().stream()
        .map(label -> series.labels().getOrDefault(label, ""))
        .filter(value -> !value.isEmpty())
        .forEach(name::add);
    return name.toString();
  }

  private String tags(SeriesName series) {
    Map<String, String> labels = series.labels();
    var tags = new StringJoiner(",", "|#", "").setEmptyValue("");
    if (commonTags != null) {
      commonTags.forEach(tag -> tags.add(tag(tag)));
      labels.forEach((label, it) -> tags.add(tag(it.isEmpty() ? label : label + ":" + it)));
    }
    return tags.toString();
  }

  private static String tag(String text) {
    return NOT_IN_TAGS.matcher(text).replaceAll("_");
  }
}
