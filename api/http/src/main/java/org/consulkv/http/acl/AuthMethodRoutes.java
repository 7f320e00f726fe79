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
import org.consulkv.http.route.ApiCall;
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
    Route.Endpoint deleteMethod = call -> delete(call, new AuthMethodOperations.Delete(name(call)));
    Route.Endpoint deleteRule = call -> delete(call, new AuthMethodOperations.DeleteRule(id(call)));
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

  private static String name(ApiCall call) {
    return AclRequests.required(call, "auth method name");
  }

  private static void writeMethod(ApiCall call) {
    AuthMethod method = body(call, AclJson.AUTH_METHOD, "AuthMethod decoding failed");
    call.respond(
        creates(call)
            ? new AuthMethodOperations.Create(method)
            : new AuthMethodOperations.Update(name(call), method),
        AclJson.AUTH_METHOD);
  }

  private void method(ApiCall call) {
    reading.answer(call, new AuthMethodOperations.Get(name(call)), METHOD);
  }

  private void methods(ApiCall call) {
    reading.answer(call, new AuthMethodOperations.All(), METHODS);
  }

  private static AclId id(ApiCall call) {
    return AclRequests.pathId(call, "binding rule");
  }

  private static void writeRule(ApiCall call) {
    call.respond(
        creates(call)
            ? new AuthMethodOperations.CreateRule(ruleBody(call))
            : new AuthMethodOperations.UpdateRule(id(call), ruleBody(call)),
        AclJson.BINDING_RULE);
  }

  private static BindingRule ruleBody(ApiCall call) {
    return body(call, AclJson.BINDING_RULE, "BindingRule decoding failed");
  }

  private void rule(ApiCall call) {
    reading.answer(call, new AuthMethodOperations.GetRule(id(call)), RULE);
  }

  private void rules(ApiCall call) {
    reading.answer(call, new AuthMethodOperations.Rules(call.query().first("authmethod")), RULES);
  }
}
