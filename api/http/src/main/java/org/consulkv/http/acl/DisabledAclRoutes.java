package org.consulkv.http.acl;

import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Guard;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.Routes;

/// The endpoints of access control while it is disabled: every request is refused.
public final class DisabledAclRoutes {
  private static final int STATUS = 401;

  /// Paths with their methods; the last ones are those of Consul before 1.4.
  private static final String[][] ROUTES = {
    {"/v1/acl/auth-method", "PUT"},
    {"/v1/acl/auth-method/", "GET", "PUT", "DELETE"},
    {"/v1/acl/auth-methods", "GET"},
    {"/v1/acl/binding-rule", "PUT"},
    {"/v1/acl/binding-rule/", "GET", "PUT", "DELETE"},
    {"/v1/acl/binding-rules", "GET"},
    {"/v1/acl/bootstrap", "PUT"},
    {"/v1/acl/login", "POST"},
    {"/v1/acl/logout", "POST"},
    {"/v1/acl/oidc/auth-url", "POST"},
    {"/v1/acl/oidc/callback", "POST"},
    {"/v1/acl/policies", "GET"},
    {"/v1/acl/policy", "PUT"},
    {"/v1/acl/policy/", "GET", "PUT", "DELETE"},
    {"/v1/acl/policy/name/", "GET"},
    {"/v1/acl/replication", "GET"},
    {"/v1/acl/role", "PUT"},
    {"/v1/acl/role/", "GET", "PUT", "DELETE"},
    {"/v1/acl/role/name/", "GET"},
    {"/v1/acl/roles", "GET"},
    {"/v1/acl/templated-policies", "GET"},
    {"/v1/acl/templated-policy/name/", "GET"},
    {"/v1/acl/templated-policy/preview/", "POST"},
    {"/v1/acl/token", "PUT"},
    {"/v1/acl/token/", "GET", "PUT", "DELETE"},
    {"/v1/acl/token/self", "GET"},
    {"/v1/acl/tokens", "GET"},
    {"/v1/internal/acl/authorize", "POST"},
    {"/v1/internal/ui/oidc-auth-methods", "GET"},
    {"/v1/acl/clone/", "PUT"},
    {"/v1/acl/create", "PUT"},
    {"/v1/acl/destroy/", "PUT"},
    {"/v1/acl/info/", "GET"},
    {"/v1/acl/list", "GET"},
    {"/v1/acl/rules/translate", "POST"},
    {"/v1/acl/rules/translate/", "GET"},
    {"/v1/acl/update", "PUT"},
  };

  private DisabledAclRoutes() {}

  /// @param debug whether diagnostics need no permission
  public static void addTo(Routes routes, boolean debug) {
    if (!debug) {
      routes
          .at("/debug/pprof/")
          .on("GET", Guard.NONE, DisabledAclRoutes::refuse)
          .answeredBy(Route.Scope.AGENT);
    }
    for (String[] entry : ROUTES) {
      Route route = routes.at(entry[0]);
      for (int i = 1; i < entry.length; i++) {
        route.on(entry[i], Guard.NONE, DisabledAclRoutes::refuse);
      }
      route.answeredBy(Route.Scope.AGENT);
    }
  }

  /// Says that access control is off.
  public static void refuse(ApiRequest request) {
    AclRequests.text(request, STATUS, "ACL support disabled");
  }
}
