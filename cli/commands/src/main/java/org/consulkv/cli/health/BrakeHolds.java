package org.consulkv.cli.health;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.FoldedName;
import org.consulkv.cli.client.Client;
import org.consulkv.protocol.json.JsonObject;

/// Describes the automatic removals that the leader's removal brake holds back.
final class BrakeHolds {
  private BrakeHolds() {}

  /// Returns one line for each hold. A failure is a line too, because the checks are still valid.
  ///
  /// @param service empty for all holds
  static List<String> read(Client client, String service) {
    return HealthText.notices(
        client.get("/v1/health/removal-brake"),
        "Failed to read the state of the removal brake",
        response -> describeAll(response.requiredObject(), service));
  }

  private static List<String> describeAll(JsonObject report, String service) {

    List<String> lines = new ArrayList<>();
    report.objects("Holds").stream()
        .filter(hold -> service.isEmpty() || concerns(hold, service))
        .forEach(hold -> lines.add(describe(hold)));
    if (report.isTrue("Truncated")) {
      lines.add("The removal brake is also engaged for other groups.");
    }
    return lines;
  }

  private static boolean concerns(JsonObject hold, String service) {
    String name = hold.text("Name");
    return hold.text("Kind").equals("instances")
        && (name.isEmpty() || FoldedName.same(name, service));
  }

  private static String describe(JsonObject hold) {
    String name = HealthText.oneLine(hold.text("Name"));
    String group = hold.text("Kind") + (name.isEmpty() ? "" : " of " + name);
    return "The removal brake keeps failing "
        + group
        + (hold.isTrue("Recovering")
            ? " for a few more minutes."
            : ": " + hold.number("Failing") + " of " + hold.number("Total") + " fail.");
  }
}
