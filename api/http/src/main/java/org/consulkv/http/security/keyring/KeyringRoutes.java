package org.consulkv.http.security.keyring;

import java.util.List;
import java.util.function.Consumer;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.membership.pool.KeyringOperations;
import org.consulkv.membership.pool.KeyringOperations.KeyringReport;
import org.consulkv.membership.pool.KeyringOperations.KeyringRequest;
import org.consulkv.membership.pool.KeyringOperations.KeyringRequest.KeyringAction;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.text.GoNumberParser;

/// The gossip encryption keys: `/v1/operator/keyring`.
public record KeyringRoutes(KeyringOperations keyrings) {

  private static final RouteGuard READ =
      RouteGuard.of("keyring:read", _ -> KeyringAction.LIST.permission());
  private static final RouteGuard WRITE =
      RouteGuard.of("keyring:write", _ -> KeyringAction.USE.permission());

  /// The body of a change.
  public record GossipKey(String key) {}

  public static final JsonMapping<GossipKey> KEY =
      JsonMapping.of(GossipKey.class).field("Key").accepts("Token");

  public void addTo(Routes routes) {
    routes
        .at("/v1/operator/keyring")
        .with(Route.Trait.LONG_RUNNING)
        .with(Route.Trait.FOR_OPERATORS)
        .on("GET", READ, this::list)
        .describe("listGossipKeys", "List the gossip keys", ApiType.KEYRING.list())
        .takes(Parameter.RELAY_FACTOR, Parameter.LOCAL_ONLY)
        .on("POST", WRITE, request -> change(request, KeyringAction.INSTALL))
        .describe("installGossipKey", "Install a gossip key")
        .takes(Parameter.RELAY_FACTOR)
        .documentsBody(ApiType.GOSSIP_KEY)
        .on("PUT", WRITE, request -> change(request, KeyringAction.USE))
        .describe("useGossipKey", "Change the primary gossip key")
        .takes(Parameter.RELAY_FACTOR)
        .documentsBody(ApiType.GOSSIP_KEY)
        .on("DELETE", WRITE, request -> change(request, KeyringAction.REMOVE))
        .describe("removeGossipKey", "Remove a gossip key")
        .takes(Parameter.RELAY_FACTOR)
        .documentsBody(ApiType.GOSSIP_KEY)
        .answeredBy(Placement.HEALTHY_SERVER);
  }

  private void list(ApiRequest request) {
    KeyringRequest body =
        new KeyringRequest(
            KeyringAction.LIST,
            "",
            relays(request),
            isLocalOnly(request),
            request.effectiveToken());
    run(
        request,
        body,
        reports -> request.json(json -> KeyringReport.JSON.list().write(json, reports)));
  }

  private void change(ApiRequest request, KeyringAction action) {
    request.decode(
        "Bad request: Request decode failed: ",
        KEY::read,
        body ->
            run(
                request,
                new KeyringRequest(
                    action,
                    body.key(),
                    relays(request),
                    isLocalOnly(request),
                    request.effectiveToken()),
                _ -> request.ok()));
  }

  private void run(ApiRequest request, KeyringRequest body, Consumer<List<KeyringReport>> then) {
    request.follow(keyrings.runOrFail(body), then);
  }

  private static int relays(ApiRequest request) {
    String text = request.query().first(Parameter.RELAY_FACTOR);
    if (text.isEmpty()) {
      return 0;
    }
    try {
      return GoNumberParser.integer("relay-factor", text);
    } catch (ApiException e) {
      throw ApiRequest.badRequest("Bad request: Error parsing relay factor: " + e.getMessage());
    }
  }

  private static boolean isLocalOnly(ApiRequest request) {
    String text = request.query().first(Parameter.LOCAL_ONLY);
    try {
      return !text.isEmpty() && GoNumberParser.bool("local-only", text);
    } catch (ApiException e) {
      throw ApiRequest.badRequest("Bad request: Error parsing local-only: " + e.getMessage());
    }
  }
}
