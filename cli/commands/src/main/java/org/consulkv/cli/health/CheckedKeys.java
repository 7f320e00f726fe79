package org.consulkv.cli.health;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.consulkv.cli.client.Client;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// The health of the keys that have checks. Each key counts as one check.
///
/// @param named the worst keys, with the fields of a check and `Key`
/// @param counts of all keys, named or not
/// @param index for a blocking query, which a change of any check ends too; empty for [#NONE]
record CheckedKeys(
    List<JsonObject> named, Map<Severity, Long> counts, String index, boolean filtered) {
  /// The keys were not requested, or the servers are those of Consul.
  static final CheckedKeys NONE = new CheckedKeys(List.of(), Map.of(), "", false);

  /// Reads all pages.
  ///
  /// @param blocking may make the first request wait for a change
  static CheckedKeys read(Client client, boolean namesPassing, UnaryOperator<Request> blocking) {
    List<JsonObject> named = new ArrayList<>();
    Map<Severity, Long> counts = new EnumMap<>(Severity.class);
    String firstIndex = "";
    String after = "";
    boolean filtered = false;
    do {
      Request request = client.get("/v1/internal/ui/folder-health");
      request.paramIf(namesPassing, "all", "");
      request = after.isEmpty() ? blocking.apply(request) : request.param("after", after);
      try (Response response = request.send()) {
        // 403 is a blocked endpoint, or an unknown token, which the request for checks reports.
        if (response.status() == 404 || response.status() == 403) {
          return NONE;
        }
        response.expect(200);
        if (!(response.json() instanceof JsonObject page)) {
          throw new ClientError("the health of keys is not a JSON object");
        }
        page.objects("Keys").forEach(key -> named.add(asCheck(key)));
        counts.merge(Severity.CRITICAL, page.number("Critical"), Long::sum);
        counts.merge(Severity.WARNING, page.number("Warning"), Long::sum);
        counts.merge(Severity.PASSING, page.number("Passing"), Long::sum);
        filtered |= response.isFiltered();
        firstIndex = after.isEmpty() ? response.header("X-Consul-Index") : firstIndex;
        after = page.text("Next");
      }
    } while (!after.isEmpty());
    return new CheckedKeys(named, counts, firstIndex, filtered);
  }

  private static JsonObject asCheck(JsonObject key) {
    return key.put("CheckID", "key:" + key.text("Key"))
        .put("Name", key.text("Key"))
        .put("Notes", "")
        .put("ServiceID", "")
        .put("ServiceName", "")
        .put("ServiceTags", List.of())
        .put("Flapping", false)
        .put("Changes", List.of());
  }

  boolean anyFails() {
    return named.stream().anyMatch(key -> Severity.of(key.text("Status")) != Severity.PASSING);
  }

  /// The number of keys with this status that are counted, but not named.
  long unnamed(Severity status) {
    return counts.getOrDefault(status, 0L)
        - named.stream().filter(key -> Severity.of(key.text("Status")) == status).count();
  }
}
