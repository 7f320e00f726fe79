package org.consulkv.login.routes;

import static org.consulkv.http.route.Route.Trait.ERRORS_CARRY_META;
import static org.consulkv.http.security.acl.AclRequests.ACL_READ;
import static org.consulkv.http.security.acl.AclRequests.body;
import static org.consulkv.http.security.acl.AclRequests.creates;
import static org.consulkv.http.security.acl.AclRequests.delete;
import static org.consulkv.http.security.acl.AclRequests.withBody;

import java.util.List;
import org.consulkv.http.read.NotFoundFormat;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.http.security.acl.AclRequests;
import org.consulkv.login.server.AuthMethodOperations;
import org.consulkv.server.security.acl.AclJson;
import org.consulkv.server.security.acl.AclWrite;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;

/// `/v1/acl/auth-method`, `/v1/acl/auth-methods`, `/v1/acl/binding-rule` and
/// `/v1/acl/binding-rules`.
public record AuthMethodRoutes(ReadHandler reading) {
  private static final NotFoundFormat<AuthMethod> METHOD =
      new NotFoundFormat<>(AclJson.AUTH_METHOD::write, "");
  private static final ResponseFormat<List<AuthMethod>> METHODS =
      ResponseFormat.list(AclJson.LISTED_AUTH_METHOD::write);
  private static final NotFoundFormat<BindingRule> RULE =
      new NotFoundFormat<>(AclJson.BINDING_RULE::write, "");
  private static final ResponseFormat<List<BindingRule>> RULES =
      ResponseFormat.list(AclJson.BINDING_RULE::write);

  public void addTo(Routes routes) {
    Route.Endpoint writeMethod =
        withBody(AclJson.AUTH_METHOD, "AuthMethod decoding failed", AuthMethodRoutes::writeMethod);
    Route.Endpoint deleteMethod =
        request -> delete(request, new AuthMethodOperations.Delete(name(request)));
    Route.Endpoint deleteRule =
        request -> delete(request, new AuthMethodOperations.DeleteRule(id(request)));
    routes
        .at("/v1/acl/auth-method")
        .on("PUT", RouteGuard.ACL_WRITE, writeMethod)
        .describe("createAuthMethod", "Create or replace an auth method", ApiType.AUTH_METHOD)
        .documentsBody(ApiType.AUTH_METHOD);
    routes
        .at("/v1/acl/binding-rule")
        .on("PUT", RouteGuard.ACL_WRITE, AuthMethodRoutes::writeRule)
        .describe("createBindingRule", "Create a binding rule", ApiType.BINDING_RULE)
        .documentsBody(ApiType.BINDING_RULE);
    List.of(
            routes
                .at("/v1/acl/auth-method/{name}")
                .onBlockingGet(RouteGuard.LEFT_TO_OPERATION, this::method)
                .describe("readAuthMethod", "Read an auth method", ApiType.AUTH_METHOD)
                .documentsPermission("acl:read")
                .on("PUT", RouteGuard.ACL_WRITE, writeMethod)
                .describe("updateAuthMethod", "Replace an auth method", ApiType.AUTH_METHOD)
                .documentsBody(ApiType.AUTH_METHOD)
                .on("DELETE", RouteGuard.ACL_WRITE, deleteMethod)
                .describe(
                    "deleteAuthMethod",
                    "Delete an auth method with its binding rules and tokens",
                    ApiType.BOOL),
            routes
                .at("/v1/acl/auth-methods")
                .onBlockingGet(RouteGuard.LEFT_TO_OPERATION, this::methods)
                .describe("listAuthMethods", "List the auth methods", ApiType.AUTH_METHOD.list())
                .documentsPermission("acl:read"),
            routes
                .at("/v1/acl/binding-rule/{id}")
                .onBlockingGet(ACL_READ, this::rule)
                .describe("readBindingRule", "Read a binding rule", ApiType.BINDING_RULE)
                .on("PUT", RouteGuard.ACL_WRITE, AuthMethodRoutes::writeRule)
                .describe("updateBindingRule", "Replace a binding rule", ApiType.BINDING_RULE)
                .documentsBody(ApiType.BINDING_RULE)
                .on("DELETE", RouteGuard.ACL_WRITE, deleteRule)
                .describe("deleteBindingRule", "Delete a binding rule", ApiType.BOOL),
            routes
                .at("/v1/acl/binding-rules")
                .onBlockingGet(RouteGuard.LEFT_TO_OPERATION, this::rules)
                .describe("listBindingRules", "List the binding rules", ApiType.BINDING_RULE.list())
                .takes(Parameter.AUTHMETHOD)
                .documentsPermission("acl:read"))
        .forEach(route -> route.with(ERRORS_CARRY_META));
  }

  private static String name(ApiRequest request) {
    return AclRequests.required(request, "auth method name");
  }

  private static void writeMethod(ApiRequest request, AuthMethod method) {
    request.respond(
        creates(request)
            ? new AuthMethodOperations.Put(method)
            : AuthMethodOperations.Put.at(name(request), method),
        AclJson.AUTH_METHOD);
  }

  private void method(ApiRequest request) {
    reading.answer(request, new AuthMethodOperations.Get(name(request)), METHOD);
  }

  private void methods(ApiRequest request) {
    reading.answer(request, new AuthMethodOperations.All(), METHODS);
  }

  private static AclId id(ApiRequest request) {
    return AclRequests.pathId(request, "binding rule");
  }

  private static void writeRule(ApiRequest request) {
    AclId id = creates(request) ? null : id(request);
    body(
        request,
        AclJson.BINDING_RULE,
        "BindingRule decoding failed",
        rule ->
            request.respond(
                id == null
                    ? new AuthMethodOperations.CreateRule(withoutId(rule))
                    : new AuthMethodOperations.UpdateRule(id, rule),
                AclJson.BINDING_RULE));
  }

  /// A client that sends an id means an update, and would get a second rule.
  private static BindingRule withoutId(BindingRule rule) {
    if (!rule.id().equals(AclJson.NO_ID)) {
      throw AclWrite.badRequest("BindingRule ID in URL and payload do not match");
    }
    return rule;
  }

  private void rule(ApiRequest request) {
    reading.answer(request, new AuthMethodOperations.GetRule(id(request)), RULE);
  }

  private void rules(ApiRequest request) {
    reading.answer(
        request,
        new AuthMethodOperations.Rules(request.query().first(Parameter.AUTHMETHOD)),
        RULES);
  }
}
