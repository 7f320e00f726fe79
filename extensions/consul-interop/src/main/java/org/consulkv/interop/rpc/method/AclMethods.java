package org.consulkv.interop.rpc.method;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.base.release.ConsulRelease;
import org.consulkv.base.text.Redaction;
import org.consulkv.config.AgentConfig;
import org.consulkv.login.server.AuthMethodOperations;
import org.consulkv.login.server.LoginOperations;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.format.json.JsonType.Writer;
import org.consulkv.server.security.acl.AclJson;
import org.consulkv.server.security.acl.BootstrapReset;
import org.consulkv.server.security.acl.LegacyTokens;
import org.consulkv.server.security.acl.NewToken;
import org.consulkv.server.security.acl.OwnGrants;
import org.consulkv.server.security.acl.PermissionCheck;
import org.consulkv.server.security.acl.PolicyOperations;
import org.consulkv.server.security.acl.PrefixRules;
import org.consulkv.server.security.acl.RoleOperations;
import org.consulkv.server.security.acl.TokenReads;
import org.consulkv.server.security.acl.TokenView;
import org.consulkv.server.security.acl.TokenWrites;
import org.consulkv.server.security.replication.ReplicationStatus;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries.TokenFilter;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Token;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// Access control: its API, and the calls with which an agent resolves a token for its own
/// endpoints.
final class AclMethods {
  private static final Writer<Optional<TokenView>> TOKEN = Answer.orNil(AclJson.TOKEN::write);

  private static final Writer<Optional<TokenReads.ExpandedToken>> EXPANDED =
      Answer.orNil(AclJson.EXPANDED_TOKEN::write);

  /// The fields of an expanded token that a reply has beside the token.
  private static final List<String> EXPANSION =
      List.of(
          "ExpandedPolicies",
          "ExpandedRoles",
          "AgentACLDefaultPolicy",
          "AgentACLDownPolicy",
          "ResolvedByAgent");

  /// Agents of this release and later may apply their default policy in place of a token's own
  /// rules.
  private static final ConsulRelease NO_LEGACY_RULES = ConsulRelease.line(15);

  private AclMethods() {}

  /// Adds the methods. Without access control they all fail with the text that makes an agent
  /// switch off its own. No other failure may have this text.
  static void addTo(Methods methods) {
    addResolution(methods);
    addTokens(methods);
    addPoliciesAndRoles(methods);
    addLogin(methods);
    addLegacyTokens(methods);
    methods
        .query(
            "ACL.ReplicationStatus",
            call -> call.run(new ReplicationStatus.Get(), ReplicationStatus.JSON::write))
        .open();
    methods.query("ACL.Authorize", AclMethods::authorize);
    if (!methods.agent.config().acl().enabled()) {
      methods.refuseAll("ACL.", "ACL support disabled");
    }
  }

  /// These answer from the state of any server, so that agents keep deciding without a leader.
  private static void addResolution(Methods methods) {
    methods
        .query("ACL.TokenRead", AclMethods::readToken)
        .authenticatedBy(
            call -> call.head().path(isBySecret(call) ? "TokenID" : "Token").asString(""))
        .openIf(AclMethods::isBySecret);
    methods.query(
        "ACL.PolicyResolve",
        call ->
            call.answer(
                    call.run(new OwnGrants.Policies(Call.texts(call.field("PolicyIDs")))),
                    OwnGrants.POLICY.list()::write)
                .thenApply(answer -> answer.as("Policies")));
    methods.query(
        "ACL.RoleResolve",
        call ->
            call.answer(
                    call.run(new OwnGrants.Roles(Call.texts(call.field("RoleIDs")))),
                    AclJson.ROLE.list()::write)
                .thenApply(answer -> answer.as("Roles")));
    methods
        .query(
            "ACL.GetPolicy",
            call ->
                call.answer(
                        call.run(new PrefixRules.Get(call.agent().config().acl().tokenTtl())),
                        Json::value)
                    .thenApply(Answer::inline))
        .authenticatedBy(call -> call.head().path("ACL").asString(""));
  }

  private static boolean isBySecret(Call call) {
    return call.head().path("TokenIDType").asString("").equals("secret");
  }

  /// An unknown token is no failure. The agent decides on `SourceDatacenter` whether a local token
  /// is valid: this datacenter resolves no local token of another one.
  private static CompletableFuture<ObjectNode> readToken(Call call) {
    CompletableFuture<Answer> read =
        switch (call.text("TokenIDType")) {
          case "accessor" -> tokenByAccessor(call);
          case "secret" -> ownToken(call);
          default -> throw call.unknown("TokenIDType");
        };
    return read.thenApply(answer -> {
      ObjectNode reply =
          answer
              .meta()
              .put(
                  "SourceDatacenter",
                  call.text("Datacenter").isEmpty() ? call.sent.origin() : call.text("Datacenter"));
      if (answer.tree() instanceof ObjectNode found) {
        if (isBySecret(call)
            && !found.path("Rules").asString("").isEmpty()
            && call.isAtLeast(NO_LEGACY_RULES)) {
          throw new ApiException(
              ErrorKind.FORBIDDEN,
              "Permission denied: this agent would ignore the rules of a token from before Consul"
                  + " 1.4. Replace the token");
        }
        // The agent ignores the rules of a token from before Consul 1.4 unless it has a type.
        found.put("Type", found.has("Rules") ? "client" : "");
        reply.put("Redacted", found.path("SecretID").asString("").equals(Redaction.HIDDEN));
        EXPANSION.stream().filter(found::has).forEach(name -> reply.set(name, found.remove(name)));
        reply.set("Token", found);
      }
      return reply;
    });
  }

  private static CompletableFuture<Answer> tokenByAccessor(Call call) {
    AclId accessor = id(call.field("TokenID"), "token");
    if (!call.flag("Expanded")) {
      return call.read(new TokenReads.Get(accessor), TOKEN);
    }
    AgentConfig config = call.agent().config();
    var policy =
        new TokenReads.AgentPolicy(
            config.node().name(), config.acl().defaultPolicy(), config.acl().downPolicy());
    return call.read(new TokenReads.Expand(accessor, policy), EXPANDED);
  }

  /// Only a token that exists can wait for changes, and its deletion ends the wait.
  private static CompletableFuture<Answer> ownToken(Call call) {
    if (call.flag("Expanded")) {
      throw ApiException.refused("Expanded: read the token by its accessor, with acl:read");
    }
    var own = new TokenReads.Own(call.secret());
    return call.readNow(own, TOKEN)
        .thenCompose(first ->
            first.isMissing()
                ? readAfterRefresh(call, own)
                : CompletableFuture.completedFuture(first))
        .thenCompose(now -> {
          if (now.isMissing() || !call.blocks()) {
            return CompletableFuture.completedFuture(now);
          }
          return call.authenticate()
              .thenCompose(admitted -> call.read(admitted, own, TOKEN))
              .exceptionallyCompose(failure -> readUnlessFailed(call, own, failure));
        });
  }

  /// An agent caches that a token is missing, and its read is stale. So the gateway first
  /// authenticates the token: it refreshes an unknown one, and denies nothing until a leader has
  /// confirmed this server's state.
  private static CompletableFuture<Answer> readAfterRefresh(Call call, TokenReads.Own own) {
    return call.authenticate()
        .handle((_, failure) -> Optional.ofNullable(failure))
        .thenCompose(failure -> readUnlessFailed(call, own, failure.orElse(null)));
  }

  /// A denial is no error here: the reply says that the token does not exist.
  private static CompletableFuture<Answer> readUnlessFailed(
      Call call, TokenReads.Own own, @Nullable Throwable failure) {
    return failure == null || PermissionDeniedException.isDenial(AsyncErrors.cause(failure))
        ? call.readNow(own, TOKEN)
        : CompletableFuture.failedFuture(failure);
  }

  private static CompletableFuture<JsonNode> authorize(Call call) {
    List<PermissionCheck> checks = new ArrayList<>();
    call.field("Requests")
        .forEach(each -> checks.add(call.decode(each, AclJson.PERMISSION_CHECK::read)));
    return call.answer(
            CompletableFuture.completedFuture(PermissionCheck.answer(call.caller(), checks)),
            AclJson.PERMISSION_CHECK.list()::write)
        .thenApply(Answer::value);
  }

  private static void addTokens(Methods methods) {
    methods.write("ACL.BootstrapTokens", call -> bootstrap(call).thenApply(Answer::value)).open();
    methods
        .write(
            "ACL.TokenSet",
            call -> {
              JsonNode accessor = call.field("ACLToken").path("AccessorID");
              NewToken token = call.decode(call.fields("ACLToken"), AclJson.NEW_TOKEN::read);
              return call.run(
                  call.flag("Create") || accessor.isMissingNode()
                      ? new TokenWrites.Create(token)
                      : new TokenWrites.Update(TokenWrites.accessor(accessor.asString("")), token),
                  AclJson.TOKEN::write);
            })
        .withBodies();
    methods.write(
        "ACL.TokenClone",
        call -> {
          JsonNode token = call.field("ACLToken");
          return call.run(
              new TokenWrites.Clone(
                  TokenWrites.accessor(token.path("AccessorID").asString("")),
                  token.path("Description").asString("")),
              AclJson.TOKEN::write);
        });
    addDelete(methods, "Token", "token", TokenWrites.Delete::new);
    methods.read(
        "ACL.TokenList",
        "Tokens",
        AclJson.TOKEN.list()::write,
        call ->
            new TokenReads.All(
                new TokenFilter(link(call, "Policy"), link(call, "Role"), call.text("AuthMethod")),
                call.text("ServiceName")));
  }

  private static CompletableFuture<Answer> bootstrap(Call call) {
    var bootstrap =
        new BootstrapReset(call.agent().config().process().dataDir(), call.text("BootstrapSecret"));
    return call.answer(call.run(bootstrap), AclJson.BOOTSTRAP_TOKEN::write);
  }

  /// An entry without an id is created.
  private static void addPoliciesAndRoles(Methods methods) {
    methods.read(
        "ACL.PolicyRead",
        "Policy",
        Answer.orNil(AclJson.POLICY::write),
        call ->
            call.text("PolicyID").isEmpty()
                ? new PolicyOperations.Named(call.required("PolicyName"))
                : new PolicyOperations.Get(id(call.field("PolicyID"), "policy")));
    methods.read(
        "ACL.PolicyList",
        "Policies",
        AclJson.LISTED_POLICY.list()::write,
        _ -> new PolicyOperations.All());
    methods
        .write(
            "ACL.PolicySet",
            call -> {
              JsonNode id = call.field("Policy").path("ID");
              var policy = call.decode(call.fields("Policy"), AclJson.NEW_POLICY::read);
              var stored =
                  call.run(
                      id.isMissingNode()
                          ? new PolicyOperations.Create(policy)
                          : new PolicyOperations.Update(id(id, "policy"), policy));
              return call.answer(
                      stored.thenApply(written -> {
                        var _ = PolicyOperations.logWarnings(written);
                        return written;
                      }),
                      AclJson.POLICY::write)
                  .thenApply(Answer::value);
            })
        .withBodies();
    addDelete(methods, "Policy", "policy", PolicyOperations.Delete::new);

    methods.read(
        "ACL.RoleRead",
        "Role",
        Answer.orNil(AclJson.ROLE::write),
        call ->
            call.text("RoleID").isEmpty()
                ? new RoleOperations.Named(call.required("RoleName"))
                : new RoleOperations.Get(id(call.field("RoleID"), "role")));
    methods.read(
        "ACL.RoleList",
        "Roles",
        AclJson.ROLE.list()::write,
        call -> new RoleOperations.All(link(call, "Policy")));
    methods
        .write(
            "ACL.RoleSet",
            call -> {
              JsonNode id = call.field("Role").path("ID");
              var role = call.decode(call.fields("Role"), AclJson.NEW_ROLE::read);
              return call.run(
                  id.isMissingNode()
                      ? new RoleOperations.Create(role)
                      : new RoleOperations.Update(id(id, "role"), role),
                  AclJson.ROLE::write);
            })
        .withBodies();
    addDelete(methods, "Role", "role", RoleOperations.Delete::new);
  }

  private static void addLogin(Methods methods) {
    methods.read(
        "ACL.AuthMethodRead",
        "AuthMethod",
        Answer.orNil(AclJson.AUTH_METHOD::write),
        call -> new AuthMethodOperations.Get(call.required("AuthMethodName")));
    methods.read(
        "ACL.AuthMethodList",
        "AuthMethods",
        AclJson.LISTED_AUTH_METHOD.list()::write,
        _ -> new AuthMethodOperations.All());
    methods.write("ACL.AuthMethodSet", AclMethods::setAuthMethod).withBodies();
    methods.write(
        "ACL.AuthMethodDelete",
        call -> confirm(call, new AuthMethodOperations.Delete(call.required("AuthMethodName"))));

    methods.read(
        "ACL.BindingRuleRead",
        "BindingRule",
        Answer.orNil(AclJson.BINDING_RULE::write),
        call -> new AuthMethodOperations.GetRule(id(call.field("BindingRuleID"), "binding rule")));
    methods.read(
        "ACL.BindingRuleList",
        "BindingRules",
        AclJson.BINDING_RULE.list()::write,
        call -> new AuthMethodOperations.Rules(call.text("AuthMethod")));
    methods
        .write(
            "ACL.BindingRuleSet",
            call -> {
              JsonNode id = call.field("BindingRule").path("ID");
              BindingRule rule =
                  call.decode(call.fields("BindingRule"), AclJson.BINDING_RULE::read);
              return call.run(
                  id.isMissingNode()
                      ? new AuthMethodOperations.CreateRule(rule)
                      : new AuthMethodOperations.UpdateRule(id(id, "binding rule"), rule),
                  AclJson.BINDING_RULE::write);
            })
        .withBodies();
    methods.write(
        "ACL.BindingRuleDelete",
        call ->
            confirm(
                call,
                new AuthMethodOperations.DeleteRule(
                    id(call.field("BindingRuleID"), "binding rule"))));

    methods
        .write(
            "ACL.Login",
            call ->
                call.run(
                    new LoginOperations.Login(
                        call.decode(call.fields("Auth"), LoginOperations.Credentials.JSON::read),
                        call.sent.agent().ip()),
                    AclJson.TOKEN::write))
        .open();
    methods
        .write("ACL.Logout", call -> confirm(call, new LoginOperations.Logout(call.secret())))
        .open();
  }

  private static CompletableFuture<JsonNode> setAuthMethod(Call call) {
    AuthMethod method = call.decode(call.fields("AuthMethod"), AclJson.AUTH_METHOD::read);
    return call.run(new AuthMethodOperations.Put(method), AclJson.AUTH_METHOD::write);
  }

  /// Tokens in the form of before Consul 1.4.
  private static void addLegacyTokens(Methods methods) {
    Writer<List<Token>> tokens = LegacyTokens.JSON.list()::write;
    methods
        .write(
            "ACL.Apply",
            call -> {
              LegacyTokens.Put put = call.decode(call.fields("ACL"), LegacyTokens.PUT::read);
              return switch (call.text("Op")) {
                case "set" ->
                    call.run(put).<JsonNode>thenApply(token -> StringNode.valueOf(token.secret()));
                case "delete" ->
                    call.run(new LegacyTokens.Delete(put.secret())).thenApply(Answer::nothing);
                default -> throw call.unknown("Op");
              };
            })
        .withBodies();
    methods.read("ACL.Get", "ACLs", tokens, call -> new LegacyTokens.Get(call.text("ACL")));
    methods.read("ACL.List", "ACLs", tokens, _ -> new LegacyTokens.All());
    methods
        .write(
            "ACL.Bootstrap",
            call ->
                bootstrap(call)
                    .thenApply(answer -> ((ObjectNode) answer.tree()).put("Type", "management")))
        .open();
  }

  /// Replies with the id. Agents do not use the reply.
  private static void addDelete(
      Methods methods, String type, String kind, Function<AclId, Action<Void>> delete) {
    methods.write(
        "ACL." + type + "Delete",
        call -> {
          JsonNode id = call.field(type + "ID");
          return call.run(delete.apply(id(id, kind))).thenApply(_ -> id);
        });
  }

  private static CompletableFuture<JsonNode> confirm(Call call, Action<Void> write) {
    return call.run(write).thenApply(_ -> BooleanNode.TRUE);
  }

  private static AclId id(JsonNode field, String kind) {
    return AclJson.parseId(field.asString(""), "failed acl " + kind + " lookup");
  }

  /// The id in a field that selects from a list.
  private static Optional<AclId> link(Call call, String field) {
    return Optional.of(call.text(field))
        .filter(id -> !id.isEmpty())
        .map(id -> AclJson.parseId(id, "failed acl lookup by " + field));
  }
}
