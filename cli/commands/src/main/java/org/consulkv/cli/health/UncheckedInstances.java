package org.consulkv.cli.health;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.process.NodeNames;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.rollout.Instance;
import org.consulkv.rollout.Publication;

/// Warns of agentless instances without a check of their own.
final class UncheckedInstances {
  private static final int NAMED = 5;
  private static final String IMPLICIT_PREFIX = "_implicit:";

  private UncheckedInstances() {}

  /// Returns the warning for all services, if any. A failure is a line too, because the checks are
  /// still valid.
  static List<String> read(Client client) {
    return HealthText.notices(
        client.get("/v1/internal/ui/agentless").param("unchecked", ""),
        "Failed to look for instances without a health check",
        response -> {
          JsonObject page = response.requiredObject();
          return warning(idsAmong(page.objects("Rows")), page.number("Total"));
        });
  }

  /// Returns the warning for the instances of one service, if any.
  static List<String> among(List<JsonObject> instances) {
    List<String> ids = idsAmong(instances);
    return warning(ids, ids.size());
  }

  private static List<String> idsAmong(List<JsonObject> instances) {
    return instances.stream()
        .filter(it -> NodeNames.isVirtual(it.object("Node")))
        .filter(it ->
            it.objects("Checks").stream()
                .allMatch(check ->
                    Instance.isMaintenance(check)
                        || check.text("CheckID").startsWith(IMPLICIT_PREFIX)
                        || Publication.in(check).isPresent()))
        .map(it -> describe(it.object("Service")))
        .toList();
  }

  private static String describe(JsonObject service) {
    String id = service.text("ID");
    String name = service.text("Service");
    return HealthText.oneLine(id.equals(name) ? id : id + " of " + name);
  }

  private static List<String> warning(List<String> ids, long total) {
    if (ids.isEmpty()) {
      return List.of();
    }
    List<String> named = ids.stream().limit(NAMED).toList();
    return List.of(
        "Warning: "
            + (total == 1
                ? "1 instance has no agent and no health check, so an implicit check applies: "
                : total
                    + " instances have no agent and no health check, so implicit checks apply: ")
            + String.join(", ", named)
            + (total > named.size() ? " and " + (total - named.size()) + " more" : "")
            + ". Register "
            + (total == 1 ? "it" : "them")
            + " again with a check.");
  }
}
