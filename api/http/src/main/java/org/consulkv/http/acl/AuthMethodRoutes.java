package org.consulkv.http.acl;

import static org.consulkv.http.acl.AclRequests.ACL_READ;
import static org.consulkv.http.acl.AclRequests.BY_OPERATION;
import static org.consulkv.http.acl.AclRequests.body;
import static org.consulkv.http.acl.AclRequests.creates;
import static org.consulkv.http.acl.AclRequests.delete;
import static org.consulkv.http.route.Route.Trait.ERRORS_CARRY_META;

import java.util.List;
import org.consulkv.http.acl.AclRequests.Entry;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Guard;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.Routes;
import org.consulkv.server.security.acl.AclJson;
import org.consulkv.server.security.login.AuthMethodOperations;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;

/// `/v1/acl/auth-method`, `/v1/acl/auth-methods`, `/v1/acl/binding-rule` and
/// `/v1/acl/binding-rules`.
record AuthMethodRoutes(ReadHandler reading) {
  private static final Entry<AuthMethod> METHOD = new Entry<>(AclJson.AUTH_METHOD, "");
  private static final ResponseFormat<List<AuthMethod>> METHODS =
      ResponseFormat.list(AclJson.LISTED_AUTH_METHOD::write);
  private static final Entry<BindingRule> RULE = new Entry<>(AclJson.BINDING_RULE, "");
  private static final ResponseFormat<List<BindingRule>> RULES =
      ResponseFormat.list(AclJson.BINDING_RULE::write);

  void addTo(Routes routes) {
    Route.Endpoint deleteMethod =
        request -> delete(request, new AuthMethodOperations.Delete(name(request)));
    Route.Endpoint deleteRule =
        request -> delete(request, new AuthMethodOperations.DeleteRule(id(request)));
    routes.at("/v1/acl/auth-method").on("PUT", Guard.ACL_WRITE, AuthMethodRoutes::writeMethod);
    routes.at("/v1/acl/binding-rule").on("PUT", Guard.ACL_WRITE, AuthMethodRoutes::writeRule);
    List.of(
            routes
                .at("/v1/acl/auth-method/")
                .onBlockingGet(BY_OPERATION, this::method)
                .on("PUT", Guard.ACL_WRITE, AuthMethodRoutes::writeMethod)
                .on("DELETE", Guard.ACL_WRITE, deleteMethod),
            routes.at("/v1/acl/auth-methods").onBlockingGet(BY_OPERATION, this::methods),
            routes
                .at("/v1/acl/binding-rule/")
                .onBlockingGet(ACL_READ, this::rule)
                .on("PUT", Guard.ACL_WRITE, AuthMethodRoutes::writeRule)
                .on("DELETE", Guard.ACL_WRITE, deleteRule),
            routes.at("/v1/acl/binding-rules").onBlockingGet(BY_OPERATION, this::rules))
        .forEach(route -> route.with(ERRORS_CARRY_META));
  }

  private static String name(ApiRequest request) {
    return AclRequests.required(request, "auth method name");
  }

  private static void writeMethod(ApiRequest request) {
    AuthMethod method = body(request, AclJson.AUTH_METHOD, "AuthMethod decoding failed");
    request.respond(
        creates(request)
            ? new AuthMethodOperations.Create(method)
            : new AuthMethodOperations.Update(name(request), method),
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
    request.respond(
        creates(request)
            ? new AuthMethodOperations.CreateRule(ruleBody(request))
            : new AuthMethodOperations.UpdateRule(id(request), ruleBody(request)),
        AclJson.BINDING_RULE);
  }

  private static BindingRule ruleBody(ApiRequest request) {
    return body(request, AclJson.BINDING_RULE, "BindingRule decoding failed");
  }

  private void rule(ApiRequest request) {
    reading.answer(request, new AuthMethodOperations.GetRule(id(request)), RULE);
  }

  private void rules(ApiRequest request) {
    reading.answer(
        request, new AuthMethodOperations.Rules(request.query().first("authmethod")), RULES);
  }
}
