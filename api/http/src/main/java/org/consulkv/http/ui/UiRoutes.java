package org.consulkv.http.ui;

import java.util.List;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RequiredPath;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.discovery.catalog.CatalogSelectors;
import org.consulkv.server.discovery.overview.NodeSummary;
import org.consulkv.server.discovery.overview.OverviewReads;
import org.consulkv.server.discovery.overview.ServiceSummary;
import org.consulkv.server.discovery.overview.StatusCounts;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.format.filter.Filter;

/// The endpoints of `/v1/internal/ui` that Consul has. [BrowsingRoutes] has the others.
public record UiRoutes(ReadHandler reading, String datacenter) {
  private static final ResponseFormat<List<NodeSummary>> NODES =
      ResponseFormat.list(NodeSummary.JSON::write);
  private static final ResponseFormat<List<NodeSummary>> NODE =
      ResponseFormat.first(NodeSummary.JSON::write);
  private static final ResponseFormat<List<ServiceSummary>> SERVICES =
      ResponseFormat.list(ServiceSummary.JSON::write);
  private static final ResponseFormat<StatusCounts> COUNTS =
      ResponseFormat.json(StatusCounts.JSON::write);

  public void addTo(Routes routes) {
    List.of(
            routes
                .at("/v1/internal/ui/nodes")
                .onBlockingGet(RouteGuard.FILTERED, this::nodes)
                .describe(
                    "uiListNodes",
                    "List the nodes with their services and checks",
                    ApiType.OBJECT.list())
                .takes(Parameter.FILTER),
            routes
                .at("/v1/internal/ui/node/{node}")
                .onBlockingGet(RouteGuard.FILTERED, this::node)
                .describe("uiReadNode", "Read a node with its services and checks", ApiType.OBJECT),
            routes
                .at("/v1/internal/ui/services")
                .onBlockingGet(RouteGuard.FILTERED, this::services)
                .describe("uiListServices", "Summarize each service", ApiType.OBJECT.list())
                .takes(Parameter.FILTER),
            routes
                .at("/v1/internal/ui/catalog-overview")
                .onBlockingGet(RouteGuard.LEFT_TO_OPERATION, this::overview)
                .describe(
                    "uiReadOverview", "Count nodes, services and checks by status", ApiType.OBJECT)
                .documentsPermission("operator:read"))
        .forEach(route -> route.with(Route.Trait.ERRORS_CARRY_META));

    routes
        .at("/v1/internal/ui/gateway-services-nodes/{gateway}")
        .onBlockingGet(RouteGuard.LEFT_TO_OPERATION, this::gatewayServices)
        .describe("uiListGatewayServices", "Summarize a gateway's services", ApiType.OBJECT.list())
        .documentsPermission("service:read");

    routes
        .at("/v1/internal/ui/metrics-proxy/")
        .on(
            "GET",
            RouteGuard.NONE,
            request ->
                request.fail(
                    new ApiException(ErrorKind.NOT_FOUND, "Metrics proxy is not enabled")));
  }

  private void gatewayServices(ApiRequest request) {
    var read =
        new OverviewReads.GatewayServices(
            RequiredPath.rest(request, "Missing gateway name"), datacenter);
    reading.answer(request, read, SERVICES);
  }

  private void nodes(ApiRequest request) {
    ReadOptions options = reading.options(request);
    var filter = Filter.parse(request.query().first(Parameter.FILTER), NodeSummary.SELECTORS);
    reading.answer(request, options, new OverviewReads.Nodes(filter), NODES);
  }

  private void node(ApiRequest request) {
    ReadOptions options = reading.options(request);
    reading.answer(
        request,
        options,
        new OverviewReads.OneNode(RequiredPath.rest(request, "Missing node name")),
        NODE);
  }

  private void services(ApiRequest request) {
    ReadOptions options = reading.options(request);
    var filter = Filter.parse(request.query().first(Parameter.FILTER), CatalogSelectors.HEALTH);
    reading.answer(request, options, new OverviewReads.Services(filter, datacenter), SERVICES);
  }

  private void overview(ApiRequest request) {
    reading.answer(request, new OverviewReads.Counts(), COUNTS);
  }
}
