package org.consulkv.client;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides which instance gets a call.
///
/// **Candidates** are the instances that the [OutlierDetector] has not ejected, and of those the
/// ones in the caller's zone. A condition that would leave none is skipped.
///
/// **Selection** is smooth weighted round robin. For each call, every candidate earns its share as
/// credit, and the richest one pays for the call. Credits start at random, so that processes do not
/// all call the same instance first.
///
/// **Slow start** withholds a shrinking part of the weight of an instance that was not in the first
/// list. In a rolling restart most instances are new, and the oldest would get nearly all calls. So
/// the withheld weight is limited to that of one instance, whose absence the others must bear
/// anyway, or to a third of all weight if that is more.
///
/// Threading: guarded by the lock of its [LoadBalancer].
final class InstanceSelector {
  private static final double FIRST_SHARE = 0.1;

  private final LoadBalancer.Options options;
  private final LongSupplier clockNanos;
  private final DoubleSupplier random;
  private final OutlierDetector<Id> outliers;
  private Map<Id, Backend> backends = Map.of();
  private boolean hasList;

  /// An id is unique only on one node. An instance that moves to another agent keeps its address.
  private record Id(String id, String host, int port) implements Comparable<Id> {
    static Id of(ServiceInstance instance) {
      return new Id(instance.id(), instance.host(), instance.port());
    }

    @Override
    public int compareTo(Id other) {
      return Comparator.comparing(Id::id)
          .thenComparing(Id::host)
          .thenComparingInt(Id::port)
          .compare(this, other);
    }
  }

  /// @param random returns numbers from 0 to 1
  InstanceSelector(LoadBalancer.Options options, LongSupplier clockNanos, DoubleSupplier random) {
    this.options = options;
    this.clockNanos = clockNanos;
    this.random = random;
    outliers = new OutlierDetector<>(options, clockNanos);
  }

  void update(List<ServiceInstance> instances) {
    Map<Id, Backend> updated = new LinkedHashMap<>();
    for (ServiceInstance instance : instances) {
      Backend known = backends.get(Id.of(instance));
      Backend backend = known == null ? new Backend(instance) : known;
      backend.instance = instance;
      updated.put(Id.of(instance), backend);
    }
    backends = updated;
    outliers.update(updated.keySet());
    hasList = true;
  }

  Optional<ServiceInstance> next(List<ServiceInstance> excluded) {
    long now = clockNanos.getAsLong();
    List<Id> skipped = excluded.stream().map(Id::of).toList();
    List<Backend> candidates =
        backends.entrySet().stream()
            .filter(entry -> !skipped.contains(entry.getKey()))
            .map(Map.Entry::getValue)
            .toList();
    Set<Id> ejected = outliers.updateEjections();
    candidates = prefer(candidates, backend -> !ejected.contains(Id.of(backend.instance)));
    if (!options.zone().isEmpty()) {
      candidates = prefer(candidates, backend -> backend.zone().equals(options.zone()));
    }
    double total = 0;
    double withheld = 0;
    double heaviestNew = 0;
    for (Backend backend : candidates) {
      total += backend.instance.weight();
      withheld += backend.withheld(now);
      heaviestNew =
          Math.max(heaviestNew, backend.withheld(now) > 0 ? backend.instance.weight() : 0);
    }
    double scale = withheld == 0 ? 0 : Math.min(1, Math.max(heaviestNew, total / 3) / withheld);
    @Nullable Backend richest = null;
    for (Backend backend : candidates) {
      backend.credit +=
          (backend.instance.weight() - scale * backend.withheld(now)) / (total - scale * withheld);
      richest = richest == null || backend.credit > richest.credit ? backend : richest;
    }
    if (richest == null) {
      return Optional.empty();
    }
    richest.credit--;
    return Optional.of(richest.instance);
  }

  void started(ServiceInstance instance) {
    outliers.started(Id.of(instance));
  }

  void record(ServiceInstance instance, boolean succeeded) {
    if (succeeded) {
      outliers.succeeded(Id.of(instance));
    } else {
      outliers.failed(Id.of(instance));
    }
  }

  private static List<Backend> prefer(List<Backend> backends, Predicate<Backend> condition) {
    List<Backend> preferred = backends.stream().filter(condition).toList();
    return preferred.isEmpty() ? backends : preferred;
  }

  private final class Backend {
    private final long addedNanos = clockNanos.getAsLong();
    private final long slowStartNanos =
        hasList ? TimeUnit.NANOSECONDS.convert(options.slowStart()) : 0;
    private ServiceInstance instance;
    private double credit = random.getAsDouble();

    Backend(ServiceInstance instance) {
      this.instance = instance;
    }

    String zone() {
      return instance.zone().isEmpty() ? instance.meta().getOrDefault("zone", "") : instance.zone();
    }

    double withheld(long now) {
      long remaining = slowStartNanos - (now - addedNanos);
      return remaining <= 0
          ? 0
          : instance.weight() * (1 - FIRST_SHARE) * remaining / slowStartNanos;
    }
  }
}
