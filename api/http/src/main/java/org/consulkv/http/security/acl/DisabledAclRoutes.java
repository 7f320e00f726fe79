package org.consulkv.http.security.acl;

import java.util.List;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Placement;

/// The endpoints of access control while it is disabled: every request is refused.
public final class DisabledAclRoutes {
  private static final int STATUS = 401;

  private static final List<String> PREFIXES =
      List.of("/v1/acl/", "/v1/internal/acl/", "/v1/internal/ui/oidc-");

  private DisabledAclRoutes() {}

  /// Replaces the routes of access control. It selects them by their paths from the complete table,
  /// so it also covers those of extensions.
  ///
  /// @param debug whether diagnostics need no permission
  public static void replaceIn(Routes routes, boolean debug) {
    if (!debug) {
      routes
          .at("/debug/pprof/")
          .on("GET", RouteGuard.NONE, DisabledAclRoutes::refuse)
          .answeredBy(Placement.AGENT);
    }
    for (Route original : routes.removeBelow(PREFIXES)) {
      Route route = routes.at(original.path()).describeLike(original);
      for (Route.Method method : original.methods()) {
        route.on(method.name(), RouteGuard.NONE, DisabledAclRoutes::refuse);
      }
      route.answeredBy(Placement.AGENT);
    }
  }

  /// Says that access control is off.
  public static void refuse(ApiRequest request) {
    request.send(
        request.reply(STATUS).errorKind(ErrorKind.ACL_DISABLED).plainText("ACL support disabled"));
  }
}
