package org.consulkv.http.cluster.activity;

import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.cluster.activity.OutageOperations;
import org.consulkv.server.format.json.JsonTypes;

/// `/v1/health/outages`. Consul does not have these routes.
public record OutageRoutes(ReadHandler reading) {
  private static final ResponseFormat<OutageOperations.Report> REPORT =
      ResponseFormat.json(
          OutageOperations.Report.JSON::write, OutageOperations.Report::expectedBytes);

  public void addTo(Routes routes) {
    routes
        .at("/v1/health/outages")
        .on("GET", RouteGuard.FILTERED, this::list)
        .describe(
            "listOutages",
            "List the services and keys that were removed while they were failing",
            ApiType.OUTAGE_REPORT)
        .takes(
            Parameter.SERVICE_OUTAGE, Parameter.STALE, Parameter.CONSISTENT, Parameter.MAX_STALE);
    routes
        .at("/v1/health/outages/dismiss")
        .with(Route.Trait.NOT_IN_CONSUL)
        .on("PUT", RouteGuard.LEFT_TO_OPERATION, OutageRoutes::dismiss)
        .describe("dismissOutage", "End the outage of a removed service or key", ApiType.BOOL)
        .takes(Parameter.SERVICE_OUTAGE, Parameter.KEY_OUTAGE)
        .documentsPermission("service:write or key:write");
  }

  private void list(ApiRequest request) {
    var read = new OutageOperations.Present(request.query().first(Parameter.SERVICE_OUTAGE));
    reading.answer(request, reading.options(request).withoutBlocking(), read, REPORT);
  }

  private static void dismiss(ApiRequest request) {
    QueryString query = request.query();
    request.respond(
        new OutageOperations.Dismiss(
            query.first(Parameter.SERVICE_OUTAGE), query.first(Parameter.KEY_OUTAGE)),
        JsonTypes.FLAG);
  }
}
