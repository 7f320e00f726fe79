package org.consulkv.http.keyring;

import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.JsonTypes.INT32;
import static org.consulkv.server.format.json.JsonTypes.TEXT;
import static org.consulkv.server.format.json.JsonTypes.TEXT_MAP;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Guard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.node.cluster.KeyringOperations;
import org.consulkv.node.cluster.KeyringOperations.KeyringReport;
import org.consulkv.node.cluster.KeyringOperations.KeyringRequest;
import org.consulkv.node.cluster.KeyringOperations.KeyringRequest.KeyringAction;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.text.GoNumberParser;

/// The gossip encryption keys: `/v1/operator/keyring`.
public final class KeyringRoutes {

  private static final Guard READ = guard("keyring:read", Permission.KEYRING_READ, "Reading");
  private static final Guard WRITE = guard("keyring:write", Permission.KEYRING_WRITE, "Modifying");

  public static final JsonMapping<KeyringReport> REPORT =
      JsonMapping.of(KeyringReport.class)
          .field("WAN")
          .field("Datacenter")
          .computed("Segment", TEXT, _ -> "")
          .field("Messages", TEXT_MAP, OMIT_EMPTY)
          .field("Keys", INT32.map())
          .field("PrimaryKeys", "primaries", INT32.map())
          .field("NumNodes", "nodes");

  /// The body of a change.
  public record GossipKey(String key) {}

  public static final JsonMapping<GossipKey> KEY =
      JsonMapping.of(GossipKey.class).field("Key").accepts("Token");

  private final KeyringOperations keyrings;

  public KeyringRoutes(KeyringOperations keyrings) {
    this.keyrings = keyrings;
  }

  /// As in Consul, a denial has the status 500.
  private static Guard guard(String needs, Permission permission, String verb) {
    return Guard.of(
        needs, _ -> permission.deniedWith(ErrorKind.REFUSED, verb + " keyring denied by ACLs"));
  }

  public void addTo(Routes routes) {
    routes
        .at("/v1/operator/keyring")
        .on("GET", READ, this::list)
        .describe("listGossipKeys", "List the gossip keys", ApiType.KEYRING.list())
        .takes(Parameter.RELAY_FACTOR, Parameter.LOCAL_ONLY)
        .on("POST", WRITE, request -> change(request, KeyringAction.INSTALL))
        .describe("installGossipKey", "Install a gossip key")
        .takes(Parameter.RELAY_FACTOR)
        .documentsBody(ApiType.GOSSIP_KEY)
        .on("PUT", WRITE, request -> change(request, KeyringAction.USE))
        .describe("useGossipKey", "Encrypt with an installed gossip key")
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
    run(request, body, reports -> request.json(json -> REPORT.list().write(json, reports)));
  }

  private void change(ApiRequest request, KeyringAction action) {
    String key = request.decode("Bad request: Request decode failed: ", KEY::read).key();
    int relays = relays(request);
    if (isLocalOnly(request)) {
      throw ApiRequest.badRequest(
          "Bad request: Invalid use of local-only: local-only can only be set for list requests");
    }
    run(
        request,
        new KeyringRequest(action, key, relays, false, request.effectiveToken()),
        _ -> request.ok());
  }

  private void run(ApiRequest request, KeyringRequest body, Consumer<List<KeyringReport>> then) {
    request.follow(
        keyrings.run(body),
        reports -> {
          List<String> errors = errors(reports);
          if (!errors.isEmpty()) {
            throw new ApiException(ErrorKind.REFUSED, joined(errors));
          }
          then.accept(reports);
        });
  }

  private static int relays(ApiRequest request) {
    String text = request.query().first(Parameter.RELAY_FACTOR);
    if (text.isEmpty()) {
      return 0;
    }
    int relays;
    try {
      relays = GoNumberParser.integer("relay-factor", text);
    } catch (ApiException e) {
      throw ApiRequest.badRequest("Bad request: Error parsing relay factor: " + e.getMessage());
    }
    if (relays < 0 || relays > KeyringRequest.MAX_RELAYS) {
      throw ApiRequest.badRequest(
          "Bad request: Invalid relay-factor: Relay factor must be in range: [0, 5]");
    }
    return relays;
  }

  private static boolean isLocalOnly(ApiRequest request) {
    String text = request.query().first(Parameter.LOCAL_ONLY);
    try {
      return !text.isEmpty() && GoNumberParser.bool("local-only", text);
    } catch (ApiException e) {
      throw ApiRequest.badRequest("Bad request: Error parsing local-only: " + e.getMessage());
    }
  }

  private static List<String> errors(List<KeyringReport> reports) {
    List<String> errors = new ArrayList<>();
    for (KeyringReport report : reports) {
      if (!report.error().isEmpty()) {
        String pool = report.wan() ? "WAN" : report.datacenter() + " (LAN)";
        errors.add(pool + " error: " + report.error());
        report.messages().forEach((member, message) -> errors.add(member + ": " + message));
      }
    }
    return errors;
  }

  private static String joined(List<String> errors) {
    StringBuilder text = new StringBuilder();
    text.append(errors.size()).append(errors.size() == 1 ? " error" : " errors");
    text.append(" occurred:\n");
    errors.forEach(error -> text.append("\t* ").append(error).append('\n'));
    return text.append('\n').toString();
  }
}
