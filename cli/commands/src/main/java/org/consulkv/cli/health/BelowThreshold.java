package org.consulkv.cli.health;

import java.util.List;
import org.consulkv.base.text.FoldedName;
import org.consulkv.cli.client.Client;
import org.consulkv.protocol.json.JsonObject;

/// Describes the services and key prefixes that are below their health threshold.
final class BelowThreshold {
  private BelowThreshold() {}

  /// Returns one line for each. A failure is a line too, because the checks are still valid.
  ///
  /// @param service empty for all services and prefixes
  static List<String> read(Client client, String service) {
    return HealthText.notices(
        client.get("/v1/health/thresholds"),
        "Failed to read the health thresholds",
        response ->
            response.objects().stream()
                .filter(one -> service.isEmpty() || FoldedName.same(one.text("Service"), service))
                .map(BelowThreshold::describe)
                .toList());
  }

  private static String describe(JsonObject report) {
    String service = report.text("Service");
    String subject =
        service.isEmpty()
            ? "keys below \"" + report.text("KeyPrefix") + "\""
            : "instances of " + service;
    return "Lookups return failing "
        + HealthText.oneLine(subject)
        + ": "
        + report.number("Passing")
        + " of "
        + report.number("Total")
        + " pass, and the health threshold is "
        + report.number("ThresholdPercent")
        + "%.";
  }
}
