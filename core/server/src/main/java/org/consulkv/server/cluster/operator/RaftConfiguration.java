package org.consulkv.server.cluster.operator;

import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.util.List;
import org.consulkv.server.cluster.condition.ConditionReport;
import org.consulkv.server.format.json.FieldOption;
import org.consulkv.server.format.json.JsonMapping;
import org.jspecify.annotations.Nullable;

/// The members of the Raft group, as `GET /v1/operator/raft/configuration` returns them.
///
/// @param index log index of this configuration, as far as it is known
public record RaftConfiguration(List<Server> servers, long index) {
  /// @param node the node's name; `(unknown)` if it is not in the pool
  /// @param address host and port of its server address
  /// @param unreachable whether gossip does not show it as alive to the server that answers
  /// @param condition null unless the server reports that it is degraded
  public record Server(
      String id,
      String node,
      String address,
      boolean leader,
      boolean voter,
      boolean unreachable,
      @Nullable ConditionReport condition) {
    public static final JsonMapping<Server> JSON =
        JsonMapping.of(Server.class)
            .field("ID")
            .field("Node")
            .field("Address")
            .field("Leader")
            .computed("ProtocolVersion", TEXT, _ -> "3")
            .field("Voter")
            .field("Unreachable", FieldOption.OMIT_EMPTY)
            .field("Condition", ConditionReport.JSON, FieldOption.OMIT_NULL);
  }

  public static final JsonMapping<RaftConfiguration> JSON =
      JsonMapping.of(RaftConfiguration.class).field("Servers", Server.JSON.list()).field("Index");

  public RaftConfiguration {
    servers = List.copyOf(servers);
  }
}
