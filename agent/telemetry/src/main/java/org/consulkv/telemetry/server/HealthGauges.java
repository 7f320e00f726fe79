package org.consulkv.telemetry.server;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.consulkv.base.text.Excerpts;
import org.consulkv.net.Ascii;
import org.consulkv.state.health.HealthCensus;
import org.consulkv.state.health.HealthCounts;
import org.consulkv.state.outage.FairSelection;
import org.consulkv.state.outage.Outage;
import org.consulkv.telemetry.metrics.GaugeMetric;
import org.consulkv.telemetry.metrics.Metrics.GaugeValues;

/// Reports a [HealthCensus] as gauges. Zeros are reported too, because StatsD keeps the last value
/// of a gauge that disappears.
final class HealthGauges {
  /// Each has six series.
  static final int MAX_SERVICES = 500;

  private static final int NAME_CHARS = 256;

  /// The input of the gauges.
  record Counts(HealthCensus.Catalog catalog, HealthCounts keys, List<Outage> outages) {}

  private HealthGauges() {}

  static void report(Counts counts, GaugeValues out) {
    HealthCensus.Catalog catalog = counts.catalog();
    HealthCounts keys = counts.keys();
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
    Map<HealthCensus.ServiceState, Integer> omitted = new EnumMap<>(catalog.omitted());
    omitted.merge(
        HealthCensus.ServiceState.DOWN, reportOutages(counts.outages(), out), Integer::sum);
    omitted.forEach((state, count) ->
        out.add(GaugeMetric.HEALTH_OMITTED_SERVICES, count, Ascii.lower(state.name())));
  }

  /// Outages have a limit of their own, so that they displace no registered service.
  ///
  /// @return the number of services that got no series
  private static int reportOutages(List<Outage> outages, GaugeValues out) {
    List<Outage> ofServices = outages.stream().filter(outage -> !outage.isOfKey()).toList();
    out.add(GaugeMetric.HEALTH_OUTAGES, ofServices.size(), "service");
    out.add(GaugeMetric.HEALTH_OUTAGES, outages.size() - ofServices.size(), "key");
    List<Outage> listed = FairSelection.of(ofServices, MAX_SERVICES);
    listed.stream()
        .map(outage -> Excerpts.ends(outage.subject().service(), NAME_CHARS))
        .distinct()
        .forEach(label -> out.add(GaugeMetric.HEALTH_SERVICE_OUTAGE, 1, label));
    return ofServices.size() - listed.size();
  }

  private static String label(HealthCensus.ServiceCounts service) {
    return Excerpts.ends(service.name(), NAME_CHARS);
  }
}
