package org.consulkv.http.keyring;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.node.cluster.KeyringOperations;
import org.consulkv.node.cluster.KeyringOperations.KeyringReport;
import org.consulkv.node.cluster.KeyringOperations.KeyringRequest;
import org.consulkv.node.cluster.KeyringOperations.KeyringRequest.KeyringAction;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Resource;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.json.JsonObject;
import org.consulkv.server.json.JsonReader;
import org.consulkv.server.text.GoNumberParser;

/// The gossip encryption keys: `/v1/operator/keyring`.
public final class KeyringRoutes {

  private static final Guard READ =
      Guard.on(Resource.KEYRING, Access.READ, ErrorKind.REFUSED, "Reading keyring denied by ACLs");

  private static final Guard WRITE =
      Guard.on(
          Resource.KEYRING, Access.WRITE, ErrorKind.REFUSED, "Modifying keyring denied by ACLs");

  private final KeyringOperations keyrings;

  public KeyringRoutes(KeyringOperations keyrings) {
    this.keyrings = keyrings;
  }

  public void addTo(Routes routes) {
    routes
        .at("/v1/operator/keyring")
        .on("GET", READ, this::list)
        .on("POST", WRITE, call -> change(call, KeyringAction.INSTALL))
        .on("PUT", WRITE, call -> change(call, KeyringAction.USE))
        .on("DELETE", WRITE, call -> change(call, KeyringAction.REMOVE))
        .answeredBy(Route.Scope.SERVER);
  }

  private void list(ApiCall call) {
    KeyringRequest request =
        new KeyringRequest(
            KeyringAction.LIST, "", relays(call), isLocalOnly(call), call.effectiveToken());
    run(call, request, reports -> call.json(json -> write(json, reports)));
  }

  private void change(ApiCall call, KeyringAction action) {
    String key;
    try {
      JsonObject body = JsonObject.of(JsonReader.read(call.body()));
      key = body.onlyKnows(List.of("Key", "Token")).text("Key");
    } catch (JsonDecodeException e) {
      throw ApiCall.badRequest("Bad request: Request decode failed: " + e.getMessage());
    }
    int relays = relays(call);
    if (isLocalOnly(call)) {
      throw ApiCall.badRequest(
          "Bad request: Invalid use of local-only: local-only can only be set for list requests");
    }
    run(
        call,
        new KeyringRequest(action, key, relays, false, call.effectiveToken()),
        _ -> call.ok());
  }

  private void run(ApiCall call, KeyringRequest request, Consumer<List<KeyringReport>> then) {
    call.follow(
        keyrings.run(request),
        reports -> {
          List<String> errors = errors(reports);
          if (!errors.isEmpty()) {
            throw new ApiException(ErrorKind.REFUSED, joined(errors));
          }
          then.accept(reports);
        });
  }

  private static int relays(ApiCall call) {
    String text = call.query().first("relay-factor");
    if (text.isEmpty()) {
      return 0;
    }
    int relays;
    try {
      relays = GoNumberParser.integer("relay-factor", text);
    } catch (ApiException e) {
      throw ApiCall.badRequest("Bad request: Error parsing relay factor: " + e.getMessage());
    }
    if (relays < 0 || relays > KeyringRequest.MAX_RELAYS) {
      throw ApiCall.badRequest(
          "Bad request: Invalid relay-factor: Relay factor must be in range: [0, 5]");
    }
    return relays;
  }

  private static boolean isLocalOnly(ApiCall call) {
    String text = call.query().first("local-only");
    try {
      return !text.isEmpty() && GoNumberParser.bool("local-only", text);
    } catch (ApiException e) {
      throw ApiCall.badRequest("Bad request: Error parsing local-only: " + e.getMessage());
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

  private static void write(JsonGenerator json, List<KeyringReport> reports) throws IOException {
    json.writeStartArray();
    for (KeyringReport report : reports) {
      json.writeStartObject();
      json.writeBooleanField("WAN", report.wan());
      json.writeStringField("Datacenter", report.datacenter());
      json.writeStringField("Segment", "");
      if (!report.messages().isEmpty()) {
        json.writeObjectFieldStart("Messages");
        for (Map.Entry<String, String> message : report.messages().entrySet()) {
          json.writeStringField(message.getKey(), message.getValue());
        }
        json.writeEndObject();
      }
      write(json, "Keys", report.keys());
      write(json, "PrimaryKeys", report.primaries());
      json.writeNumberField("NumNodes", report.nodes());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void write(JsonGenerator json, String name, Map<String, Integer> counts)
      throws IOException {
    json.writeObjectFieldStart(name);
    for (Map.Entry<String, Integer> count : counts.entrySet()) {
      json.writeNumberField(count.getKey(), count.getValue());
    }
    json.writeEndObject();
  }
}
