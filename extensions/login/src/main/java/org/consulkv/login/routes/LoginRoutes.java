package org.consulkv.login.routes;

import static org.consulkv.http.security.acl.AclRequests.MALFORMED_BODY;
import static org.consulkv.http.security.acl.AclRequests.withBody;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.security.acl.AclRequests;
import org.consulkv.login.server.LoginOperations;
import org.consulkv.login.server.LoginOperations.Credentials;
import org.consulkv.login.server.LoginOperations.OidcCallback;
import org.consulkv.login.server.LoginOperations.OidcStart;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.server.security.acl.AclJson;

/// `/v1/acl/login`, `/v1/acl/logout`, `/v1/acl/oidc`, and the auth methods that a login page
/// offers.
public final class LoginRoutes {
  /// Bounds the memory of a pending login.
  private static final int MAX_BEGIN_BYTES = 8 * 1024;

  /// Bounds what a caller without a token can make a server send to the provider.
  private static final int MAX_CALLBACK_BYTES = 32 * 1024;

  private static final JsonType<String> AUTH_URL = TEXT.inside("AuthURL");

  private LoginRoutes() {}

  public static void addTo(Routes routes) {
    var login = withBody(Credentials.JSON, MALFORMED_BODY, LoginRoutes::login);
    var begin = withBody(OidcStart.JSON, MALFORMED_BODY, LoginRoutes::begin);
    var complete = withBody(OidcCallback.JSON, MALFORMED_BODY, LoginRoutes::complete);
    Route.Endpoint logout =
        request ->
            AclRequests.delete(request, new LoginOperations.Logout(request.effectiveToken()));
    routes.define(ApiType.LOGIN, Credentials.JSON);
    routes.define(ApiType.OIDC_REQUEST, OidcStart.JSON);
    routes.define(ApiType.OIDC_CALLBACK, OidcCallback.JSON);
    routes
        .at("/v1/acl/login")
        .on("POST", RouteGuard.NONE, login)
        .describe("logIn", "Exchange a bearer token of an auth method for a token", ApiType.TOKEN)
        .documentsBody(ApiType.LOGIN);
    routes
        .at("/v1/acl/logout")
        .on("POST", RouteGuard.NONE, logout)
        .describe("logOut", "Delete the token of a login", ApiType.BOOL);
    routes
        .at("/v1/acl/oidc/auth-url")
        .on("POST", RouteGuard.NONE, begin, MAX_BEGIN_BYTES)
        .describe("beginOidcLogin", "Begin a login with OpenID Connect", ApiType.OIDC_URL)
        .documentsBody(ApiType.OIDC_REQUEST);
    routes
        .at("/v1/acl/oidc/callback")
        .on("POST", RouteGuard.NONE, complete, MAX_CALLBACK_BYTES)
        .describe("completeOidcLogin", "Complete a login with OpenID Connect", ApiType.TOKEN)
        .documentsBody(ApiType.OIDC_CALLBACK);
    routes
        .at("/v1/internal/ui/oidc-auth-methods")
        .on("GET", RouteGuard.NONE, LoginRoutes::providers)
        .describe(
            "uiListOidcMethods", "List the auth methods for OpenID Connect", ApiType.OBJECT.list());
  }

  private static void login(ApiRequest request, Credentials given) {
    request.respond(new LoginOperations.Login(given, request.clientIp()), AclJson.TOKEN);
  }

  private static void begin(ApiRequest request, OidcStart given) {
    request.respond(new LoginOperations.BeginOidc(given, request.clientIp()), AUTH_URL);
  }

  private static void complete(ApiRequest request, OidcCallback given) {
    request.respond(new LoginOperations.CompleteOidc(given, request.clientIp()), AclJson.TOKEN);
  }

  private static void providers(ApiRequest request) {
    request.respond(new LoginOperations.OidcProviders(), LoginOperations.Provider.JSON.list());
  }
}
