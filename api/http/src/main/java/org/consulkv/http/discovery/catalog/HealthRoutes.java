package org.consulkv.http.discovery.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.consulkv.http.discovery.catalog.CatalogParameters.addresses;
import static org.consulkv.http.discovery.catalog.CatalogParameters.list;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.RequiredPath;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.http.stream.RowPolls;
import org.consulkv.server.cluster.condition.ThresholdReport;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.discovery.catalog.CatalogReads;
import org.consulkv.server.discovery.catalog.CatalogSelectors;
import org.consulkv.server.discovery.catalog.HealthDetails;
import org.consulkv.server.discovery.catalog.HealthDetails.DetailedCheck;
import org.consulkv.server.discovery.catalog.HealthDetails.DetailedHealth;
import org.consulkv.server.discovery.catalog.HealthFilter;
import org.consulkv.server.discovery.catalog.HealthReads;
import org.consulkv.server.discovery.catalog.HealthReads.Target;
import org.consulkv.server.discovery.catalog.InstanceJson;
import org.consulkv.server.discovery.catalog.ListOptions;
import org.consulkv.server.discovery.removal.RemovalOperations;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;

/// The reads of `/v1/health`.
///
/// @param streaming whether to return the headers of Consul's streaming backend where Consul uses
///   it
public record HealthRoutes(ReadHandler reading, boolean streaming) {
  private static final Parameter[] CHECK_OPTIONS = {
    Parameter.NEAR, Parameter.NODE_META, Parameter.FILTER, Parameter.DETAILS_HEALTH
  };
  private static final Parameter[] INSTANCE_OPTIONS = {
    Parameter.PASSING,
    Parameter.NEAR,
    Parameter.NODE_META,
    Parameter.FILTER,
    Parameter.DETAILS_HEALTH
  };
  private static final ResponseFormat<List<Check>> CHECKS =
      ResponseFormat.list(CatalogJson.CHECK::write);
  private static final ResponseFormat<List<Health>> INSTANCES =
      ResponseFormat.list(InstanceJson.HEALTH::write);

  private static final ResponseFormat<List<DetailedCheck>> DETAILED_CHECKS =
      ResponseFormat.list(DetailedCheck.JSON::write);
  private static final ResponseFormat<List<DetailedHealth>> DETAILED_INSTANCES =
      ResponseFormat.list(DetailedHealth.JSON::write);

  private static final ResponseFormat<List<ThresholdReport>> THRESHOLDS =
      ResponseFormat.list(ThresholdReport.JSON::write);

  private static final String INVALID_PASSING = "Invalid value for ?passing";

  /// The response to a malformed `?passing`: an error which, as in Consul, has an index.
  private static final ResponseFormat<Boolean> BAD_REQUEST =
      new ResponseFormat<>() {
        @Override
        public int status(Boolean exists) {
          return 400;
        }

        @Override
        public byte[] headers(Boolean exists) {
          return Headers.PLAIN_TEXT;
        }

        @Override
        public void write(Boolean exists, boolean pretty, OutputStream out) throws IOException {
          out.write(INVALID_PASSING.getBytes(UTF_8));
        }
      };

  private static void removalBrake(ApiRequest request) {
    request.run(
        new RemovalOperations.Status(),
        report -> request.json(json -> RemovalOperations.Report.JSON.write(json, report)));
  }

  public void addTo(Routes routes) {
    routes
        .at("/v1/health/removal-brake")
        .on("GET", RouteGuard.FILTERED, HealthRoutes::removalBrake)
        .describe(
            "readRemovalBrake", "List the suspended automatic removals", ApiType.REMOVAL_BRAKE);

    List.of(
            routes
                .at("/v1/health/node/{node}")
                .onBlockingGet(RouteGuard.FILTERED, this::nodeChecks)
                .describe("listNodeChecks", "List the checks of a node", ApiType.CHECK.list())
                .takes(Parameter.FILTER, Parameter.DETAILS_HEALTH),
            routes
                .at("/v1/health/checks/{service}")
                .onBlockingGet(RouteGuard.FILTERED, this::serviceChecks)
                .describe("listServiceChecks", "List the checks of a service", ApiType.CHECK.list())
                .takes(CHECK_OPTIONS),
            routes
                .at("/v1/health/state/{state}")
                .onBlockingGet(RouteGuard.FILTERED, this::checksInState)
                .describe(
                    "listChecksInState",
                    "List the checks with a status, or \"any\"",
                    ApiType.CHECK.list())
                .takes(CHECK_OPTIONS))
        .forEach(route ->
            route.with(
                Route.Trait.ERRORS_CARRY_META,
                Route.Trait.REPORTS_CONSISTENCY,
                Route.Trait.REFUSES_NAMESPACES));
    routes
        .at("/v1/health/thresholds")
        .onBlockingGet(
            RouteGuard.FILTERED,
            call -> reading.answer(call, new ThresholdReport.All(), THRESHOLDS))
        .describe(
            "listBelowThreshold",
            "List the services and key prefixes that are below their health threshold",
            ApiType.THRESHOLD_REPORT.list());
    List.of(
            routes
                .at("/v1/health/service/{service}")
                .onBlockingGet(RouteGuard.FILTERED, request -> health(request, Target.DIRECT))
                .describe(
                    "listInstanceHealth",
                    "List the instances of a service with their checks",
                    ApiType.INSTANCE.list())
                .takes(INSTANCE_OPTIONS)
                .takes(Parameter.TAG, Parameter.CHANGES)
                .with(Route.Trait.VIEWED),
            routes
                .at("/v1/health/connect/{service}")
                .onBlockingGet(
                    RouteGuard.LEFT_TO_OPERATION, request -> health(request, Target.CONNECT))
                .describe(
                    "listMeshHealth",
                    "List the proxies and native instances of a service with their checks",
                    ApiType.INSTANCE.list())
                .takes(INSTANCE_OPTIONS)
                .documentsPermission("service:read"),
            routes
                .at("/v1/health/ingress/{service}")
                .onBlockingGet(
                    RouteGuard.LEFT_TO_OPERATION, request -> health(request, Target.INGRESS))
                .describe(
                    "listIngressHealth",
                    "List the ingress gateways of a service with their checks",
                    ApiType.INSTANCE.list())
                .takes(Parameter.TAG)
                .takes(INSTANCE_OPTIONS)
                .documentsPermission("service:read"))
        .forEach(route ->
            route.with(
                Route.Trait.REPORTS_CONSISTENCY,
                Route.Trait.REFUSES_NAMESPACES,
                Route.Trait.CACHED_AND_REFRESHED));
  }

  private void nodeChecks(ApiRequest request) {
    ReadOptions options = reading.options(request);
    checks(
        request,
        options,
        new HealthReads.CheckSelection.OnNode(RequiredPath.rest(request, "Missing node name")));
  }

  private void serviceChecks(ApiRequest request) {
    ReadOptions options = reading.options(request);
    checks(
        request,
        options,
        new HealthReads.CheckSelection.OfService(
            RequiredPath.rest(request, "Missing service name")));
  }

  private void checksInState(ApiRequest request) {
    ReadOptions options = reading.options(request);
    String state = RequiredPath.rest(request, "Missing check state");
    Optional<String> only = state.equals("any") ? Optional.empty() : Optional.of(state);
    checks(request, options, new HealthReads.CheckSelection.InState(only));
  }

  private void checks(
      ApiRequest request, ReadOptions options, HealthReads.CheckSelection selection) {
    if (request.query().has(Parameter.DETAILS_HEALTH)) {
      ListOptions<DetailedCheck> list = list(request, DetailedCheck.SELECTORS);
      var plain = new HealthReads.Checks(selection, list.unfiltered(CatalogSelectors.CHECK));
      reading.answer(
          request, options, new HealthDetails.Checks(plain, list.filter()), DETAILED_CHECKS);
      return;
    }
    var read = new HealthReads.Checks(selection, list(request, CatalogSelectors.CHECK));
    reading.answer(request, options, read, CHECKS);
  }

  private void health(ApiRequest request, Target target) {
    ReadOptions options = reading.options(request);
    String name = RequiredPath.rest(request, "Missing service name");
    Optional<Boolean> passing = passingOnly(request);
    if (passing.isEmpty()) {
      reading.answer(request, ReadOptions.PLAIN, new CatalogReads.Exists(name), BAD_REQUEST);
      return;
    }
    ListOptions<DetailedHealth> detailed =
        request.query().has(Parameter.DETAILS_HEALTH)
            ? list(request, DetailedHealth.SELECTORS)
            : null;
    var read =
        new HealthReads.Instances(
            name,
            target,
            passing.get() ? HealthFilter.PASSING : HealthFilter.ANY,
            request.query().all(Parameter.TAG),
            detailed == null
                ? list(request, CatalogSelectors.HEALTH)
                : detailed.unfiltered(CatalogSelectors.HEALTH),
            addresses(request));
    if (request.query().has(Parameter.CHANGES)) {
      RowPolls.ofService(reading, request, options, read);
      return;
    }
    if (detailed != null) {
      var details = new HealthDetails.Instances(read, detailed.filter());
      reading.answer(
          request, reading.cached(request, options, details), details, DETAILED_INSTANCES);
      return;
    }
    ReadOptions cached = reading.cached(request, options, read);
    reading.answer(request, streams(cached, read) ? cached.streaming() : cached, read, INSTANCES);
  }

  /// Whether Consul would use its streaming backend: for blocking and cached queries, unless they
  /// need an order or consistency that it does not support.
  private boolean streams(ReadOptions options, HealthReads.Instances read) {
    return streaming
        && (options.blocks() || options.isCached())
        && read.target() == Target.DIRECT
        && read.options().isInNaturalOrder()
        && options.consistency() != Consistency.CONSISTENT;
  }

  /// The value of `?passing`; true if it has no value, and empty if it is malformed.
  private static Optional<Boolean> passingOnly(ApiRequest request) {
    try {
      return Optional.of(request.query().isOn(Parameter.PASSING));
    } catch (ApiException e) {
      return Optional.empty();
    }
  }
}
