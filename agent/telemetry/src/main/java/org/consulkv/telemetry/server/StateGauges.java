package org.consulkv.telemetry.server;

import java.util.List;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.consulkv.ports.Clock;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.overview.Usage;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Table;
import org.consulkv.state.catalog.CatalogDigests;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.health.HealthCensus;
import org.consulkv.state.outage.OutageCache;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.telemetry.metrics.GaugeMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.jspecify.annotations.Nullable;

/// The numbers of keys, nodes, services and configuration entries, under Consul's names, and the
/// [HealthGauges]. They are only counted after a change.
///
/// Threading: for one reader of the metrics at a time.
public final class StateGauges {
  private static final String NATIVE = "connect-native";
  private static final List<String> MESH_KINDS =
      List.of(
          NATIVE,
          Service.PROXY,
          Service.INGRESS_GATEWAY,
          Service.TERMINATING_GATEWAY,
          Service.MESH_GATEWAY);
  private static final List<String> ENTRY_KINDS =
      List.of(
          ConfigEntry.SERVICE_DEFAULTS,
          ConfigEntry.PROXY_DEFAULTS,
          ConfigEntry.SERVICE_ROUTER,
          ConfigEntry.SERVICE_SPLITTER,
          ConfigEntry.SERVICE_RESOLVER,
          ConfigEntry.INGRESS_GATEWAY,
          ConfigEntry.TERMINATING_GATEWAY,
          "mesh",
          "service-intentions");

  private final Metrics metrics;
  private final ReplicaStatus replica;

  private StateGauges(Metrics metrics, ReplicaStatus replica) {
    this.metrics = metrics;
    this.replica = replica;
  }

  /// A server without a valid state omits the gauge, because a zero would look like lost data.
  private void add(GaugeMetric metric, DoubleSupplier value, String... labels) {
    metrics.gauge(metric, () -> replica.hasValidState() ? value.getAsDouble() : Double.NaN, labels);
  }

  public static void register(Metrics metrics, Server server, String datacenter, Clock clock) {
    Supplier<Snapshot> state = server.reads()::uncheckedSnapshot;
    CatalogDigests digests = server.store().digests();
    var gauges = new StateGauges(metrics, server.replica());
    Supplier<Usage> usage = () -> Usage.of(state.get(), digests);
    gauges.add(GaugeMetric.STATE_NODES, () -> usage.get().machines(), datacenter);
    gauges.add(GaugeMetric.STATE_SERVICES, () -> usage.get().services(), datacenter);
    gauges.add(
        GaugeMetric.STATE_SERVICE_INSTANCES, () -> usage.get().serviceInstances(), datacenter);
    gauges.add(
        GaugeMetric.STATE_BILLABLE_SERVICE_INSTANCES,
        () -> usage.get().billableServiceInstances(),
        datacenter);
    gauges.add(GaugeMetric.STATE_KV_ENTRIES, () -> server.store().keys(), datacenter);
    var census = new HealthCensus(digests, HealthGauges.MAX_SERVICES);
    var outages = new OutageCache();
    metrics.gauges(
        () ->
            gauges.replica.hasValidState()
                ? Optional.of(countHealth(census, outages, state.get(), clock.now().toEpochMilli()))
                : Optional.<HealthGauges.Counts>empty(),
        (counts, out) -> counts.ifPresent(it -> HealthGauges.report(it, out)));
    for (String kind : MESH_KINDS) {
      gauges.add(
          GaugeMetric.STATE_CONNECT_INSTANCES,
          () -> meshInstances(digests.totals(state.get()), kind),
          datacenter,
          kind);
    }
    for (String kind : ENTRY_KINDS) {
      gauges.add(
          GaugeMetric.STATE_CONFIG_ENTRIES,
          counted(
              state,
              ConfigTable.TABLE,
              now -> ConfigQueries.list(now, WatchSet.NONE, kind).value().size()),
          datacenter,
          kind);
    }
  }

  private static int meshInstances(CatalogDigests.Totals totals, String kind) {
    return totals.instances(it -> kind.equals(it.connectNative() ? NATIVE : it.name()));
  }

  private static DoubleSupplier counted(
      Supplier<Snapshot> state, Table<?> table, ToIntFunction<Snapshot> count) {
    return new DoubleSupplier() {
      private @Nullable Object version;
      private int last;

      @Override
      @SuppressWarnings("ReferenceEquality") // versions are compared by identity
      public double getAsDouble() {
        Snapshot now = state.get();
        if (now.version(table) != version) {
          version = now.version(table);
          last = count.applyAsInt(now);
        }
        return last;
      }
    };
  }

  private static HealthGauges.Counts countHealth(
      HealthCensus census, OutageCache outages, Snapshot state, long nowMillis) {
    return new HealthGauges.Counts(
        census.catalog(state, nowMillis),
        census.keys(state, nowMillis),
        outages.present(state, nowMillis));
  }
}
