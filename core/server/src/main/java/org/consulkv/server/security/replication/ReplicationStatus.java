package org.consulkv.server.security.replication;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.consulkv.server.format.json.JsonTypes.FLAG;
import static org.consulkv.server.format.json.JsonTypes.TEXT;
import static org.consulkv.server.format.json.JsonTypes.TIME;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.security.acl.AclReplicator;
import org.jspecify.annotations.Nullable;

/// The state of the replication from the primary datacenter, as the leader sees it.
///
/// @param source empty in the primary datacenter
public record ReplicationStatus(
    Optional<AclSettings.Secondary> source, AclReplicator.Status status) {
  public static final JsonMapping<ReplicationStatus> JSON =
      JsonMapping.of(ReplicationStatus.class)
          .computed("Enabled", FLAG, it -> it.source.isPresent())
          .field("Running", "status.running")
          .computed(
              "SourceDatacenter",
              TEXT,
              it -> it.source.map(AclSettings.Secondary::primary).orElse(""))
          .computed("ReplicationType", TEXT, ReplicationStatus::type)
          .field("ReplicatedIndex", "status.indexes.policies")
          .field("ReplicatedRoleIndex", "status.indexes.roles")
          .field("ReplicatedTokenIndex", "status.indexes.tokens")
          .computed("LastSuccess", TIME, it -> time(it.status.lastSuccess()))
          .computed("LastError", TIME, it -> time(it.status.lastError()))
          .field("LastErrorMessage", "status.lastErrorMessage");

  /// Reads the status, which is public, as in Consul.
  public record Get() implements Action<ReplicationStatus> {
    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public CompletableFuture<ReplicationStatus> run(Context context) {
      return completedFuture(
          new ReplicationStatus(
              context.aclSettings().secondary(), context.capability(AclReplicator.class).status()));
    }
  }

  private String type() {
    return source.map(it -> it.replicatesTokens() ? "tokens" : "policies").orElse("");
  }

  private static Instant time(@Nullable Instant time) {
    return time == null
        ? Instant.parse("0001-01-01T00:00:00Z")
        : time.truncatedTo(ChronoUnit.SECONDS);
  }
}
