package org.consulkv.http.acl;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.Routes;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.json.JsonObject;
import org.consulkv.server.json.JsonReader;
import org.consulkv.server.login.AuthMethods;
import org.consulkv.server.login.OidcRequest;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.radix.WatchSet;

/// Login in the browser: `/v1/acl/oidc/auth-url`, `/v1/acl/oidc/callback`, and the auth methods
/// that a login page offers. The leader answers both steps, because it keeps the pending logins.
final class OidcRoutes {
  /// Bounds the memory of a pending login.
  private static final int MAX_BEGIN_BYTES = 8 * 1024;

  /// Bounds what a caller without a token can make a server send to the provider.
  private static final int MAX_CALLBACK_BYTES = 32 * 1024;

  private static final String MALFORMED = "Failed to decode request body";

  private final AclRequests requests;
  private final LoginRoutes logins;
  private final AuthMethods methods;
  private final Executor mayBlock;

  OidcRoutes(AclRequests requests, LoginRoutes logins, AuthMethods methods, Executor mayBlock) {
    this.requests = requests;
    this.logins = logins;
    this.methods = methods;
    this.mayBlock = mayBlock;
  }

  void addTo(Routes routes) {
    routes.at("/v1/acl/oidc/auth-url").on("POST", Guard.NONE, this::begin, MAX_BEGIN_BYTES);
    routes.at("/v1/acl/oidc/callback").on("POST", Guard.NONE, this::complete, MAX_CALLBACK_BYTES);
    routes.at("/v1/internal/ui/oidc-auth-methods").on("GET", Guard.NONE, this::list);
  }

  private record Begin(String authMethod, OidcRequest request) {
    static Begin read(byte[] body, String source) throws JsonDecodeException {
      JsonObject fields =
          JsonObject.of(JsonReader.read(body))
              .onlyKnows(List.of("AuthMethod", "RedirectURI", "ClientNonce", "Meta"));
      String description =
          LoginRoutes.description("token created via OIDC login", fields.textMap("Meta"));
      return new Begin(
          required(fields, "AuthMethod"),
          new OidcRequest(
              required(fields, "RedirectURI"), fields.text("ClientNonce"), description, source));
    }
  }

  private record Callback(String authMethod, String state, String code, String clientNonce) {
    static Callback read(byte[] body) throws JsonDecodeException {
      JsonObject fields =
          JsonObject.of(JsonReader.read(body))
              .onlyKnows(List.of("AuthMethod", "State", "Code", "ClientNonce"));
      return new Callback(
          required(fields, "AuthMethod"),
          required(fields, "State"),
          required(fields, "Code"),
          fields.text("ClientNonce"));
    }
  }

  private static String required(JsonObject fields, String name) throws JsonDecodeException {
    String value = fields.text(name);
    if (value.isEmpty()) {
      throw AclRequests.badRequest("Missing " + name);
    }
    return value;
  }

  private void begin(ApiCall call) {
    Begin given = AclRequests.body(call, body -> Begin.read(body, call.clientIp()), MALFORMED);
    requests.afterBarrier(
        call,
        () -> {
          AuthMethod method = logins.authMethod(given.authMethod());
          call.follow(
              CompletableFuture.supplyAsync(
                  () -> methods.beginOidc(method, given.request()), mayBlock),
              url ->
                  call.json(json -> {
                    json.writeStartObject();
                    json.writeStringField("AuthURL", url);
                    json.writeEndObject();
                  }));
        });
  }

  private void complete(ApiCall call) {
    Callback given = AclRequests.body(call, Callback::read, MALFORMED);
    String client = call.clientIp();
    logins.createToken(
        call,
        given.authMethod(),
        (method, rules) ->
            methods.completeOidc(
                method, rules, given.state(), given.code(), given.clientNonce(), client));
  }

  private void list(ApiCall call) {
    requests.afterBarrier(call, () -> call.json(this::writeNames));
  }

  private void writeNames(JsonGenerator json) throws IOException {
    json.writeStartArray();
    for (AuthMethod method : AclQueries.authMethods(requests.state(), WatchSet.NONE).value()) {
      if (method.type().equals(AuthMethods.OIDC)) {
        json.writeStartObject();
        json.writeStringField("Name", method.name());
        json.writeStringField("DisplayName", method.displayName());
        json.writeEndObject();
      }
    }
    json.writeEndArray();
  }
}
