package org.consulkv.http;

import java.util.Map;
import java.util.Optional;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.server.engine.operation.Placement;

/// The endpoints of features that consul-kv excludes. They answer with status 501 and one sentence.
///
/// Clients would take 404 for a missing item, and retry after 500.
final class ExcludedEndpoints {
  /// Not Implemented. Clients treat it as an error and do not retry.
  private static final int STATUS = 501;

  private static final String PEERING = "cluster peering";
  private static final String PREVIEWS = "the previews of the service mesh";
  private static final String FEDERATION = "federation through mesh gateways";
  private static final String FEDERATION_STATES = "/v1/internal/federation-states";

  /// The features by path. Each path includes those below it.
  private static final Map<String, String> FEATURES =
      Map.ofEntries(
          Map.entry("/api", "the resources of Consul's catalog v2"),
          Map.entry("/debug/pprof", "the profiles of Go; run consul debug for a flight recording"),
          Map.entry("/v1/exported-services", PEERING),
          Map.entry("/v1/imported-services", PEERING),
          Map.entry("/v1/internal/federation-state", FEDERATION),
          Map.entry(FEDERATION_STATES, FEDERATION),
          Map.entry("/v1/internal/service-virtual-ip", "the virtual addresses of proxies"),
          Map.entry("/v1/internal/ui/exported-services", PEERING),
          Map.entry("/v1/namespace", "namespaces"),
          Map.entry("/v1/namespaces", "namespaces"),
          Map.entry("/v1/operator/area", "network areas"),
          Map.entry("/v1/operator/audit-hash", "the hashes of Consul Enterprise's audit log"),
          Map.entry("/v1/operator/feature", PREVIEWS),
          Map.entry("/v1/operator/features", PREVIEWS),
          Map.entry("/v1/operator/license", "licenses"),
          Map.entry("/v1/operator/segment", "network segments"),
          Map.entry("/v1/operator/utilization", "licenses"),
          Map.entry("/v1/partition", "admin partitions"),
          Map.entry("/v1/partitions", "admin partitions"),
          Map.entry("/v1/peering", PEERING),
          Map.entry("/v1/peerings", PEERING));

  private ExcludedEndpoints() {}

  /// The response for a path without a route; empty if it belongs to no excluded feature.
  static Optional<Response> response(String path) {
    return FEATURES.keySet().stream()
        .filter(prefix -> path.equals(prefix) || path.startsWith(prefix + "/"))
        .findFirst()
        .map(prefix -> Response.text(STATUS, message(prefix)).outsideRoutes());
  }

  /// Adds the one endpoint that denies callers without its permission first, as Consul does.
  static void addTo(Routes routes) {
    routes
        .at(FEDERATION_STATES)
        .on("GET", RouteGuard.OPERATOR_READ, ExcludedEndpoints::answer)
        .answeredBy(Placement.AGENT)
        .with(Route.Trait.ERRORS_CARRY_META);
  }

  private static void answer(ApiRequest request) {
    request.send(request.reply(STATUS).plainText(message(request.route().path())));
  }

  private static String message(String path) {
    return path + " is not available: consul-kv excludes " + FEATURES.get(path);
  }
}
