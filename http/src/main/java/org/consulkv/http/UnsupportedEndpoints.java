package org.consulkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Set;
import org.consulkv.http.access.Permission;
import org.consulkv.http.connect.ConnectRequests;
import org.consulkv.http.listener.Response;
import org.consulkv.server.acl.Access;
import org.consulkv.server.acl.Resource;

/// Endpoints of Consul that this release does not implement. They are routes, so that Consul's
/// methods are allowed, and return status 501 to callers that have the documented permission.
final class UnsupportedEndpoints {
  /// Not Implemented. Clients treat it as an error and do not retry.
  private static final int STATUS = 501;

  private static final String[][] ROUTES = {
    {"/v1/discovery-chain/", "GET", "POST"},
    {"/v1/internal/federation-states", "GET"},
    {"/v1/internal/ui/service-topology/", "GET"},
  };

  /// Endpoints whose error responses have the headers of a query.
  private static final Set<String> QUERIES =
      Set.of("/v1/internal/federation-states", "/v1/discovery-chain/");

  private final RequestRouting routing;

  private UnsupportedEndpoints(RequestRouting routing) {
    this.routing = routing;
  }

  static void addTo(Routes routes, RequestRouting routing) {
    var unsupported = new UnsupportedEndpoints(routing);
    for (String[] entry : ROUTES) {
      Route route = routes.at(entry[0]);
      for (int i = 1; i < entry.length; i++) {
        route.on(entry[i], permission(entry[0]), unsupported::answer);
      }
      route.answeredBy(Route.Scope.AGENT);
      if (QUERIES.contains(entry[0])) {
        route.with(Route.Trait.ERRORS_CARRY_META);
      }
    }
  }

  private static Permission permission(String path) {
    return switch (path) {
      case "/v1/internal/federation-states" -> Permission.OPERATOR_READ;
      default -> Permission.on(Resource.SERVICE, Access.READ);
    };
  }

  private void answer(ApiCall call) {
    routing.require(call);
    if (!call.route().path().startsWith("/v1/internal/")) {
      ConnectRequests.requireEnabled(call);
    }
    String message = call.route().path() + " is not implemented in this release";
    call.send(
        call.reply(STATUS)
            .header(Response.CONTENT_TYPE, Response.PLAIN_TEXT)
            .body(message.getBytes(UTF_8)));
  }
}
