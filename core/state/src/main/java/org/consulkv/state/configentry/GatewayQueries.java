package org.consulkv.state.configentry;

import static org.consulkv.state.configentry.ConfigEntry.INGRESS_GATEWAY;
import static org.consulkv.state.configentry.ConfigEntry.TERMINATING_GATEWAY;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.Index;
import org.consulkv.state.Indexed;
import org.consulkv.state.StateView;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogQueries.Instance;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;

/// Queries on the services behind gateways, which the entries of ingress and terminating gateways
/// list. The name `*` stands for all services in the catalog that are neither proxies nor gateways;
/// on an ingress gateway, only for those with the listener's protocol.
public final class GatewayQueries {
  private static final String ANY = "*";
  private static final String CONSUL = "consul";

  /// A [GatewayService] takes the memory of this many references to rows.
  private static final long ROWS_PER_RESULT = 16;

  private GatewayQueries() {}

  /// `GET /v1/catalog/gateway-services/:gateway`, in the order of services and ports; empty if the
  /// gateway has no entry. Reports the greatest index of all gateways' entries.
  public static Indexed<Optional<List<GatewayService>>> services(
      StateView view, WatchSet watches, String gateway) {
    ConfigLookup entries = ConfigLookup.of(view, watches);
    List<ConfigEntry> gateways =
        Stream.of(INGRESS_GATEWAY, TERMINATING_GATEWAY)
            .flatMap(kind -> entries.all(kind).stream())
            .toList();
    Optional<ConfigEntry> entry =
        gateways.stream().filter(one -> FoldedName.same(one.name(), gateway)).findFirst();
    if (entry.isEmpty()) {
      return view.indexed(view.lastIndex(ConfigTable.TABLE), Optional.empty());
    }
    long index = gateways.stream().mapToLong(ConfigEntry::modifyIndex).max().orElse(0);
    List<GatewayService> services = new ArrayList<>(servicesOf(entries, entry.get()));
    if (services.stream().anyMatch(GatewayService::fromWildcard) || hasWildcard(entry.get())) {
      index = Math.max(index, view.lastIndex(CatalogTables.SERVICES));
    }
    services.sort(
        Comparator.comparing(GatewayService::service).thenComparingInt(GatewayService::port));
    return view.indexed(index, Optional.of(services));
  }

  /// `GET /v1/health/ingress/:name`: the instances of all ingress gateways that route to a service.
  public static Indexed<List<Health>> ingressHealth(
      StateView view, WatchSet watches, String service) {
    ConfigLookup entries = ConfigLookup.of(view, watches);
    // A gateway that no longer routes there has changed or lost its entry.
    long index =
        Math.max(view.lastIndex(CatalogTables.SERVICES), view.lastIndex(ConfigTable.TABLE));
    List<Health> instances = new ArrayList<>();
    for (ConfigEntry gateway : entries.all(INGRESS_GATEWAY)) {
      if (servicesOf(entries, gateway).stream()
          .anyMatch(it -> FoldedName.same(it.service(), service))) {
        Indexed<List<Health>> found = CatalogQueries.health(view, watches, gateway.name());
        index = Math.max(index, Math.max(found.index(), gateway.modifyIndex()));
        found.value().stream()
            .filter(health -> health.service().kind().equals(Service.INGRESS_GATEWAY))
            .forEach(instances::add);
      }
    }
    return view.indexed(index, instances);
  }

  /// `GET /v1/health/connect/:name`: the instances through which the mesh reaches a service. Its
  /// proxies and mesh-native instances come first, then those of its terminating gateways.
  public static Indexed<List<Health>> meshHealth(StateView view, WatchSet watches, String service) {
    return withTerminating(
        view,
        watches,
        service,
        CatalogQueries.connectHealth(view, watches, service),
        gateway -> CatalogQueries.health(view, watches, gateway),
        Health::service);
  }

  /// `GET /v1/catalog/connect/:name`: like [#meshHealth], without checks.
  public static Indexed<List<Instance>> meshNodes(
      StateView view, WatchSet watches, String service) {
    return withTerminating(
        view,
        watches,
        service,
        CatalogQueries.connectNodes(view, watches, service),
        gateway -> CatalogQueries.serviceNodes(view, watches, gateway),
        Instance::service);
  }

  /// The index includes that of all entries, so that it advances when a gateway's entry is deleted.
  private static <T> Indexed<List<T>> withTerminating(
      StateView view,
      WatchSet watches,
      String service,
      Indexed<List<T>> proxies,
      Function<String, Indexed<List<T>>> instancesOf,
      Function<T, Service> serviceOf) {
    long index = Math.max(proxies.index(), view.lastIndex(ConfigTable.TABLE));
    List<T> instances = new ArrayList<>(proxies.value());
    for (ConfigEntry gateway : ConfigLookup.of(view, watches).all(TERMINATING_GATEWAY)) {
      if (terminates(view, watches, gateway, service)) {
        Indexed<List<T>> found = instancesOf.apply(gateway.name());
        index = Math.max(index, found.index());
        found.value().stream()
            .filter(it -> serviceOf.apply(it).kind().equals(Service.TERMINATING_GATEWAY))
            .forEach(instances::add);
      }
      if (hasWildcard(gateway)) {
        index = Math.max(index, view.lastIndex(CatalogTables.SERVICES));
      }
    }
    return view.indexed(index, instances);
  }

  private static boolean terminates(
      StateView view, WatchSet watches, ConfigEntry gateway, String service) {
    List<Fields> listed = gateway.data().objects("Services");
    view.visit(listed.size());
    return listed.stream().anyMatch(it -> FoldedName.same(it.text("Name"), service))
        || (hasWildcard(gateway)
            && view.all(CatalogTables.SERVICE_NAME, service, watches).toList().stream()
                .anyMatch(GatewayQueries::matchesWildcard));
  }

  private static boolean matchesWildcard(Service service) {
    return service.kind().isEmpty() && !FoldedName.same(service.name(), CONSUL);
  }

  private static boolean hasWildcard(ConfigEntry gateway) {
    return Stream.concat(
            gateway.data().objects("Services").stream(),
            gateway.data().objects("Listeners").stream()
                .flatMap(listener -> listener.objects("Services").stream()))
        .anyMatch(service -> service.text("Name").equals(ANY));
  }

  private static List<GatewayService> servicesOf(ConfigLookup entries, ConfigEntry gateway) {
    List<GatewayService> services = new ArrayList<>();
    if (gateway.kind().equals(TERMINATING_GATEWAY)) {
      List<Fields> listed = gateway.data().objects("Services");
      for (Fields service : listed) {
        add(entries, gateway, Fields.NONE, service, listed, services);
      }
    } else {
      for (Fields listener : gateway.data().objects("Listeners")) {
        List<Fields> listed = listener.objects("Services");
        for (Fields service : listed) {
          add(entries, gateway, listener, service, listed, services);
        }
      }
    }
    return services;
  }

  /// @param listener the ingress gateway's listener; no fields for a terminating gateway
  /// @param siblings all services of the same list; `*` does not include those that are listed by
  ///   name
  private static void add(
      ConfigLookup entries,
      ConfigEntry gateway,
      Fields listener,
      Fields service,
      List<Fields> siblings,
      List<GatewayService> services) {
    entries.view().visit(ROWS_PER_RESULT);
    String name = service.text("Name");
    if (!name.equals(ANY)) {
      services.add(of(gateway, listener, service, name, false));
      return;
    }
    Set<String> others = catalogServices(entries);
    siblings.forEach(sibling -> others.remove(sibling.text("Name")));
    entries.view().visit(ROWS_PER_RESULT * others.size());
    // Each result has a copy of the hosts.
    entries.view().visit((long) others.size() * service.texts("Hosts").size());
    String protocol = listener.text("Protocol");
    for (String other : others) {
      if (protocol.isEmpty() || entries.protocol(other).equals(protocol)) {
        services.add(of(gateway, listener, service, other, true));
      }
    }
  }

  private static Set<String> catalogServices(ConfigLookup entries) {
    Set<String> names = new TreeSet<>(FoldedName.ORDER);
    TreeScan<Service> all =
        entries.view().everything(CatalogTables.SERVICE_NAME, entries.watches());
    for (Service service = all.next(); service != null; service = all.next()) {
      if (matchesWildcard(service)) {
        names.add(service.name());
        all.skipTo(Index.afterName(service.name()));
      }
    }
    return names;
  }

  private static GatewayService of(
      ConfigEntry gateway, Fields listener, Fields service, String name, boolean fromWildcard) {
    List<String> hosts =
        service.get("Hosts") instanceof Items(var items)
            ? items.stream()
                .filter(Text.class::isInstance)
                .map(host -> ((Text) host).text())
                .toList()
            : List.of();
    return new GatewayService(
        gateway.name(),
        gateway.kind(),
        name,
        (int) listener.number("Port"),
        listener.text("Protocol"),
        hosts,
        service.text("CAFile"),
        service.text("CertFile"),
        service.text("KeyFile"),
        service.text("SNI"),
        gateway.kind().equals(TERMINATING_GATEWAY) && !service.has("DisableAutoHostRewrite"),
        fromWildcard,
        gateway.modifyIndex());
  }
}
