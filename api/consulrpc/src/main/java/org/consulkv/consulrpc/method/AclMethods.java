package org.consulkv.consulrpc.method;

import static org.consulkv.consulrpc.api.HttpEquivalent.delete;
import static org.consulkv.consulrpc.api.HttpEquivalent.get;
import static org.consulkv.consulrpc.api.HttpEquivalent.post;
import static org.consulkv.consulrpc.api.HttpEquivalent.put;

import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consulrpc.api.HttpEquivalent;
import org.consulkv.consulrpc.route.InternalRoutes;
import org.consulkv.server.security.acl.AclResolver;

/// Access control: its API, and the calls with which an agent resolves a token for its own
/// endpoints.
final class AclMethods {
  private static final String TOKEN = "/v1/acl/token/";
  private static final String POLICY = "/v1/acl/policy/";
  private static final String ROLE = "/v1/acl/role/";
  private static final String AUTH_METHOD = "/v1/acl/auth-method/";
  private static final String BINDING_RULE = "/v1/acl/binding-rule/";

  private AclMethods() {}

  /// Adds the methods. Without access control they all fail with the text that makes an agent
  /// switch off its own. No other failure may have this text.
  static void addTo(Methods all, boolean enabled) {
    Methods methods = enabled ? all : all.refusing("ACL support disabled");
    addResolution(methods);
    addTokens(methods);
    addPoliciesAndRoles(methods);
    addLogin(methods);
    addLegacyTokens(methods);
    methods.plain("ACL.ReplicationStatus", call -> call.send(get("/v1/acl/replication")));
    methods.plain(
        "ACL.Authorize",
        call -> call.send(post("/v1/internal/acl/authorize"), call.field("Requests")));
  }

  private static void addResolution(Methods methods) {
    methods.on("ACL.TokenRead", AclMethods::readToken);
    methods.on(
        "ACL.PolicyResolve",
        call -> resolve(call, InternalRoutes.OWN_POLICIES, "PolicyIDs", "Policies"));
    methods.on(
        "ACL.RoleResolve", call -> resolve(call, InternalRoutes.OWN_ROLES, "RoleIDs", "Roles"));
    methods.on(
        "ACL.GetPolicy",
        call ->
            call.sendAs(call.text("ACL"), get(InternalRoutes.OWN_PREFIX_RULES), _ -> false)
                .thenApply(Answer::inline));
  }

  private static CompletableFuture<ObjectNode> resolve(
      Call call, String path, String ids, String field) {
    HttpEquivalent request = get(path);
    call.field(ids).forEach(id -> request.always("id", id.asText()));
    return call.send(request).thenApply(answer -> answer.as(field));
  }

  /// An unknown token is no failure. The agent decides on `SourceDatacenter` whether a local token
  /// is valid: this datacenter resolves no local token of another one.
  private static CompletableFuture<ObjectNode> readToken(Call call) {
    String id = call.text("TokenID");
    CompletableFuture<Answer> read =
        switch (call.text("TokenIDType")) {
          case "accessor" -> call.read(get(TOKEN).named(id));
          case "secret" -> ownToken(call, id);
          default -> throw call.unknown("TokenIDType");
        };
    return read.thenApply(answer -> {
      ObjectNode reply = answer.meta().put("SourceDatacenter", call.datacenter());
      if (answer.head().status() == 200 && answer.tree() instanceof ObjectNode found) {
        // The agent ignores the rules of a token from before Consul 1.4 unless it has a type.
        found.put("Type", found.has("Rules") ? "client" : "");
        reply.put("Redacted", found.path("SecretID").asText().equals("<hidden>"));
        reply.set("Token", found);
      }
      return reply;
    });
  }

  /// Reads a token by its secret. The answer has status 403 if it does not exist.
  private static CompletableFuture<Answer> ownToken(Call call, String secret) {
    return call.sendAs(
        secret,
        call.withOptions(get(TOKEN + "self")),
        it -> it.status() == 403 && it.body().toUtf8().strip().endsWith(AclResolver.NOT_FOUND));
  }

  private static void addTokens(Methods methods) {
    methods.plain(
        "ACL.BootstrapTokens",
        call -> call.send(put("/v1/acl/bootstrap"), call.only("BootstrapSecret")));
    methods
        .withBodies()
        .plain(
            "ACL.TokenSet",
            call ->
                call.send(
                    call.flag("Create") ? put("/v1/acl/token") : put(TOKEN).named(accessor(call)),
                    call.fields("ACLToken")));
    methods.plain(
        "ACL.TokenClone",
        call ->
            call.send(
                put(TOKEN).named(accessor(call) + "/clone"),
                call.fields("ACLToken").deepCopy().retain("Description")));
    addDelete(methods, "ACL.TokenDelete", TOKEN, "TokenID");
    methods.read(
        "ACL.TokenList",
        "Tokens",
        call ->
            get("/v1/acl/tokens")
                .with("policy", call.text("Policy"))
                .with("role", call.text("Role"))
                .with("authmethod", call.text("AuthMethod"))
                .with("servicename", call.text("ServiceName")));
  }

  private static String accessor(Call call) {
    return call.field("ACLToken").path("AccessorID").asText();
  }

  private static void addPoliciesAndRoles(Methods methods) {
    methods.read("ACL.PolicyRead", "Policy", call -> byIdOrName(call, POLICY, "Policy"));
    methods.read("ACL.PolicyList", "Policies", _ -> get("/v1/acl/policies"));
    addSet(methods, "Policy", POLICY);
    addDelete(methods, "ACL.PolicyDelete", POLICY, "PolicyID");
    methods.read("ACL.RoleRead", "Role", call -> byIdOrName(call, ROLE, "Role"));
    methods.read(
        "ACL.RoleList", "Roles", call -> get("/v1/acl/roles").with("policy", call.text("Policy")));
    addSet(methods, "Role", ROLE);
    addDelete(methods, "ACL.RoleDelete", ROLE, "RoleID");
  }

  private static void addLogin(Methods methods) {
    methods.read(
        "ACL.AuthMethodRead",
        "AuthMethod",
        call -> get(AUTH_METHOD).named(call.text("AuthMethodName")));
    methods.read("ACL.AuthMethodList", "AuthMethods", _ -> get("/v1/acl/auth-methods"));
    addSet(methods, "AuthMethod", AUTH_METHOD);
    methods.plain(
        "ACL.AuthMethodDelete",
        call -> call.send(delete(AUTH_METHOD).named(call.text("AuthMethodName"))));
    methods.read(
        "ACL.BindingRuleRead",
        "BindingRule",
        call -> get(BINDING_RULE).named(call.text("BindingRuleID")));
    methods.read(
        "ACL.BindingRuleList",
        "BindingRules",
        call -> get("/v1/acl/binding-rules").with("authmethod", call.text("AuthMethod")));
    addSet(methods, "BindingRule", BINDING_RULE);
    methods.plain(
        "ACL.BindingRuleDelete",
        call -> call.send(delete(BINDING_RULE).named(call.text("BindingRuleID"))));
    methods.plain("ACL.Login", call -> call.send(post("/v1/acl/login"), call.fields("Auth")));
    methods.plain("ACL.Logout", call -> call.send(post("/v1/acl/logout")));
  }

  /// Their secrets are in bodies, because the audit log records paths.
  private static void addLegacyTokens(Methods methods) {
    methods
        .withBodies()
        .on(
            "ACL.Apply",
            call ->
                switch (call.text("Op")) {
                  case "set" ->
                      call.send(put(InternalRoutes.LEGACY_TOKENS), call.fields("ACL"))
                          .thenApply(answer -> answer.tree().path("ID"));
                  case "delete" ->
                      call.send(delete(InternalRoutes.LEGACY_TOKENS), call.fields("ACL"))
                          .thenApply(_ -> NullNode.getInstance());
                  default -> throw call.unknown("Op");
                });
    methods.read(
        "ACL.Get",
        "ACLs",
        call -> post(InternalRoutes.LEGACY_TOKEN).body(Bytes.utf8(call.text("ACL"))));
    methods.read("ACL.List", "ACLs", _ -> get(InternalRoutes.LEGACY_TOKENS));
    methods.on(
        "ACL.Bootstrap",
        call ->
            call.send(put("/v1/acl/bootstrap"))
                .thenApply(answer -> ((ObjectNode) answer.tree()).put("Type", "management")));
  }

  private static HttpEquivalent byIdOrName(Call call, String path, String kind) {
    String id = call.text(kind + "ID");
    return id.isEmpty() ? get(path + "name/").named(call.text(kind + "Name")) : get(path).named(id);
  }

  /// An entry without an id is created.
  private static void addSet(Methods methods, String kind, String path) {
    methods
        .withBodies()
        .plain(
            "ACL." + kind + "Set",
            call ->
                call.send(
                    put(path).named(call.field(kind).path("ID").asText()), call.fields(kind)));
  }

  /// Replies with the id. Agents do not use the reply.
  private static void addDelete(Methods methods, String name, String path, String id) {
    methods.on(
        name, call -> call.send(delete(path).named(call.text(id))).thenApply(_ -> call.field(id)));
  }
}
