package org.consulkv.http.discovery.catalog;

import static org.consulkv.http.discovery.catalog.CatalogParameters.addresses;
import static org.consulkv.http.discovery.catalog.CatalogParameters.list;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RequiredPath;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.route.ViewedRequests;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.membership.coordinate.DatacenterCoordinates;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.discovery.catalog.CatalogRead;
import org.consulkv.server.discovery.catalog.CatalogReads;
import org.consulkv.server.discovery.catalog.CatalogSelectors;
import org.consulkv.server.discovery.catalog.GatewayJson;
import org.consulkv.server.discovery.catalog.InstanceJson;
import org.consulkv.server.discovery.query.Datacenters;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.server.format.json.Json;
import org.consulkv.state.catalog.CatalogQueries.Instance;
import org.consulkv.state.catalog.CatalogQueries.NodeServices;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.configentry.GatewayService;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.metrics.ServiceCounters;

/// The reads of `/v1/catalog`. [RegisterRoutes] has the writes.
public final class CatalogRoutes {
  private static final ResponseFormat<Optional<NodeServices>> NODE =
      ResponseFormat.json((json, found) -> {
        if (found.isPresent()) {
          InstanceJson.NODE_SERVICES.write(json, found.get());
        } else {
          json.writeNull();
        }
      });
  private static final ResponseFormat<Optional<NodeServices>> NODE_LIST =
      ResponseFormat.json(InstanceJson.NODE_SERVICE_LIST::write);
  private static final ResponseFormat<List<Node>> NODES =
      ResponseFormat.list(CatalogJson.NODE::write);
  private static final ResponseFormat<List<Instance>> INSTANCES =
      ResponseFormat.list(InstanceJson.FLAT::write);
  private static final ResponseFormat<Map<String, SortedSet<String>>> SERVICES =
      ResponseFormat.json(Json::value);
  private static final ResponseFormat<Optional<List<GatewayService>>> GATEWAY_SERVICES =
      ResponseFormat.json((json, found) -> {
        if (found.isPresent()) {
          GatewayJson.SERVICE.list().write(json, found.get());
        } else {
          json.writeNull();
        }
      });

  private final ReadHandler reading;
  private final Supplier<CompletableFuture<List<DatacenterCoordinates>>> datacenters;
  private final ServiceCounters counters;

  /// @param datacenters all datacenters, nearest first
  public CatalogRoutes(
      ReadHandler reading,
      Supplier<CompletableFuture<List<DatacenterCoordinates>>> datacenters,
      Metrics metrics) {
    this.reading = reading;
    this.datacenters = datacenters;
    this.counters = new ServiceCounters(metrics);
  }

  public void addTo(Routes routes) {
    routes
        .at("/v1/catalog/datacenters")
        .on("GET", RouteGuard.NONE, this::datacenters)
        .describe("listDatacenters", "List the datacenters, nearest first", ApiType.STRING.list())
        .with(Route.Trait.CACHED);
    Route services =
        routes
            .at("/v1/catalog/services")
            .onBlockingGet(RouteGuard.FILTERED, this::services)
            .describe(
                "listServices",
                "List the services with their tags; filter selects instances",
                ApiType.STRING.list().map())
            .takes(Parameter.NODE_META, Parameter.FILTER);
    Route service =
        routes
            .at("/v1/catalog/service/{service}")
            .onBlockingGet(RouteGuard.FILTERED, request -> instances(request, false))
            .describe(
                "listInstances", "List the instances of a service", ApiType.CATALOG_INSTANCE.list())
            .takes(Parameter.TAG, Parameter.NEAR, Parameter.NODE_META, Parameter.FILTER);
    List.of(
            routes
                .at("/v1/catalog/nodes")
                .onBlockingGet(RouteGuard.FILTERED, this::nodes)
                .describe("listNodes", "List the nodes", ApiType.NODE.list())
                .takes(Parameter.NEAR, Parameter.NODE_META, Parameter.FILTER),
            services.with(Route.Trait.CACHED_AND_REFRESHED, Route.Trait.REFUSES_NAMESPACES),
            service.with(
                Route.Trait.CACHED_AND_REFRESHED,
                Route.Trait.REFUSES_NAMESPACES,
                Route.Trait.VIEWED),
            routes
                .at("/v1/catalog/node/{node}")
                .onBlockingGet(RouteGuard.FILTERED, request -> node(request, NODE))
                .describe(
                    "readNode",
                    "Read a node with its services by id",
                    ApiType.NODE_WITH_SERVICES.nullable())
                .takes(Parameter.FILTER),
            routes
                .at("/v1/catalog/connect/{service}")
                .onBlockingGet(RouteGuard.FILTERED, request -> instances(request, true))
                .describe(
                    "listMeshInstances",
                    "List the proxies and native instances of a service",
                    ApiType.CATALOG_INSTANCE.list())
                .takes(Parameter.NEAR, Parameter.NODE_META, Parameter.FILTER)
                .with(Route.Trait.CACHED_AND_REFRESHED),
            routes
                .at("/v1/catalog/gateway-services/{gateway}")
                .onBlockingGet(RouteGuard.LEFT_TO_OPERATION, this::gatewayServices)
                .describe(
                    "listGatewayServices",
                    "List the services of a gateway",
                    ApiType.GATEWAY_SERVICE.list().nullable())
                .documentsPermission("service:read"),
            routes
                .at("/v1/catalog/node-services/{node}")
                .onBlockingGet(RouteGuard.FILTERED, request -> node(request, NODE_LIST))
                .describe(
                    "listNodeServices",
                    "List the services of a node",
                    ApiType.NODE_SERVICE_LIST.nullable())
                .takes(Parameter.FILTER))
        .forEach(
            route -> route.with(Route.Trait.ERRORS_CARRY_META, Route.Trait.REPORTS_CONSISTENCY));
  }

  /// Lists the datacenters. Every server knows them and the request cannot block, so `cached` is
  /// the only option of reads that has an effect.
  private void datacenters(ApiRequest request) {
    ReadOptions options = reading.cached(request, ReadOptions.of(request), request.route().path());
    BiConsumer<List<String>, ReadOptions> send =
        (names, answered) ->
            request
                .responder()
                .json(
                    reading.cacheHeaders(request.reply(200), answered),
                    json -> Json.value(json, names));
    if (ViewedRequests.includes(request.head())) {
      reading.run(request, options, new Datacenters(), send);
    } else { // also for a datacenter that is unknown, where no operation would run
      request.follow(
          datacenters.get(),
          all ->
              send.accept(all.stream().map(DatacenterCoordinates::datacenter).toList(), options));
    }
  }

  private void nodes(ApiRequest request) {
    ReadOptions options = reading.options(request);
    var read = new CatalogReads.Nodes(list(request, CatalogSelectors.NODE), addresses(request));
    reading.answer(request, options, read, NODES);
  }

  private void services(ApiRequest request) {
    ReadOptions options = reading.options(request);
    Map<String, String> meta = CatalogParameters.nodeMeta(request.query());
    String filter = request.query().first(Parameter.FILTER);
    CatalogRead<Map<String, SortedSet<String>>> read =
        meta.isEmpty() && filter.isEmpty()
            ? new CatalogReads.Services()
            : new CatalogReads.SelectedServices(meta, filter);
    reading.answer(request, reading.cached(request, options, read), read, SERVICES);
  }

  private void instances(ApiRequest request, boolean connect) {
    ReadOptions options = reading.options(request);
    String name = RequiredPath.rest(request, "Missing service name");
    List<String> tags = request.query().all(Parameter.TAG);
    var read =
        new CatalogReads.Instances(
            name,
            connect,
            tags,
            list(request, CatalogSelectors.INSTANCE),
            addresses(request),
            options.blocks());
    boolean counts = !connect && !ViewedRequests.includes(request.head());
    if (counts) {
      counters.count(name, tags);
    }
    reading.answer(request, reading.cached(request, options, read), read, INSTANCES);
    if (counts) {
      counters.countIfMissing(
          name, request.api().gateway(), request.caller(), request.exchange().loop());
    }
  }

  private void node(ApiRequest request, ResponseFormat<Optional<NodeServices>> format) {
    ReadOptions options = reading.options(request);
    String name = RequiredPath.rest(request, "Missing node name");
    var filter = Filter.parse(request.query().first(Parameter.FILTER), CatalogSelectors.SERVICE);
    var read = new CatalogReads.OneNode(name, filter, addresses(request), options.index() > 1);
    reading.answer(request, options, read, format);
  }

  private void gatewayServices(ApiRequest request) {
    ReadOptions options = reading.options(request);
    var read = new CatalogReads.GatewayServices(RequiredPath.rest(request, "Missing gateway name"));
    reading.answer(request, options, read, GATEWAY_SERVICES);
  }
}
