package org.consulkv.http.cluster.operator;

import static org.consulkv.server.format.json.JsonTypes.FLAG;
import static org.consulkv.server.format.json.JsonTypes.NUMBER;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.runtime.diagnostics.ClusterLoad;
import org.consulkv.server.cluster.operator.LoadOperations;
import org.consulkv.server.engine.load.CallerRates;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.keyvalue.kv.PrefixUsage;
import org.consulkv.state.kv.Key;

/// `/v1/operator/top` and the rate limits of tokens. Consul has none of these routes.
///
/// @param callers as [ClusterLoad#report]
public record LoadRoutes(
    ReadHandler reading, Function<String, CompletableFuture<ClusterLoad.Report>> callers) {
  private static final JsonMapping<CallerRates> CALLER =
      JsonMapping.of(CallerRates.class)
          .field("Kind")
          .field("Name")
          .field("Description")
          .field("Limit")
          .computed("Reads", NUMBER, it -> rounded(it.reads()))
          .computed("Writes", NUMBER, it -> rounded(it.writes()))
          .computed("Refused", NUMBER, it -> rounded(it.refused()))
          .computed("Busy", NUMBER, it -> rounded(it.busy()))
          .field("Waiting");

  public static final JsonMapping<ClusterLoad.Report> REPORT =
      JsonMapping.of(ClusterLoad.Report.class)
          .field("Callers", CALLER.list())
          .field(
              "Servers",
              JsonMapping.of(ClusterLoad.Answer.class).field("Node").field("Error").list());

  /// The body of a request that sets a limit.
  public record NewLimit(int rate) {
    public static final JsonMapping<NewLimit> JSON = JsonMapping.of(NewLimit.class).field("Rate");
  }

  private static final ResponseFormat<PrefixUsage.Report> PREFIXES =
      ResponseFormat.json(PrefixUsage.Report.JSON::write);
  private static final ResponseFormat<List<LoadOperations.Limit>> LIMITS =
      ResponseFormat.json(LoadOperations.Limit.JSON.list()::write);

  public void addTo(Routes routes) {
    routes
        .at("/v1/operator/top/callers")
        .with(Route.Trait.FOR_OPERATORS)
        .on("GET", RouteGuard.OPERATOR_READ, this::callers)
        .describe("listCallers", "List the callers that cause the load", ApiType.CLUSTER_LOAD)
        .answeredBy(Placement.DATACENTER);
    routes
        .at("/v1/operator/top/prefixes")
        .with(Route.Trait.FOR_OPERATORS)
        .onBlockingGet(RouteGuard.LEFT_TO_OPERATION, this::prefixes)
        .describe("listLargestPrefixes", "List the largest folders and keys", ApiType.PREFIX_USAGE)
        .takes(Parameter.PREFIX)
        .documentsPermission("operator:read");
    routes
        .at("/v1/operator/token-limits")
        .with(Route.Trait.FOR_OPERATORS)
        .onBlockingGet(
            RouteGuard.LEFT_TO_OPERATION,
            request -> reading.answer(request, new LoadOperations.Limits(), LIMITS))
        .describe("listTokenLimits", "List the per-token rate limits", ApiType.TOKEN_LIMIT.list())
        .documentsPermission("operator:read");
    routes
        .at("/v1/operator/token-limit/{accessor}")
        .with(Route.Trait.NOT_IN_CONSUL)
        .with(Route.Trait.FOR_OPERATORS)
        .on("PUT", RouteGuard.OPERATOR_WRITE, LoadRoutes::setLimit)
        .describe("setTokenLimit", "Set the rate limit of a token", ApiType.BOOL)
        .documentsBody(ApiType.TOKEN_RATE)
        .on(
            "DELETE",
            RouteGuard.OPERATOR_WRITE,
            request -> request.respond(new LoadOperations.DeleteLimit(request.restText()), FLAG))
        .describe("deleteTokenLimit", "Remove the rate limit of a token", ApiType.BOOL);
  }

  private void callers(ApiRequest request) {
    request.follow(
        callers.apply(request.effectiveToken()),
        report -> request.json(json -> REPORT.write(json, report)));
  }

  private void prefixes(ApiRequest request) {
    Key prefix = Key.of(request.query().first(Parameter.PREFIX));
    reading.answer(request, new PrefixUsage(prefix, PrefixUsage.EXACT_KEYS), PREFIXES);
  }

  private static void setLimit(ApiRequest request) {
    request.decode(
        NewLimit.JSON::read,
        it -> request.respond(new LoadOperations.SetLimit(request.restText(), it.rate()), FLAG));
  }

  private static double rounded(double value) {
    return Math.rint(value * 10_000) / 10_000;
  }
}
