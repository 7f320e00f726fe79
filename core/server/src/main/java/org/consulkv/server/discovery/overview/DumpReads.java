package org.consulkv.server.discovery.overview;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.discovery.catalog.CatalogPermissions;
import org.consulkv.server.discovery.catalog.CatalogRead;
import org.consulkv.server.discovery.catalog.GatewayJson;
import org.consulkv.server.discovery.catalog.InstanceJson;
import org.consulkv.server.discovery.catalog.ReadableResults;
import org.consulkv.server.engine.operation.ConfigRead;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogQueries.Instance;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.configentry.GatewayQueries;
import org.consulkv.state.configentry.GatewayService;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The operations that list instances across services. Consul's client agents make summaries of
/// them, and configure gateways and transparent proxies.

public final class DumpReads {
  private DumpReads() {}

  /// Instances, and the services behind all gateways.
  public record Dump(List<Health> instances, List<GatewayService> links) {
    public static final JsonMapping<Dump> JSON =
        JsonMapping.of(Dump.class)
            .field("Nodes", "instances", InstanceJson.HEALTH.list())
            .field("Gateways", "links", GatewayJson.LINK.list());
  }

  /// The instances of all services.
  ///
  /// @param kind only those of this kind; the empty text selects ordinary services
  public record Services(Optional<String> kind, Filter<Health> selection)
      implements CatalogRead<Dump> {
    @Override
    public Indexed<Dump> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      Authorizer caller = context.authorizer();
      Set<String> names = new TreeSet<>(FoldedName.ORDER);
      instances(state).filter(this::hasKind).forEach(service -> names.add(service.name()));
      List<Health> instances =
          names.stream()
              .flatMap(name -> ServiceSummary.instancesOf(state, name).stream())
              .filter(it -> hasKind(it.service()) && CatalogPermissions.mayRead(caller, it))
              .toList();
      List<GatewayService> links =
          Stream.of(ConfigEntry.INGRESS_GATEWAY, ConfigEntry.TERMINATING_GATEWAY)
              .flatMap(of -> ConfigQueries.list(state, context.watches(), of).value().stream())
              .filter(gateway -> mayRead(caller, gateway.name()))
              .flatMap(gateway -> links(context, gateway.name()))
              .toList();
      return new Indexed<>(index(context), new Dump(selection.of(instances), links));
    }

    private boolean hasKind(Service service) {
      return kind.map(service.kind()::equals).orElse(true);
    }

    @Override
    public ResultFilter<Dump> filter() {
      return ReadableResults.whileReading();
    }
  }

  /// The instances that have this address as their own, for reverse lookups in DNS.
  public record AtAddress(String address) implements CatalogRead<List<Instance>> {
    @Override
    public Indexed<List<Instance>> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      List<Instance> found =
          instances(state)
              .filter(this::isAtAddress)
              .flatMap(service ->
                  state
                      .first(CatalogTables.NODE_NAME, service.node(), WatchSet.NONE)
                      .map(node -> new Instance(node, service))
                      .stream())
              .filter(instance -> CatalogPermissions.mayRead(context.authorizer(), instance))
              .toList();
      return new Indexed<>(OverviewReads.index(context), found);
    }

    private boolean isAtAddress(Service service) {
      Map<String, Service.Address> tagged = service.taggedAddresses();
      return service.address().equals(address)
          || (tagged != null
              && tagged.values().stream().anyMatch(it -> it.address().equals(address)));
    }

    @Override
    public ResultFilter<List<Instance>> filter() {
      return ReadableResults.whileReading();
    }
  }

  /// A service behind a gateway, with one of its instances if it has any.
  public record GatewayInstance(
      GatewayService link, @Nullable Node node, @Nullable Service service, List<Check> checks) {
    public static final JsonMapping<GatewayInstance> JSON =
        JsonMapping.of(GatewayInstance.class)
            .field("GatewayService", "link", GatewayJson.LINK)
            .field("Node", CatalogJson.NODE)
            .field("Service", CatalogJson.SERVICE)
            .field("Checks", CatalogJson.CHECK.list());
  }

  /// The instances of the services behind a gateway.
  public record Gateway(String name) implements ConfigRead<List<GatewayInstance>> {
    @Override
    public Permission permission(Context context) {
      return Permission.of(Resource.SERVICE, Access.READ, name);
    }

    @Override
    public Indexed<List<GatewayInstance>> evaluate(ReadContext context) {
      List<GatewayInstance> found = new ArrayList<>();
      for (GatewayService link : links(context, name).toList()) {
        int before = found.size();
        for (Health it : ServiceSummary.instancesOf(context.snapshot(), link.service())) {
          if (CatalogPermissions.mayRead(context.authorizer(), it)) {
            found.add(new GatewayInstance(link, it.node(), it.service(), it.checks()));
          }
        }
        if (found.size() == before) {
          found.add(new GatewayInstance(link, null, null, List.of()));
        }
      }
      return new Indexed<>(index(context), List.copyOf(found));
    }

    @Override
    public ResultFilter<List<GatewayInstance>> filter() {
      return ReadableResults.whileReading();
    }
  }

  private static Stream<Service> instances(Snapshot state) {
    return state.everything(CatalogTables.SERVICE_ID, WatchSet.NONE).toList().stream();
  }

  private static Stream<GatewayService> links(ReadContext context, String gateway) {
    return GatewayQueries.services(context.snapshot(), context.watches(), gateway).value().stream()
        .flatMap(List::stream)
        .filter(link -> mayRead(context.authorizer(), link.service()));
  }

  private static boolean mayRead(Authorizer caller, String service) {
    return caller.allows(Resource.SERVICE, Access.READ, service);
  }

  private static long index(ReadContext context) {
    return Math.max(OverviewReads.index(context), context.snapshot().lastIndex(ConfigTable.TABLE));
  }
}
