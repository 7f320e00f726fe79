package org.consulkv.http.acl;

import static org.consulkv.http.acl.AclRequests.MALFORMED_BODY;
import static org.consulkv.http.acl.AclRequests.body;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Guard;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.server.security.acl.AclJson;
import org.consulkv.server.security.login.LoginOperations;

/// `/v1/acl/login`, `/v1/acl/logout`, `/v1/acl/oidc`, and the auth methods that a login page
/// offers.
final class LoginRoutes {
  /// Bounds the memory of a pending login.
  private static final int MAX_BEGIN_BYTES = 8 * 1024;

  /// Bounds what a caller without a token can make a server send to the provider.
  private static final int MAX_CALLBACK_BYTES = 32 * 1024;

  private static final JsonType<String> AUTH_URL = TEXT.inside("AuthURL");

  private LoginRoutes() {}

  static void addTo(Routes routes) {
    Route.Endpoint logout =
        request ->
            AclRequests.delete(request, new LoginOperations.Logout(request.effectiveToken()));
    routes
        .at("/v1/acl/login")
        .on("POST", Guard.NONE, LoginRoutes::login)
        .describe("logIn", "Exchange a bearer token of an auth method for a token", ApiType.TOKEN)
        .documentsBody(ApiType.LOGIN);
    routes
        .at("/v1/acl/logout")
        .on("POST", Guard.NONE, logout)
        .describe("logOut", "Delete the token of a login", ApiType.BOOL);
    routes
        .at("/v1/acl/oidc/auth-url")
        .on("POST", Guard.NONE, LoginRoutes::begin, MAX_BEGIN_BYTES)
        .describe("beginOidcLogin", "Begin a login with OpenID Connect", ApiType.OIDC_URL)
        .documentsBody(ApiType.OIDC_REQUEST);
    routes
        .at("/v1/acl/oidc/callback")
        .on("POST", Guard.NONE, LoginRoutes::complete, MAX_CALLBACK_BYTES)
        .describe("completeOidcLogin", "Complete a login with OpenID Connect", ApiType.TOKEN)
        .documentsBody(ApiType.OIDC_CALLBACK);
    routes
        .at("/v1/internal/ui/oidc-auth-methods")
        .on("GET", Guard.NONE, LoginRoutes::providers)
        .describe(
            "uiListOidcMethods", "List the auth methods for OpenID Connect", ApiType.OBJECT.list());
  }

  private static void login(ApiRequest request) {
    var given = body(request, LoginOperations.Credentials.JSON, MALFORMED_BODY);
    request.respond(new LoginOperations.Login(given, request.clientIp()), AclJson.TOKEN);
  }

  private static void begin(ApiRequest request) {
    var given = body(request, LoginOperations.OidcStart.JSON, MALFORMED_BODY);
    request.respond(new LoginOperations.BeginOidc(given, request.clientIp()), AUTH_URL);
  }

  private static void complete(ApiRequest request) {
    var given = body(request, LoginOperations.OidcCallback.JSON, MALFORMED_BODY);
    request.respond(new LoginOperations.CompleteOidc(given, request.clientIp()), AclJson.TOKEN);
  }

  private static void providers(ApiRequest request) {
    request.respond(new LoginOperations.OidcProviders(), LoginOperations.Provider.JSON.list());
  }
}
