package org.consulkv.http.catalog;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.read.ReadResult;
import org.consulkv.node.coordinate.DatacenterCoordinates;
import org.consulkv.node.metrics.Metrics;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.catalog.CatalogSelectors;
import org.consulkv.server.filter.Filter;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.radix.WatchSet;

/// The reads of `/v1/catalog`. [RegisterRoutes] has the writes, and [MeshRoutes] the reads about
/// the service mesh.
public final class CatalogRoutes {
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
        .on("GET", Guard.NONE, this::datacenters)
        .with(Route.Trait.CACHED);
    Route services =
        routes.at("/v1/catalog/services").onBlockingGet(Guard.FILTERED, this::services);
    Route service = routes.at("/v1/catalog/service/").onBlockingGet(Guard.FILTERED, this::service);
    List.of(
            routes.at("/v1/catalog/nodes").onBlockingGet(Guard.FILTERED, this::nodes),
            services.with(Route.Trait.CACHED_AND_REFRESHED, Route.Trait.REFUSES_NAMESPACES),
            service.with(Route.Trait.CACHED_AND_REFRESHED, Route.Trait.REFUSES_NAMESPACES),
            routes.at("/v1/catalog/node/").onBlockingGet(Guard.FILTERED, call -> node(call, false)),
            routes
                .at("/v1/catalog/node-services/")
                .onBlockingGet(Guard.FILTERED, call -> node(call, true)))
        .forEach(
            route -> route.with(Route.Trait.ERRORS_CARRY_META, Route.Trait.REPORTS_CONSISTENCY));
  }

  /// Lists the datacenters. Every server knows them and the request cannot block, so `cached` is
  /// the only option of reads that has an effect.
  private void datacenters(ApiCall call) {
    ReadOptions options = reading.cached(call, ReadOptions.of(call), call.route().path());
    call.follow(
        datacenters.get(),
        all ->
            call.json(
                reading.cacheHeaders(call.reply(200), options),
                json -> {
                  json.writeStartArray();
                  for (DatacenterCoordinates one : all) {
                    json.writeString(one.datacenter());
                  }
                  json.writeEndArray();
                }));
  }

  private void nodes(ApiCall call) {
    ReadOptions options = reading.options(call);
    var listOptions = ListOptions.of(call, CatalogSelectors.NODE);
    reading.answer(
        call,
        options,
        new CatalogReads.Nodes(listOptions, WanAddresses.of(call), call.pretty()),
        ReadableResults.NODES);
  }

  private void services(ApiCall call) {
    ReadOptions options = reading.options(call);
    Map<String, String> meta = ListOptions.nodeMeta(call.query());
    cached(
        call,
        options,
        meta.isEmpty()
            ? new CatalogReads.Services(call.pretty())
            : new CatalogReads.ServicesOfNodes(meta, call.pretty(), Authorizer.UNRESTRICTED),
        ReadableResults.SERVICES);
  }

  private void service(ApiCall call) {
    ReadOptions options = reading.options(call);
    String name = required(call, "Missing service name");
    List<String> tags = call.query().all("tag");
    var listOptions = ListOptions.of(call, CatalogSelectors.INSTANCE);
    counters.count(name, tags);
    cached(
        call,
        options,
        new CatalogReads.Instances(
            name, false, tags, listOptions, WanAddresses.of(call), call.pretty()),
        ReadableResults.INSTANCES);
    // Only reached on the server that answers.
    if (reading.snapshot().all(CatalogTables.SERVICE_NAME, name, WatchSet.NONE).next() == null) {
      counters.countNotFound(name);
    }
  }

  private void node(ApiCall call, boolean asList) {
    ReadOptions options = reading.options(call);
    String name = required(call, "Missing node name");
    var filter = Filter.parse(call.query().first("filter"), CatalogSelectors.SERVICE);
    reading.answer(
        call,
        options,
        new CatalogReads.OneNode(name, filter, WanAddresses.of(call), asList, call.pretty()),
        ReadableResults.NODE);
  }

  private <T> void cached(
      ApiCall call,
      ReadOptions options,
      BlockingQuery<ReadResult<T>> query,
      ResultFilter<T> filter) {
    reading.answer(call, reading.cached(call, options, query), query, filter);
  }

  static String required(ApiCall call, String error) {
    String rest = call.restText();
    if (rest.isEmpty()) {
      throw ApiCall.badRequest(error);
    }
    return rest;
  }
}
