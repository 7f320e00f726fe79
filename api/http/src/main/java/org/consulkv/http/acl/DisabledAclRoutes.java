package org.consulkv.http.acl;

import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Guard;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.Routes;
import org.consulkv.server.engine.operation.Placement;

/// The endpoints of access control while it is disabled: every request is refused.
public final class DisabledAclRoutes {
  private static final int STATUS = 401;

  private DisabledAclRoutes() {}

  /// @param enabled the routes that exist while access control is enabled
  /// @param debug whether diagnostics need no permission
  public static void addTo(Routes routes, Routes enabled, boolean debug) {
    if (!debug) {
      routes
          .at("/debug/pprof/")
          .on("GET", Guard.NONE, DisabledAclRoutes::refuse)
          .answeredBy(Placement.AGENT);
    }
    for (Route original : enabled.all().toList()) {
      Route route = routes.at(original.path()).describeLike(original);
      for (Route.Method method : original.methods()) {
        route.on(method.name(), Guard.NONE, DisabledAclRoutes::refuse);
      }
      route.answeredBy(Placement.AGENT);
    }
  }

  /// Says that access control is off.
  public static void refuse(ApiRequest request) {
    AclRequests.text(request, STATUS, "ACL support disabled");
  }
}
