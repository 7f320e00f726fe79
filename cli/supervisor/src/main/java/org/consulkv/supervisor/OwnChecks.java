package org.consulkv.supervisor;

import java.util.List;
import org.consulkv.base.check.ExpiredOutput;
import org.consulkv.base.check.GraceOutput;
import org.consulkv.base.check.PresenceOutput;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.rollout.Instance;

/// What the checks of an instance say about its program. Maintenance mode says nothing.
sealed interface OwnChecks {

  /// None is critical. A warning leaves the instance in discovery.
  record Passing() implements OwnChecks {}

  /// They cannot be read, have no result yet, or miss only the heartbeats of this command.
  record Unknown() implements OwnChecks {}

  /// @param output may quote the files, so it is not part of the reason
  record Failing(String name, String output) implements OwnChecks {
    String reason() {
      return "the check " + name + " fails";
    }
  }

  /// @param checks those of the instance, as its agent lists them
  static OwnChecks of(List<JsonObject> checks) {
    OwnChecks result = checks.isEmpty() ? new Unknown() : new Passing();
    for (JsonObject check : checks) {
      if (!Instance.isMaintenance(check) && check.text("Status").equals("critical")) {
        String output = check.text("Output");
        if (!isInconclusive(output)) {
          return new Failing(check.text("Name"), output.strip());
        }
        result = new Unknown();
      }
    }
    return result;
  }

  private static boolean isInconclusive(String output) {
    return StartingOutput.matches(output)
        || GraceOutput.matches(output)
        || PresenceOutput.matches(output)
        || ExpiredOutput.matches(output);
  }
}
