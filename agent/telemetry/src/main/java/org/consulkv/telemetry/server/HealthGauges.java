package org.consulkv.telemetry.server;

import org.consulkv.base.text.Ascii;
import org.consulkv.base.text.Excerpts;
import org.consulkv.state.health.HealthCensus;
import org.consulkv.state.health.HealthCounts;
import org.consulkv.telemetry.metrics.GaugeMetric;
import org.consulkv.telemetry.metrics.Metrics.GaugeValues;

/// Reports a [HealthCensus] as gauges. Zeros are reported too, because StatsD keeps the last value
/// of a gauge that disappears.
final class HealthGauges {
  /// Each has six series.
  static final int MAX_SERVICES = 500;

  private static final int NAME_CHARS = 256;

  private HealthGauges() {}

  static void report(HealthCensus.Catalog catalog, HealthCounts keys, GaugeValues out) {
    for (HealthCounts.Status status : HealthCounts.Status.values()) {
      String label = Ascii.lower(status.name());
      out.add(GaugeMetric.HEALTH_INSTANCES, catalog.instances().of(status), label);
      out.add(GaugeMetric.HEALTH_NODES, catalog.nodes().of(status), label);
      out.add(GaugeMetric.HEALTH_KEYS, keys.of(status), label);
      for (HealthCensus.ServiceCounts service : catalog.services()) {
        int count = service.instances().of(status);
        out.add(GaugeMetric.HEALTH_SERVICE_INSTANCES, count, label(service), label);
      }
    }
    out.add(GaugeMetric.HEALTH_FLAPPING, catalog.instances().flapping(), "instance");
    out.add(GaugeMetric.HEALTH_FLAPPING, catalog.nodes().flapping(), "node");
    out.add(GaugeMetric.HEALTH_FLAPPING, keys.flapping(), "key");
    for (HealthCensus.ServiceCounts service : catalog.services()) {
      out.add(GaugeMetric.HEALTH_SERVICE_FLAPPING, service.instances().flapping(), label(service));
    }
    catalog
        .omitted()
        .forEach((state, count) ->
            out.add(GaugeMetric.HEALTH_OMITTED_SERVICES, count, Ascii.lower(state.name())));
  }

  private static String label(HealthCensus.ServiceCounts service) {
    return Excerpts.ends(service.name(), NAME_CHARS);
  }
}
