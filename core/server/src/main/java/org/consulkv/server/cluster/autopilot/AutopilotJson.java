package org.consulkv.server.cluster.autopilot;

import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.JsonTypes.DURATION;
import static org.consulkv.server.format.json.JsonTypes.TEXT;
import static org.consulkv.server.format.json.JsonTypes.TEXTS;
import static org.consulkv.server.format.json.JsonTypes.TIME;
import static org.consulkv.server.format.json.JsonTypes.UNSIGNED;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Predicate;
import org.consulkv.base.text.GoDuration;
import org.consulkv.net.Ascii;
import org.consulkv.server.cluster.autopilot.AutopilotOperations.ClusterState;
import org.consulkv.server.cluster.autopilot.AutopilotOperations.ServerState;
import org.consulkv.server.cluster.autopilot.ClusterHealth.ServerHealth;
import org.consulkv.server.cluster.condition.ConditionReport;
import org.consulkv.server.format.json.FieldOption;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.state.autopilot.AutopilotConfig;

/// The JSON of autopilot's configuration and reports.
public final class AutopilotJson {
  private static final JsonType<Duration> PERIOD = DURATION.as(it -> it, AutopilotJson::period);

  /// Empty if the server has never responded.
  private static final JsonType<Duration> LAST_CONTACT =
      TEXT.from(it -> it.isNegative() ? "" : GoDuration.format(it.truncatedTo(ChronoUnit.MICROS)));

  /// A field that a request lacks has its zero value, as in Consul.
  public static final JsonMapping<AutopilotConfig> CONFIG =
      JsonMapping.of(AutopilotConfig.class)
          .field("CleanupDeadServers")
          .field("LastContactThreshold", PERIOD)
          .field("MaxTrailingLogs", UNSIGNED)
          .field("MinQuorum", UNSIGNED)
          .field("ServerStabilizationTime", PERIOD)
          .field("RedundancyZoneTag")
          .field("DisableUpgradeMigration")
          .field("UpgradeVersionTag")
          .indexes();

  public static final JsonMapping<ServerHealth> SERVER_HEALTH =
      JsonMapping.of(ServerHealth.class)
          .field("ID")
          .field("Name")
          .field("Address", "host")
          .computed("SerfStatus", TEXT, server -> Ascii.lower(server.status().name()))
          .field("Version")
          .field("Leader")
          .field("LastContact", LAST_CONTACT)
          .field("LastTerm")
          .field("LastIndex")
          .field("Healthy")
          .field("Voter")
          .field("StableSince", TIME.<Instant>from(it -> it.truncatedTo(ChronoUnit.SECONDS)))
          .field("Condition", ConditionReport.JSON, FieldOption.OMIT_NULL);

  public static final JsonMapping<ClusterHealth> HEALTH =
      JsonMapping.of(ClusterHealth.class)
          .field("Healthy")
          .field("FailureTolerance")
          .field("Servers", SERVER_HEALTH.list());

  private static final JsonMapping<ServerState> SERVER_STATE =
      JsonMapping.of(ServerState.class)
          .include(
              "health", SERVER_HEALTH.without("Leader", "Voter").rename("SerfStatus", "NodeStatus"))
          .field("ReadReplica", "health.readReplica")
          .computed("Status", TEXT, it -> role(it.health()))
          .field("Meta")
          .computed("NodeType", TEXT, it -> it.health().readReplica() ? "read-replica" : "voter");

  public static final JsonMapping<ClusterState> STATE =
      JsonMapping.of(ClusterState.class)
          .include("health", HEALTH.without("Servers"))
          .field("OptimisticFailureTolerance", "health.failureTolerance")
          .field("Servers", SERVER_STATE.map())
          .computed(
              "Leader", TEXT, it -> ids(it, ServerHealth::leader).stream().findFirst().orElse(""))
          .computed("Voters", TEXTS, it -> ids(it, ServerHealth::voter))
          .computed("ReadReplicas", TEXTS, it -> ids(it, ServerHealth::readReplica), OMIT_EMPTY);

  private AutopilotJson() {}

  private static Duration period(Duration given) throws JsonDecodeException {
    if (given.isNegative()) {
      throw new JsonDecodeException("a duration is negative: " + GoDuration.format(given));
    }
    return given;
  }

  private static String role(ServerHealth server) {
    return server.leader() ? "leader" : server.voter() ? "voter" : "non-voter";
  }

  private static List<String> ids(ClusterState state, Predicate<ServerHealth> which) {
    return state.health().servers().stream().filter(which).map(ServerHealth::id).toList();
  }
}
