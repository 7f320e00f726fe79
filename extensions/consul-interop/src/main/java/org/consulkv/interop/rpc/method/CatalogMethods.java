package org.consulkv.interop.rpc.method;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.interop.rpc.wire.JsonBody;
import org.consulkv.interop.rpc.wire.Shape;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.membership.coordinate.DatacenterCoordinates;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.discovery.catalog.CatalogReads;
import org.consulkv.server.discovery.catalog.CatalogSelectors;
import org.consulkv.server.discovery.catalog.CatalogWrites;
import org.consulkv.server.discovery.catalog.GatewayJson;
import org.consulkv.server.discovery.catalog.HealthFilter;
import org.consulkv.server.discovery.catalog.HealthReads;
import org.consulkv.server.discovery.catalog.HealthReads.CheckSelection;
import org.consulkv.server.discovery.catalog.HealthReads.Target;
import org.consulkv.server.discovery.catalog.InstanceJson;
import org.consulkv.server.discovery.catalog.ListOptions;
import org.consulkv.server.discovery.catalog.ProxyJson;
import org.consulkv.server.discovery.catalog.RegisterBody;
import org.consulkv.server.discovery.catalog.WanAddresses;
import org.consulkv.server.discovery.coordinate.CoordinateJson;
import org.consulkv.server.discovery.coordinate.CoordinateOperations;
import org.consulkv.server.discovery.overview.DumpReads;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonType.Writer;
import org.consulkv.server.format.json.JsonTypes;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogQueries.Instance;
import org.consulkv.state.catalog.CatalogQueries.NodeServices;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.coordinate.NodeCoordinate;
import org.consulkv.telemetry.metrics.ServiceCounters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The catalog, health and coordinates.
final class CatalogMethods {

  private static final Writer<List<Health>> HEALTH = InstanceJson.HEALTH.list()::write;
  private static final Writer<List<Instance>> INSTANCES = InstanceJson.FLAT.list()::write;

  private CatalogMethods() {}

  static void addTo(Methods methods, RegisteredProxies proxies, EmptyValues empty) {
    addAntiEntropy(methods, proxies, empty);
    addCatalog(methods);
    addHealth(methods);
    addCoordinates(methods);
  }

  /// An agent compares what it reads here with what it has registered; nil and empty differ.
  private static void addAntiEntropy(
      Methods methods, RegisteredProxies proxies, EmptyValues empty) {
    methods
        .write("Catalog.Register", CatalogMethods::register)
        .withBodies()
        .onSuccess(call -> {
          remember(call, proxies);
          if (!call.isRemote()) {
            empty.remember(call.request());
          }
        });
    methods.write(
        "Catalog.Deregister",
        call ->
            change(
                call,
                call.decode(call.only("Node", "ServiceID", "CheckID"), RegisterBody::deregister)));
    JsonMapping<Service> service =
        CatalogJson.STORED_SERVICE
            .always("TaggedAddresses")
            .without("Locality")
            .computed("Locality", JsonTypes.DOCUMENT, empty::locality)
            .without("Proxy")
            .computed("Proxy", JsonTypes.DOCUMENT, proxies::json);
    JsonMapping<Node> node =
        CatalogJson.NODE
            .without("Locality")
            .computed("Locality", JsonTypes.DOCUMENT, empty::locality);
    JsonMapping<Check> check =
        CatalogJson.STORED_CHECK
            .without("Definition")
            .computed("Definition", JsonTypes.DOCUMENT, empty::definition);
    JsonMapping<NodeServices> asRegistered =
        JsonMapping.of(NodeServices.class).field("Node", node).field("Services", service.list());
    methods.read(
        "Catalog.NodeServiceList",
        "NodeServices",
        Answer.orNil(asRegistered::write),
        CatalogMethods::node);
    methods.read(
        "Health.NodeChecks",
        "HealthChecks",
        check.list()::write,
        call -> checks(call, new CheckSelection.OnNode(call.required("Node"))));
  }

  private static CompletableFuture<JsonNode> register(Call call) {
    ObjectNode body =
        call.only(
                "ID",
                "Node",
                "Address",
                "TaggedAddresses",
                "NodeMeta",
                "Locality",
                "SkipNodeUpdate",
                "Service",
                "Check",
                "Checks")
            .deepCopy();
    if (body.at("/Service/Proxy") instanceof ObjectNode proxy) {
      removeCentralUpstreams(proxy, sentProxy(call));
    }
    return change(
        call, call.decode(body, fields -> RegisterBody.register(fields, call.datacenter())));
  }

  private static CompletableFuture<JsonNode> change(Call call, RegisterBody<?> body) {
    return call.run(new CatalogWrites.Change(body.command(), false)).thenApply(Answer::nothing);
  }

  private static JsonNode sentProxy(Call call) {
    return WireDecoder.decode(Shape.Scalar.ANY, call.sent.request()).at("/Service/Proxy");
  }

  /// An upstream that only a configuration entry has is not valid in the catalog.
  private static void removeCentralUpstreams(ObjectNode proxy, JsonNode sent) {
    for (int i = proxy.path("Upstreams").size() - 1; i >= 0; i--) {
      if (sent.path("Upstreams").path(i).path("CentrallyConfigured").asBoolean(false)) {
        proxy.withArrayProperty("Upstreams").remove(i);
      }
    }
  }

  private static void remember(Call call, RegisteredProxies proxies) {
    if (!call.isRemote() && call.field("Service").path("Proxy") instanceof ObjectNode proxy) {
      JsonNode sent = sentProxy(call);
      removeCentralUpstreams(proxy, sent);
      Proxy stored = call.decode(proxy, ProxyJson.PROXY::read);
      proxies.remember(
          call.text("Node"),
          call.field("Service").path("ID").asString(""),
          stored,
          JsonBody.print(sent).toUtf8());
    }
  }

  private static void addCatalog(Methods methods) {
    methods
        .query(
            "Catalog.ListDatacenters",
            call ->
                call.answer(
                        call.agent().datacenters(),
                        JsonTypes.TEXT.from(DatacenterCoordinates::datacenter).list()::write)
                    .thenApply(Answer::value))
        .open();
    methods.read(
        "Catalog.ListNodes",
        "Nodes",
        CatalogJson.NODE.list()::write,
        call ->
            new CatalogReads.Nodes(
                list(call, call.filter(CatalogSelectors.NODE)), addresses(call)));
    methods.<Map<String, SortedSet<String>>>read(
        "Catalog.ListServices",
        "Services",
        Json::value,
        call ->
            nodeMeta(call).isEmpty() && call.text("Filter").isEmpty()
                ? new CatalogReads.Services()
                : new CatalogReads.SelectedServices(nodeMeta(call), call.text("Filter")));
    methods.<Map<String, SortedSet<String>>>read(
        "Catalog.ServiceList",
        "Services",
        (json, tags) -> MeshMethods.NAMES.write(json, List.copyOf(tags.keySet())),
        _ -> new CatalogReads.Services());
    var counters = new ServiceCounters(methods.agent.metrics());
    methods.query(
        "Catalog.ServiceNodes",
        call -> instances(call, counters).thenApply(answer -> answer.as("ServiceNodes")));
    methods.read(
        "Catalog.NodeServices",
        "NodeServices",
        Answer.orNil(InstanceJson.NODE_SERVICES::write),
        CatalogMethods::node);
    methods.read(
        "Catalog.GatewayServices",
        "Services",
        Answer.orNil(GatewayJson.LINK.list()::write),
        call -> new CatalogReads.GatewayServices(call.required("ServiceName")));
  }

  private static CatalogReads.OneNode node(Call call) {
    return new CatalogReads.OneNode(
        call.required("Node"),
        call.filter(CatalogSelectors.SERVICE),
        addresses(call),
        call.waitsAfter() > 1);
  }

  private static CompletableFuture<Answer> instances(Call call, ServiceCounters counters) {
    if (!call.text("ServiceAddress").isEmpty()) {
      return call.read(new DumpReads.AtAddress(call.text("ServiceAddress")), INSTANCES);
    }
    String name = call.required("ServiceName");
    var read =
        new CatalogReads.Instances(
            name,
            call.flag("Connect"),
            tags(call),
            list(call, call.filter(CatalogSelectors.INSTANCE)),
            addresses(call),
            call.waitsAfter() > 0);
    if (!read.connect()) {
      counters.count(name, read.tags());
      counters.countIfMissing(name, call.gateway(), call.caller(), call.loop);
    }
    return call.read(read, INSTANCES);
  }

  private static void addHealth(Methods methods) {
    Writer<List<Check>> checks = CatalogJson.CHECK.list()::write;
    methods.read("Health.ServiceNodes", "Nodes", HEALTH, CatalogMethods::health);
    methods.query(SubscriptionRead.NAME, SubscriptionRead::answer);
    methods.read(
        "Health.ServiceChecks",
        "HealthChecks",
        checks,
        call -> checks(call, new CheckSelection.OfService(call.required("ServiceName"))));
    methods.read(
        "Health.ChecksInState",
        "HealthChecks",
        checks,
        call ->
            checks(
                call,
                new CheckSelection.InState(
                    Optional.of(call.required("State")).filter(it -> !it.equals("any")))));
  }

  private static HealthReads.Checks checks(Call call, CheckSelection selection) {
    return new HealthReads.Checks(selection, list(call, call.filter(CatalogSelectors.CHECK)));
  }

  /// Filters by health for agents of Consul 1.19 and later, which do not do that themselves.
  private static HealthReads.Instances health(Call call) {
    Target target =
        call.flag("Connect")
            ? Target.CONNECT
            : call.flag("Ingress") ? Target.INGRESS : Target.DIRECT;
    HealthFilter health =
        switch (call.text("HealthFilterType")) {
          case "" -> HealthFilter.ANY;
          case "1" -> HealthFilter.NOT_CRITICAL;
          case "2" -> HealthFilter.PASSING;
          default -> throw call.unknown("HealthFilterType");
        };
    return new HealthReads.Instances(
        call.required("ServiceName"),
        target,
        health,
        tags(call),
        list(call, Filter.parse(call.text("Filter"), CatalogSelectors.HEALTH)),
        addresses(call));
  }

  private static void addCoordinates(Methods methods) {
    methods.write(
        "Coordinate.Update",
        call ->
            call.run(
                    new CoordinateOperations.Update(
                        call.decode(
                            call.only("Node", "Segment", "Coord"), CoordinateJson.NODE::read),
                        false))
                .thenApply(Answer::nothing));
    Writer<List<NodeCoordinate>> coordinates = CoordinateJson.NODE.list()::write;
    methods.read(
        "Coordinate.ListNodes", "Coordinates", coordinates, _ -> new CoordinateOperations.All(""));
    methods.read(
        "Coordinate.Node",
        "Coordinates",
        Answer.nilIfEmpty(coordinates),
        call -> new CoordinateOperations.OfNode(call.text("Node"), ""));
    methods
        .query(
            "Coordinate.ListDatacenters",
            call ->
                call.answer(call.agent().datacenters(), DatacenterCoordinates.JSON.list()::write)
                    .thenApply(Answer::value))
        .open();
  }

  private static List<String> tags(Call call) {
    return call.flag("TagFilter")
        ? Stream.concat(
                Call.texts(call.field("ServiceTags")).stream(),
                Stream.of(call.text("ServiceTag")).filter(tag -> !tag.isEmpty()))
            .toList()
        : List.of();
  }

  private static <T> ListOptions<T> list(Call call, Filter<T> filter) {
    String near = call.field("Source").path("Node").asString("");
    return new ListOptions<>(nodeMeta(call), filter, near.equals("_agent") ? call.node("") : near);
  }

  private static Map<String, String> nodeMeta(Call call) {
    Map<String, String> meta = new LinkedHashMap<>();
    call.field("NodeMetaFilters")
        .properties()
        .forEach(pair -> meta.put(pair.getKey(), pair.getValue().asString("")));
    return meta;
  }

  /// Consul's agents translate addresses themselves.
  private static WanAddresses addresses(Call call) {
    return new WanAddresses("", call.datacenter());
  }
}
