package org.consulkv.http.acl;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import org.consulkv.http.audit.AuditResources;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.Routes;
import org.consulkv.server.acl.AclWrites;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.json.JsonObject;
import org.consulkv.server.json.JsonReader;
import org.consulkv.server.login.AuthMethods;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// `/v1/acl/login` and `/v1/acl/logout`. They need no permission but the credentials themselves.
final class LoginRoutes {
  private final AclRequests requests;
  private final AclWrites writes;
  private final AuthMethods methods;
  private final String datacenter;
  private final Executor mayBlock;

  LoginRoutes(
      AclRequests requests,
      AclWrites writes,
      AuthMethods methods,
      String datacenter,
      Executor mayBlock) {
    this.requests = requests;
    this.writes = writes;
    this.methods = methods;
    this.datacenter = datacenter;
    this.mayBlock = mayBlock;
  }

  void addTo(Routes routes, PrimaryRouting primary) {
    routes.at("/v1/acl/login").on("POST", Guard.NONE, this::login);
    routes
        .at("/v1/acl/logout")
        .on("POST", Guard.NONE, primary.unlessLocal(this::ownToken, this::logout));
    new OidcRoutes(requests, this, methods, mayBlock).addTo(routes);
  }

  /// The body of a login request.
  ///
  /// @param meta shown in the description of the token
  private record Credentials(String authMethod, String bearerToken, Map<String, String> meta) {
    static Credentials read(byte[] body) throws JsonDecodeException {
      JsonObject fields =
          JsonObject.of(JsonReader.read(body))
              .onlyKnows(List.of("AuthMethod", "BearerToken", "Meta"));
      Map<String, String> meta = fields.textMap("Meta");
      return new Credentials(
          fields.text("AuthMethod"), fields.text("BearerToken"), meta == null ? Map.of() : meta);
    }

    /// Without the token: this text may get into logs.
    @Override
    public String toString() {
      return "Credentials[authMethod=" + authMethod + "]";
    }
  }

  /// The description of a token: how it was created, and the metadata of the login.
  static String description(String created, @Nullable Map<String, String> meta) {
    if (meta == null || meta.isEmpty()) {
      return created;
    }
    ObjectNode sorted = JsonNodeFactory.instance.objectNode();
    new TreeMap<>(meta).forEach(sorted::put);
    return created + ": " + sorted;
  }

  private void login(ApiCall call) {
    Credentials given = AclRequests.body(call, Credentials::read, "Failed to decode request body");
    String description = description("token created via login", given.meta());
    String client = call.clientIp();
    createToken(
        call,
        given.authMethod(),
        (method, rules) ->
            new AuthMethods.Accepted(
                description, methods.login(method, rules, given.bearerToken(), client)));
  }

  /// Responds with a new token if `verifier`, which may block, accepts the login.
  void createToken(
      ApiCall call,
      String methodName,
      BiFunction<AuthMethod, List<BindingRule>, AuthMethods.Accepted> verifier) {
    requests.afterBarrier(
        call,
        () -> {
          AuthMethod method = authMethod(methodName);
          call.auditResources(() -> List.of(AuditResources.of(method)));
          List<BindingRule> rules =
              AclQueries.bindingRules(requests.state(), WatchSet.NONE, method.name()).value();
          call.follow(
              CompletableFuture.supplyAsync(() -> verifier.apply(method, rules), mayBlock)
                  .thenCompose(login ->
                      writes.login(method, login.description(), login.bindings(), datacenter)),
              token -> {
                call.auditResources(
                    () -> List.of(AuditResources.of(method), AuditResources.of(token)));
                call.json(json -> AclJson.token(json, TokenView.of(requests.state(), token, true)));
              });
        });
  }

  /// @throws ApiException if there is no such auth method
  AuthMethod authMethod(String name) {
    return AclQueries.authMethod(requests.state(), WatchSet.NONE, name)
        .value()
        .orElseThrow(() ->
            new ApiException(
                ErrorKind.FORBIDDEN, "ACL not found: auth method \"" + name + "\" not found"));
  }

  /// Deletes the caller's token if a login created it.
  private void logout(ApiCall call) {
    requests.afterBarrier(
        call,
        () -> {
          Token token = ownToken(call).orElseThrow(AclRequests::notFound);
          if (token.authMethod().isEmpty()) {
            throw new ApiException(ErrorKind.FORBIDDEN, "Permission denied");
          }
          call.follow(
              writes.deleteToken(token.accessor()),
              _ -> call.json(json -> json.writeBoolean(true)));
        });
  }

  private Optional<Token> ownToken(ApiCall call) {
    return AclQueries.tokenBySecret(requests.state(), WatchSet.NONE, call.effectiveToken()).value();
  }
}
