package org.consulkv.telemetry.metrics;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.server.discovery.catalog.CatalogReads;
import org.consulkv.server.engine.gateway.Charge;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Gateway;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.telemetry.metrics.Metrics.Counter;

/// Counts catalog requests by service and tags, with the names of Consul's metrics. Above a limit,
/// new services are counted together, without labels; so are those with very long names or tags.
///
/// Threading: thread-safe.
public final class ServiceCounters {
  static final int MAX_COUNTERS = 2_000;
  private static final int MAX_LABEL_LENGTH = 256;

  private final Metrics metrics;
  private final Map<String, Counter> byService = new ConcurrentHashMap<>();
  private final Map<OrderedKey, Counter> byTags = new ConcurrentHashMap<>();
  private final Map<String, Counter> missing = new ConcurrentHashMap<>();
  private final AtomicInteger counters = new AtomicInteger();

  public ServiceCounters(Metrics metrics) {
    this.metrics = metrics;
  }

  public void count(String service, List<String> tags) {
    Counter known = byService.get(service);
    (known == null ? add(byService, service, CounterMetric.CATALOG_SERVICE_QUERY, service) : known)
        .add(1);
    if (!tags.isEmpty()) {
      withTags(service, tags).add(1);
    }
  }

  /// Counts a request that was passed to the gateway, if its service does not exist.
  public void countIfMissing(String service, Gateway gateway, Caller caller, Executor executor) {
    // The answer to the request reports a failure.
    var _ =
        gateway
            .read(
                Envelope.of(caller, executor).with(Charge.exempt().countedElsewhere()),
                new CatalogReads.Exists(service),
                QueryOptions.STALE)
            .thenAccept(exists -> {
              if (!exists.value()) {
                countNotFound(service);
              }
            });
  }

  void countNotFound(String service) {
    Counter known = missing.get(service);
    (known == null
            ? add(missing, service, CounterMetric.CATALOG_SERVICE_NOT_FOUND, service)
            : known)
        .add(1);
  }

  private Counter withTags(String service, List<String> tags) {
    CounterMetric metric =
        tags.size() == 1
            ? CounterMetric.CATALOG_SERVICE_QUERY_TAG
            : CounterMetric.CATALOG_SERVICE_QUERY_TAGS;
    String joined = String.join(",", tags);
    OrderedKey key = OrderedKey.of(service, metric.name(), joined);
    Counter known = byTags.get(key);
    return known == null ? add(byTags, key, metric, service, joined) : known;
  }

  private <K> Counter add(Map<K, Counter> known, K key, CounterMetric metric, String... labels) {
    if (counters.get() >= MAX_COUNTERS
        || Stream.of(labels).anyMatch(label -> label.length() > MAX_LABEL_LENGTH)) {
      return metrics.counter(metric);
    }
    return known.computeIfAbsent(
        key,
        _ -> {
          counters.incrementAndGet();
          return metrics.counter(metric, labels);
        });
  }
}
