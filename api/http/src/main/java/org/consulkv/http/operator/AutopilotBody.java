package org.consulkv.http.operator;

import java.time.Duration;
import java.util.List;
import org.consulkv.base.text.GoDuration;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.json.JsonObject;
import org.consulkv.server.json.JsonReader;
import org.consulkv.state.autopilot.AutopilotConfig;

/// Reads the body of `PUT /v1/operator/autopilot/configuration`. A missing field has its zero
/// value, as in Consul.
final class AutopilotBody {
  private static final List<String> FIELDS =
      List.of(
          "CleanupDeadServers",
          "LastContactThreshold",
          "MaxTrailingLogs",
          "MinQuorum",
          "ServerStabilizationTime",
          "RedundancyZoneTag",
          "DisableUpgradeMigration",
          "UpgradeVersionTag",
          "CreateIndex",
          "ModifyIndex");

  private AutopilotBody() {}

  static AutopilotConfig read(byte[] body) throws JsonDecodeException {
    JsonObject fields = JsonObject.of(JsonReader.read(body));
    fields.onlyKnows(FIELDS);
    return new AutopilotConfig(
        fields.flag("CleanupDeadServers"),
        duration(fields, "LastContactThreshold"),
        fields.unsigned("MaxTrailingLogs"),
        fields.unsigned("MinQuorum"),
        duration(fields, "ServerStabilizationTime"),
        fields.text("RedundancyZoneTag"),
        fields.flag("DisableUpgradeMigration"),
        fields.text("UpgradeVersionTag"),
        0,
        0);
  }

  private static Duration duration(JsonObject fields, String name) throws JsonDecodeException {
    Duration duration = fields.duration(name);
    if (duration != null && duration.isNegative()) {
      throw new JsonDecodeException("a duration is negative: " + GoDuration.format(duration));
    }
    return duration == null ? Duration.ZERO : duration;
  }
}
