package org.consulkv.cli.health;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// The outages: services and keys that were removed while they were failing. Each counts as one
/// critical check.
///
/// @param named with the fields of a check
/// @param omitted the number of further outages
record RemovedSubjects(List<JsonObject> named, long omitted) {
  private static final String PATH = "/v1/health/outages";

  /// @param service empty for all services and keys
  static RemovedSubjects read(Client client, String service) {
    Request request = client.get(PATH);
    request.paramIfGiven("service", service);
    try (Response response = request.send()) {
      // 404 is Consul, and 403 a blocked endpoint.
      if (response.status() == 404 || response.status() == 403) {
        return new RemovedSubjects(List.of(), 0);
      }
      response.expect(200);
      JsonObject report = response.requiredObject();
      return new RemovedSubjects(
          report.objects("Outages").stream().map(RemovedSubjects::asCheck).toList(),
          report.number("Omitted"));
    }
  }

  /// Returns whether there was an outage.
  ///
  /// @param kind `service` or `key`
  static boolean dismiss(Client client, String kind, String name) {
    try (Response response = client.put(PATH + "/dismiss").param(kind, name).send()) {
      if (response.status() == 404) {
        throw new ClientError("this needs an agent of consul-kv");
      }
      response.expect(200);
      return Boolean.TRUE.equals(response.json());
    }
  }

  private static JsonObject asCheck(JsonObject outage) {
    boolean isKey = outage.text("Kind").equals("key");
    String name = outage.text(isKey ? "Key" : "ServiceName");
    String reason = outage.text("Reason");
    return outage
        .put("CheckID", (isKey ? "removed-key:" : "removed:") + name)
        .put("Name", name)
        .put("Status", Severity.CRITICAL.text())
        .put(
            "Output",
            (isKey ? "down: the key was removed" : "down: the last instance was removed")
                + (reason.isEmpty() ? "" : "; " + reason))
        .put("Notes", "")
        .put("ServiceTags", List.of())
        .put("Flapping", false)
        .put("Changes", List.of());
  }

  /// Says what to do; empty without outages.
  List<String> notices() {
    List<String> lines = new ArrayList<>();
    if (omitted > 0) {
      lines.add("Further removed services and keys that are down: " + omitted + ".");
    }
    if (!named.isEmpty()) {
      lines.add(
          "\"consul activity\" shows what failed before a removal. If it is gone for good, run"
              + " \"consul health -dismiss SERVICE\" or \"consul health -dismiss-key=KEY\".");
    }
    return lines;
  }
}
