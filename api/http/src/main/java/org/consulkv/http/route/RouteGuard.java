package org.consulkv.http.route;

import java.util.function.Function;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;

/// How a method of a route is authorized. Every method declares it, also if it needs nothing.
///
/// Operations declare their own permission, which the gateway enforces. A route needs a
/// [#permission] only if it runs no operation, or to deny a request before its body is parsed.
///
/// @param needs `permission` in the words of rules (`operator:read`), for the OpenAPI document;
///   empty if the guard checks nothing
/// @param permission is required before the endpoint is called
public record RouteGuard(Kind kind, String needs, Function<ApiRequest, Permission> permission) {
  /// The treatment of callers without permissions.
  public enum Kind {
    /// They are served, whatever token they send.
    OPEN,
    /// They are denied, whatever their request is.
    REQUIRED,
    /// They get the part of the result that they may read.
    FILTERED,
    /// They are denied as soon as the objects of their request are known.
    ENDPOINT
  }

  public static final RouteGuard NONE = new RouteGuard(Kind.OPEN, "", _ -> Permission.NONE);
  public static final RouteGuard FILTERED = new RouteGuard(Kind.FILTERED, "", _ -> Permission.NONE);
  public static final RouteGuard DECIDED_BY_ENDPOINT =
      new RouteGuard(Kind.ENDPOINT, "", _ -> Permission.NONE);

  /// Checks nothing, because the operation denies every caller without its permission.
  public static final RouteGuard LEFT_TO_OPERATION =
      new RouteGuard(Kind.REQUIRED, "", _ -> Permission.NONE);

  public static final RouteGuard OPERATOR_READ = on(Resource.OPERATOR, Access.READ);
  public static final RouteGuard OPERATOR_WRITE = on(Resource.OPERATOR, Access.WRITE);
  public static final RouteGuard ACL_WRITE = on(Resource.ACL, Access.WRITE);
  public static final RouteGuard AGENT_READ = ofOwnNode(Resource.AGENT, Access.READ);
  public static final RouteGuard AGENT_WRITE = ofOwnNode(Resource.AGENT, Access.WRITE);
  public static final RouteGuard NODE_WRITE = ofOwnNode(Resource.NODE, Access.WRITE);

  /// Requires a permission that follows from the path and the parameters.
  public static RouteGuard of(String needs, Function<ApiRequest, Permission> permission) {
    return new RouteGuard(Kind.REQUIRED, needs, permission);
  }

  /// Requires access to the resource that is named by the rest of the path, if it has names.
  public static RouteGuard on(Resource resource, Access access) {
    return on(resource, access, ApiRequest::restText);
  }

  /// Requires access to the resource with a name from the request.
  public static RouteGuard on(Resource resource, Access access, Function<ApiRequest, String> name) {
    return of(
        resource.word() + ":" + access.word(),
        request -> Permission.of(resource, access, name.apply(request)));
  }

  /// @throws org.consulkv.server.engine.error.ApiException if the caller may not make the request
  void check(ApiRequest request, Caller caller) {
    RequestBudget.authorize(request, caller);
    caller.require(permission.apply(request));
  }

  private static RouteGuard ofOwnNode(Resource resource, Access access) {
    return on(resource, access, request -> request.api().config().nodeName());
  }
}
