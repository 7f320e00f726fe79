package org.consulkv.runtime.diagnostics;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.consulkv.base.text.GoDuration;
import org.consulkv.limits.overload.AdmissionQueue;
import org.consulkv.limits.overload.AdmissionQueues;
import org.consulkv.ports.Clock;
import org.consulkv.server.engine.load.CallerRates;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.GaugeMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports the overloads of an agent to its operator: as metrics, in its log, and to the doctor.
///
/// An _episode_ begins when a queue is overloaded, and ends when none has been for [#QUIET]. So an
/// overload that comes and goes is one episode, and at most one ends in that time.
///
/// Threading: [#sample] is confined to the rounds of one task; [#latest] is thread-safe.
public final class OverloadMonitor {
  /// Shorter than any overload, which lasts for two seconds after its last refusal.
  public static final Duration INTERVAL = Duration.ofSeconds(1);

  static final Duration QUIET = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger("agent");

  /// More accessors do not fit into a row of the activity log.
  private static final int NAMED_CALLERS = 3;

  /// Fair queuing refuses the heaviest callers most, and a refused request is hardly busy.
  private static final Comparator<CallerRates> HEAVIEST_FIRST =
      Comparator.comparingDouble(CallerRates::refused)
          .thenComparingDouble(CallerRates::requests)
          .reversed();

  private final List<MeteredQueue> queues = new ArrayList<>();
  private final Supplier<List<CallerRates>> callers;
  private final Consumer<Episode> listener;
  private final Clock clock;
  private volatile @Nullable Episode latest;

  /// Null between episodes.
  private @Nullable Tally open;

  /// An episode, or its part up to now.
  ///
  /// @param end the last time at which a queue was overloaded
  /// @param isOverloaded whether one still is
  /// @param refused by the name of the queue; without zeros
  /// @param dropped the requests whose callers had gone before their turn
  /// @param callers the heaviest at the peak of the refusals; empty on a client agent
  public record Episode(
      Instant start,
      Instant end,
      boolean isOverloaded,
      SortedMap<String, Long> refused,
      long dropped,
      List<CallerRates> callers) {
    public Episode {
      refused = Collections.unmodifiableSortedMap(new TreeMap<>(refused));
      callers = List.copyOf(callers);
    }

    long totalRefused() {
      return refused.values().stream().mapToLong(Long::longValue).sum();
    }

    /// Names callers, so only those with `operator:read` may see it.
    String summary() {
      String requests =
          refused.entrySet().stream()
              .map(it -> it.getValue() + " " + it.getKey().replace('-', ' '))
              .collect(Collectors.joining(", "));
      String heaviest =
          callers.stream()
              .map(it -> it.name() + " (" + Math.round(it.requests()) + "/s)")
              .collect(Collectors.joining(", "));
      return "refused "
          + (requests.isEmpty() ? "nothing" : requests)
          + (dropped == 0 ? "" : "; dropped " + dropped + " abandoned")
          + (heaviest.isEmpty() ? "" : "; heaviest callers: " + heaviest);
    }
  }

  /// Registers the gauges of the queues.
  ///
  /// @param callers as `CallerLoad.rates`
  /// @param listener gets each episode after its end, and must not block
  public OverloadMonitor(
      AdmissionQueues admission,
      Supplier<List<CallerRates>> callers,
      Consumer<Episode> listener,
      Metrics metrics,
      Clock clock) {
    this.callers = callers;
    this.listener = listener;
    this.clock = clock;
    admission
        .byName()
        .forEach((name, queue) -> {
          queues.add(new MeteredQueue(name, queue, metrics));
          metrics.gauge(GaugeMetric.ADMISSION_OVERLOADED, () -> queue.isOverloaded() ? 1 : 0, name);
          metrics.gauge(GaugeMetric.ADMISSION_LIMIT, () -> queue.status().limit(), name);
          metrics.gauge(GaugeMetric.ADMISSION_WAITING, () -> queue.status().waiting(), name);
        });
  }

  /// The present episode, or else the last one.
  Optional<Episode> latest() {
    return Optional.ofNullable(latest);
  }

  /// Call it every [#INTERVAL], on a thread that may write to the log.
  public void sample() {
    List<Change> changes = queues.stream().map(MeteredQueue::takeChange).toList();
    List<String> overloaded =
        changes.stream().filter(Change::isOverloaded).map(Change::queue).toList();
    Tally tally = open;
    if (tally == null) {
      if (overloaded.isEmpty()) {
        return;
      }
      tally = new Tally();
      open = tally;
      LOG.atWarn()
          .addKeyValue("queues", String.join(",", overloaded))
          .addKeyValue("advice", "run \"consul operator top\" to find the heaviest callers")
          .log("this agent is overloaded and refuses requests");
    }
    Episode episode = tally.add(changes, !overloaded.isEmpty());
    latest = episode;
    if (clock.nanos() - tally.endNanos >= QUIET.toNanos()) {
      open = null;
      Duration length = Duration.ofNanos(tally.endNanos - tally.startNanos);
      LOG.atInfo()
          .addKeyValue("duration", GoDuration.format(length.truncatedTo(ChronoUnit.SECONDS)))
          .addKeyValue("refused", episode.totalRefused())
          .addKeyValue("dropped", episode.dropped())
          .log("this agent is no longer overloaded");
      listener.accept(episode);
    }
  }

  /// The state of a queue, and its counts since the previous sample.
  private record Change(String queue, boolean isOverloaded, long refused, long dropped) {}

  /// Threading: as [#sample].
  private static final class MeteredQueue {
    private final String name;
    private final AdmissionQueue queue;
    private final Metrics.Counter refusals;
    private final Metrics.Counter drops;
    private long refused;
    private long dropped;

    MeteredQueue(String name, AdmissionQueue queue, Metrics metrics) {
      this.name = name;
      this.queue = queue;
      refusals = metrics.counter(CounterMetric.ADMISSION_REFUSED, name);
      drops = metrics.counter(CounterMetric.ADMISSION_DROPPED, name);
    }

    /// Also counts zeros, because Prometheus misses the first increase of a series that is new.
    Change takeChange() {
      AdmissionQueue.Status now = queue.status();
      var change =
          new Change(name, now.isOverloaded(), now.refused() - refused, now.dropped() - dropped);
      refused = now.refused();
      dropped = now.dropped();
      refusals.add(change.refused);
      drops.add(change.dropped);
      return change;
    }
  }

  /// The sums of the open episode.
  ///
  /// Threading: as [#sample].
  private final class Tally {
    private final Instant start = clock.now();
    private final long startNanos = clock.nanos();
    private final SortedMap<String, Long> refused = new TreeMap<>();
    private long endNanos = startNanos;
    private long dropped;
    private double peakRefusals;
    private List<CallerRates> heaviest = List.of();

    Episode add(List<Change> changes, boolean isOverloaded) {
      for (Change change : changes) {
        dropped += change.dropped;
        if (change.refused > 0) {
          refused.merge(change.queue, change.refused, Long::sum);
        }
      }
      if (isOverloaded) {
        endNanos = clock.nanos();
        keepIfPeak(callers.get());
      }
      Instant end = start.plusNanos(endNanos - startNanos);
      return new Episode(start, end, isOverloaded, refused, dropped, heaviest);
    }

    private void keepIfPeak(List<CallerRates> rates) {
      double refusals = rates.stream().mapToDouble(CallerRates::refused).sum();
      if (refusals >= peakRefusals) {
        peakRefusals = refusals;
        heaviest =
            rates.stream()
                .filter(it -> !it.name().isEmpty() && it.refused() > 0 && it.requests() >= 1)
                .sorted(HEAVIEST_FIRST)
                .limit(NAMED_CALLERS)
                .toList();
      }
    }
  }
}
