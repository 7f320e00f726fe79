package org.consulkv.mesh.intention;

import static org.consulkv.server.format.json.JsonTypes.TEXT_MAP;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.discovery.catalog.InstanceJson;
import org.consulkv.server.discovery.overview.OverviewReads;
import org.consulkv.server.discovery.overview.ServiceSummary;
import org.consulkv.server.engine.operation.ConfigRead;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.radix.WatchSet;

/// The registered services that a service calls and is called by, according to the upstreams of
/// proxies and the entries of ingress gateways.
///
/// @param filtered whether the caller's permissions have removed something
public record Topology(
    String protocol,
    boolean transparentProxy,
    List<Link> upstreams,
    List<Link> downstreams,
    boolean filtered) {
  private static final JsonMapping<IntentionSummary> DECISION =
      JsonMapping.of(IntentionSummary.class)
          .field("DefaultAllow")
          .field("Allowed")
          .field("HasPermissions");

  private static final JsonMapping<Link> LINK =
      JsonMapping.of(Link.class)
          .include("service", ServiceSummary.JSON)
          .field("Intention", DECISION);

  public static final JsonMapping<Topology> JSON =
      JsonMapping.of(Topology.class)
          .field("Protocol")
          .field("TransparentProxy")
          .field("Upstreams", LINK.list())
          .field("Downstreams", LINK.list())
          .field("FilteredByACLs", "filtered");

  /// The form with all instances, from which Consul's client agents make their own summary.
  public static final JsonMapping<Topology> INSTANCES =
      JsonMapping.of(Topology.class)
          .field("MetricsProtocol", "protocol")
          .field("TransparentProxy")
          .computed("Upstreams", InstanceJson.HEALTH.list(), it -> instances(it.upstreams))
          .computed("Downstreams", InstanceJson.HEALTH.list(), it -> instances(it.downstreams))
          .computed(
              "UpstreamDecisions", DECISION.field("HasExact").map(), it -> decisions(it.upstreams))
          .computed(
              "DownstreamDecisions",
              DECISION.field("HasExact").map(),
              it -> decisions(it.downstreams))
          .computed("UpstreamSources", TEXT_MAP, it -> sources(it.upstreams))
          .computed("DownstreamSources", TEXT_MAP, it -> sources(it.downstreams));

  private static final ResultFilter<Topology> READABLE =
      ResultFilter.of(
          (caller, topology) -> topology.readableBy(caller), Resource.NODE, Resource.SERVICE);

  record Link(ServiceSummary service, IntentionSummary intention) {}

  record IntentionSummary(
      boolean defaultAllow, boolean allowed, boolean hasPermissions, boolean hasExact) {}

  private static List<Health> instances(List<Link> links) {
    return links.stream().flatMap(link -> link.service.instances().stream()).toList();
  }

  private static Map<String, IntentionSummary> decisions(List<Link> links) {
    Map<String, IntentionSummary> byService = new TreeMap<>();
    links.forEach(link -> byService.put(link.service.name(), link.intention));
    return byService;
  }

  private static Map<String, String> sources(List<Link> links) {
    Map<String, String> byService = new TreeMap<>();
    links.forEach(link -> byService.put(link.service.name(), "proxy-registration"));
    return byService;
  }

  private Topology readableBy(Authorizer caller) {
    List<Link> up = readable(caller, upstreams);
    List<Link> down = readable(caller, downstreams);
    return up.equals(upstreams) && down.equals(downstreams)
        ? this
        : new Topology(protocol, transparentProxy, up, down, true);
  }

  private static List<Link> readable(Authorizer caller, List<Link> links) {
    return links.stream()
        .map(link -> new Link(link.service.readableBy(caller), link.intention))
        .filter(link -> !link.service.instances().isEmpty())
        .toList();
  }

  /// Reads the topology of a service.
  ///
  /// @param defaultAllow whether a connection without an intention is allowed
  public record Of(String service, String datacenter, boolean defaultAllow)
      implements ConfigRead<Topology> {
    @Override
    public Permission permission(Context context) {
      return Permission.of(Resource.SERVICE, Access.READ, service);
    }

    @Override
    public Indexed<Topology> evaluate(ReadContext context) {
      Snapshot snapshot = context.snapshot();
      WatchSet watches = context.watches();
      Map<String, Set<String>> calls = calls(snapshot, watches);
      List<Link> up = new ArrayList<>();
      List<Link> down = new ArrayList<>();
      for (String callee : calls.getOrDefault(service, Set.of())) {
        up.add(link(context, callee, service, callee));
      }
      calls.forEach((caller, callees) -> {
        if (callees.contains(service)) {
          down.add(link(context, caller, caller, service));
        }
      });
      up.removeIf(link -> link.service.instances().isEmpty());
      down.removeIf(link -> link.service.instances().isEmpty());
      return new Indexed<>(
          Math.max(OverviewReads.index(context), snapshot.lastIndex(ConfigTable.TABLE)),
          new Topology(
              ConfigQueries.protocol(snapshot, watches, service),
              ServiceSummary.of(snapshot, service, datacenter).hasTransparentProxy(),
              List.copyOf(up),
              List.copyOf(down),
              false));
    }

    @Override
    public ResultFilter<Topology> filter() {
      return READABLE;
    }

    private Link link(ReadContext context, String other, String source, String destination) {
      Optional<Intention> intention =
          IntentionQueries.deciding(context.snapshot(), context.watches(), source, destination);
      return new Link(
          ServiceSummary.of(context.snapshot(), other, datacenter),
          new IntentionSummary(
              defaultAllow,
              intention.map(Intention::allowsConnection).orElse(defaultAllow),
              intention.filter(it -> it.fields().has("Permissions")).isPresent(),
              intention
                  .filter(
                      it -> !List.of(it.source(), it.destination()).contains(Intention.WILDCARD))
                  .isPresent()));
    }

    /// The services of this datacenter that each service calls.
    private Map<String, Set<String>> calls(Snapshot snapshot, WatchSet watches) {
      Map<String, Set<String>> calls = new TreeMap<>(FoldedName.ORDER);
      for (Service instance :
          snapshot.everything(CatalogTables.SERVICE_ID, WatchSet.NONE).toList()) {
        if (!instance.kind().equals(Service.PROXY)) {
          continue;
        }
        Proxy proxy = instance.mesh().proxy();
        for (Proxy.Upstream upstream : proxy.upstreams()) {
          if (!upstream.destinationType().equals("prepared_query")
              && List.of("", datacenter).contains(upstream.datacenter())) {
            calls
                .computeIfAbsent(
                    proxy.destinationServiceName(), _ -> new TreeSet<>(FoldedName.ORDER))
                .add(upstream.destinationName());
          }
        }
      }
      for (ConfigEntry gateway :
          ConfigQueries.list(snapshot, watches, ConfigEntry.INGRESS_GATEWAY).value()) {
        calls
            .computeIfAbsent(gateway.name(), _ -> new TreeSet<>(FoldedName.ORDER))
            .addAll(OverviewReads.servicesOf(snapshot, watches, gateway.name()).value());
      }
      return calls;
    }
  }

  /// The intentions for calls to the services behind a gateway.
  public record GatewayIntentions(String gateway) implements ConfigRead<List<Intention>> {
    @Override
    public Permission permission(Context context) {
      return Permission.of(Resource.SERVICE, Access.READ, gateway);
    }

    @Override
    public Indexed<List<Intention>> evaluate(ReadContext context) {
      return OverviewReads.servicesOf(context.snapshot(), context.watches(), gateway)
          .map(names ->
              names.stream()
                  .flatMap(name ->
                      IntentionQueries.to(context.snapshot(), context.watches(), name).stream())
                  .filter(HashTables.distinctBy(it -> it))
                  .toList());
    }

    @Override
    public ResultFilter<List<Intention>> filter() {
      return IntentionReads.READABLE;
    }
  }
}
