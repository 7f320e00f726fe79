package org.consulkv.http.acl;

import java.time.Instant;
import java.util.Optional;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.server.Server;
import org.consulkv.server.acl.AclReplicator;
import org.consulkv.server.settings.AclSettings;
import org.jspecify.annotations.Nullable;

/// `/v1/acl/replication`: the status of the replication from the primary datacenter.
final class ReplicationRoute {
  private final Optional<AclSettings.Secondary> secondary;
  private final AclReplicator replicator;
  private final RequestRouting routing;

  ReplicationRoute(Server server, RequestRouting routing) {
    secondary = server.config().acl().secondary();
    replicator = server.aclReplicator();
    this.routing = routing;
  }

  void addTo(Routes routes) {
    routes
        .at("/v1/acl/replication")
        .on("GET", Guard.NONE, this::status)
        .answeredBy(Route.Scope.LEADER);
  }

  private void status(ApiCall call) {
    routing.require(call);
    AclReplicator.Status status = replicator.status();
    call.json(json -> {
      json.writeStartObject();
      json.writeBooleanField("Enabled", secondary.isPresent());
      json.writeBooleanField("Running", status.running());
      json.writeStringField(
          "SourceDatacenter", secondary.map(AclSettings.Secondary::primary).orElse(""));
      json.writeStringField(
          "ReplicationType",
          secondary.map(it -> it.replicatesTokens() ? "tokens" : "policies").orElse(""));
      json.writeNumberField("ReplicatedIndex", status.indexes().policies());
      json.writeNumberField("ReplicatedRoleIndex", status.indexes().roles());
      json.writeNumberField("ReplicatedTokenIndex", status.indexes().tokens());
      json.writeStringField("LastSuccess", time(status.lastSuccess()));
      json.writeStringField("LastError", time(status.lastError()));
      json.writeStringField("LastErrorMessage", status.lastErrorMessage());
      json.writeEndObject();
    });
  }

  private static String time(@Nullable Instant time) {
    return time == null
        ? "0001-01-01T00:00:00Z"
        : Instant.ofEpochSecond(time.getEpochSecond()).toString();
  }
}
