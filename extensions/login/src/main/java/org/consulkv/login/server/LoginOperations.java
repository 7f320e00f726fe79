package org.consulkv.login.server;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.server.security.acl.AclWrite;
import org.consulkv.server.security.acl.TokenView;
import org.consulkv.server.security.acl.TokenWrites;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Login and logout. They need no permission but the credentials themselves. The leader runs both
/// steps of a login in the browser, because it keeps the pending logins.
///
/// Each mapping reads a request body. `client` is the caller's IP address, and not in the body.
public final class LoginOperations {
  private LoginOperations() {}

  interface Open<R extends @Nullable Object> extends Action<R> {
    @Override
    default Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    default boolean needsCurrentState(Context context) {
      return true;
    }
  }

  /// @param meta shown in the description of the token
  public record Credentials(String authMethod, String bearerToken, Map<String, String> meta) {
    public static final JsonMapping<Credentials> JSON =
        JsonMapping.of(Credentials.class).field("AuthMethod").field("BearerToken").field("Meta");

    @Override
    public String toString() {
      return "Credentials[authMethod=" + authMethod + "]";
    }
  }

  /// Exchanges the bearer token of another system for a token.
  public record Login(Credentials given, String client) implements Open<TokenView> {
    @Override
    public CompletableFuture<TokenView> run(Context context) {
      String description = description("token created via login", given.meta());
      return createToken(
          context,
          given.authMethod(),
          (method, rules) ->
              new AuthMethods.Accepted(
                  description,
                  context
                      .capability(AuthMethods.class)
                      .login(method, rules, given.bearerToken(), client)));
    }
  }

  /// The start of a login in the browser; see [OidcRequest].
  public record OidcStart(
      String authMethod, String redirectUri, String clientNonce, Map<String, String> meta) {
    public static final JsonMapping<OidcStart> JSON =
        JsonMapping.of(OidcStart.class)
            .field("AuthMethod")
            .field("RedirectURI")
            .field("ClientNonce")
            .field("Meta");
  }

  /// Begins a login in the browser, and returns the URL to open.
  public record BeginOidc(OidcStart given, String client) implements Open<String> {
    @Override
    public void validate() {
      require(given.authMethod(), "AuthMethod");
      require(given.redirectUri(), "RedirectURI");
    }

    @Override
    public CompletableFuture<String> run(Context context) {
      AuthMethod method = authMethod(context, given.authMethod());
      String description = description("token created via OIDC login", given.meta());
      var request = new OidcRequest(given.redirectUri(), given.clientNonce(), description, client);
      return CompletableFuture.supplyAsync(
          () -> context.capability(AuthMethods.class).beginOidc(method, request),
          Thread::startVirtualThread);
    }
  }

  /// The parameters of the provider's redirect.
  public record OidcCallback(String authMethod, String state, String code, String clientNonce) {
    public static final JsonMapping<OidcCallback> JSON =
        JsonMapping.of(OidcCallback.class)
            .field("AuthMethod")
            .field("State")
            .field("Code")
            .field("ClientNonce");
  }

  public record CompleteOidc(OidcCallback given, String client) implements Open<TokenView> {
    @Override
    public void validate() {
      require(given.authMethod(), "AuthMethod");
      require(given.state(), "State");
      require(given.code(), "Code");
    }

    @Override
    public CompletableFuture<TokenView> run(Context context) {
      return createToken(
          context,
          given.authMethod(),
          (method, rules) ->
              context
                  .capability(AuthMethods.class)
                  .completeOidc(
                      method, rules, given.state(), given.code(), given.clientNonce(), client));
    }
  }

  /// The part of an auth method that a login page shows to everybody.
  public record Provider(String name, String displayName) {
    public static final JsonMapping<Provider> JSON =
        JsonMapping.of(Provider.class).field("Name").field("DisplayName");
  }

  /// Lists the auth methods for logins in the browser.
  public record OidcProviders() implements Open<List<Provider>> {
    @Override
    public Placement placement() {
      return Placement.HEALTHY_SERVER;
    }

    @Override
    public CompletableFuture<List<Provider>> run(Context context) {
      return completedFuture(
          AclQueries.authMethods(context.snapshot(), WatchSet.NONE).value().stream()
              .filter(method -> method.type().equals(AuthMethods.OIDC))
              .map(method -> new Provider(method.name(), method.displayName()))
              .toList());
    }
  }

  /// Deletes the token with this secret, if a login created it.
  public record Logout(String secret) implements Open<Void> {
    @Override
    public boolean belongsToPrimary(Context context) {
      return AclQueries.tokenBySecret(context.snapshot(), WatchSet.NONE, secret)
          .value()
          .filter(Token::local)
          .isEmpty();
    }

    @Override
    public CompletableFuture<Void> run(Context context) {
      Token token =
          AclQueries.tokenBySecret(context.snapshot(), WatchSet.NONE, secret)
              .value()
              .orElseThrow(AclResolver::notFound);
      if (token.authMethod().isEmpty()) {
        throw new ApiException(ErrorKind.FORBIDDEN, Denial.PHRASE);
      }
      return AclWrite.delete(context, new AclCommand.DeleteToken(token.accessor()));
    }

    @Override
    public String toString() {
      return "Logout[]";
    }
  }

  /// @param verifier accepts or refuses the login; may block
  private static CompletableFuture<TokenView> createToken(
      Context context,
      String methodName,
      BiFunction<AuthMethod, List<BindingRule>, AuthMethods.Accepted> verifier) {
    AuthMethod method = authMethod(context, methodName);
    AuditTrail audit = context.caller().audit();
    audit.concerns(() -> List.of(AclWrite.resource(method)));
    List<BindingRule> rules =
        AclQueries.bindingRules(context.snapshot(), WatchSet.NONE, method.name()).value();
    return CompletableFuture.supplyAsync(
            () -> verifier.apply(method, rules), Thread::startVirtualThread)
        .thenCompose(login ->
            TokenWrites.createForLogin(context, method, login.description(), login.bindings()))
        .thenApply(view -> {
          audit.concerns(() -> List.of(AclWrite.resource(method), AclWrite.resource(view.token())));
          return view;
        });
  }

  private static AuthMethod authMethod(Context context, String name) {
    return AclQueries.authMethod(context.snapshot(), WatchSet.NONE, name)
        .value()
        .orElseThrow(() ->
            new ApiException(
                ErrorKind.FORBIDDEN, "ACL not found: auth method \"" + name + "\" not found"));
  }

  /// The description of a token: how it was created, and the metadata of the login.
  private static String description(String created, Map<String, String> meta) {
    ObjectNode sorted = JsonNodeFactory.instance.objectNode();
    new TreeMap<>(meta).forEach(sorted::put);
    return meta.isEmpty() ? created : created + ": " + sorted;
  }

  private static void require(String value, String field) {
    if (value.isEmpty()) {
      throw AclWrite.badRequest("Missing " + field);
    }
  }
}
