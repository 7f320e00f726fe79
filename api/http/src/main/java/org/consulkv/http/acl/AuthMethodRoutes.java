package org.consulkv.http.acl;

import static org.consulkv.http.call.Route.Trait.ERRORS_CARRY_META;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.Routes;
import org.consulkv.server.acl.AclWrites;
import org.consulkv.server.login.AuthMethods;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.radix.WatchSet;

/// `/v1/acl/auth-method`, `/v1/acl/auth-methods`, `/v1/acl/binding-rule` and
/// `/v1/acl/binding-rules`.
final class AuthMethodRoutes {
  private static final String RULE_LOOKUP = "failed acl binding rule lookup";

  private final AclRequests requests;
  private final AclWrites writes;

  AuthMethodRoutes(AclRequests requests, AclWrites writes) {
    this.requests = requests;
    this.writes = writes;
  }

  void addTo(Routes routes) {
    routes.at("/v1/acl/auth-method").on("PUT", Guard.ACL_WRITE, this::createMethod);
    routes
        .at("/v1/acl/auth-method/")
        .onBlockingGet(AclRequests.READ, this::readMethod)
        .on(
            "PUT",
            Guard.ACL_WRITE,
            AclRequests.createOrUpdate(this::createMethod, this::updateMethod))
        .on("DELETE", Guard.ACL_WRITE, this::deleteMethod)
        .with(ERRORS_CARRY_META);
    routes
        .at("/v1/acl/auth-methods")
        .onBlockingGet(
            AclRequests.READ, call -> requests.read(call, new AclReads.AuthMethods(call.pretty())))
        .with(ERRORS_CARRY_META);
    routes.at("/v1/acl/binding-rule").on("PUT", Guard.ACL_WRITE, this::createRule);
    routes
        .at("/v1/acl/binding-rule/")
        .onBlockingGet(AclRequests.READ, this::readRule)
        .on("PUT", Guard.ACL_WRITE, AclRequests.createOrUpdate(this::createRule, this::updateRule))
        .on("DELETE", Guard.ACL_WRITE, this::deleteRule)
        .with(ERRORS_CARRY_META);
    routes
        .at("/v1/acl/binding-rules")
        .onBlockingGet(AclRequests.READ, this::listRules)
        .with(ERRORS_CARRY_META);
  }

  private void createMethod(ApiCall call) {
    AuthMethod asked = method(call);
    requests.write(
        call, () -> write(asked, writes::createAuthMethod), method -> answer(call, method));
  }

  private static AuthMethod method(ApiCall call) {
    return AclRequests.body(call, AclBody::authMethod, "AuthMethod decoding failed");
  }

  private static void answer(ApiCall call, AuthMethod method) {
    call.json(json -> AclJson.authMethod(json, method));
  }

  private void updateMethod(ApiCall call) {
    String name = methodName(call);
    AuthMethod asked = method(call);
    if (!asked.name().isEmpty() && !asked.name().equals(name)) {
      throw AclRequests.badRequest("AuthMethod Name in URL and payload do not match");
    }
    requests.write(
        call,
        () -> write(asked.named(name), writes::updateAuthMethod),
        method -> answer(call, method));
  }

  private static CompletableFuture<AuthMethod> write(
      AuthMethod method, Function<AuthMethod, CompletableFuture<AuthMethod>> write) {
    AuthMethods.validate(method);
    return write.apply(method);
  }

  /// Validates the rule against its auth method. If there is no such method, the write is refused.
  private CompletableFuture<BindingRule> write(
      BindingRule rule, Function<BindingRule, CompletableFuture<BindingRule>> write) {
    AclQueries.authMethod(requests.state(), WatchSet.NONE, rule.authMethod())
        .value()
        .ifPresent(method -> AuthMethods.validate(method, rule));
    return write.apply(rule);
  }

  private static String methodName(ApiCall call) {
    return AclRequests.required(call, "auth method name");
  }

  private void readMethod(ApiCall call) {
    requests.read(call, new AclReads.OneAuthMethod(methodName(call), call.pretty()));
  }

  private void deleteMethod(ApiCall call) {
    String name = methodName(call);
    requests.delete(call, () -> writes.deleteAuthMethod(name));
  }

  private void createRule(ApiCall call) {
    BindingRule asked = rule(call);
    requests.write(call, () -> write(asked, writes::createBindingRule), rule -> answer(call, rule));
  }

  private static BindingRule rule(ApiCall call) {
    return AclRequests.body(call, AclBody::bindingRule, "BindingRule decoding failed");
  }

  private static void answer(ApiCall call, BindingRule rule) {
    call.json(json -> AclJson.bindingRule(json, rule));
  }

  private void updateRule(ApiCall call) {
    AclId id = ruleId(call);
    BindingRule asked = rule(call);
    if (!asked.id().equals(AclBody.NO_ID) && !asked.id().equals(id)) {
      throw AclRequests.badRequest("BindingRule ID in URL and payload do not match");
    }
    requests.write(
        call, () -> write(asked.withId(id), writes::updateBindingRule), rule -> answer(call, rule));
  }

  private static AclId ruleId(ApiCall call) {
    return AclRequests.id(AclRequests.required(call, "binding rule ID"), RULE_LOOKUP);
  }

  private void readRule(ApiCall call) {
    requests.read(call, new AclReads.OneBindingRule(ruleId(call), call.pretty()));
  }

  private void deleteRule(ApiCall call) {
    AclId id = ruleId(call);
    requests.delete(call, () -> writes.deleteBindingRule(id));
  }

  private void listRules(ApiCall call) {
    requests.read(call, new AclReads.BindingRules(call.query().first("authmethod"), call.pretty()));
  }
}
