package org.consulkv.server.cluster.autopilot;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.state.autopilot.AutopilotConfig;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.radix.WatchSet;

/// Reads and changes the configuration of autopilot, and reports the leader's view of the servers.
public final class AutopilotOperations {
  public static final Permission READ =
      Permission.OPERATOR_READ.deniedWith(Denial.PHRASE + ": Missing operator:read permissions");
  public static final Permission WRITE =
      Permission.OPERATOR_WRITE.deniedWith(Denial.PHRASE + ": Missing operator:write permissions");

  private AutopilotOperations() {}

  public record Configuration() implements Action<AutopilotConfig> {
    @Override
    public boolean isQuery() {
      return true;
    }

    @Override
    public Permission permission(Context context) {
      return READ;
    }

    @Override
    public CompletableFuture<AutopilotConfig> run(Context context) {
      return completedFuture(context.capability(AutopilotConfigStore.class).current());
    }
  }

  /// As [AutopilotConfigStore#set].
  public record Configure(AutopilotConfig config, OptionalLong expectedIndex)
      implements Action<Boolean> {
    @Override
    public Permission permission(Context context) {
      return WRITE;
    }

    @Override
    public CompletableFuture<Boolean> run(Context context) {
      return context.capability(AutopilotConfigStore.class).set(config, expectedIndex);
    }
  }

  public record Health() implements Action<ClusterHealth> {
    @Override
    public Permission permission(Context context) {
      return READ;
    }

    @Override
    public CompletableFuture<ClusterHealth> run(Context context) {
      return completedFuture(context.capability(Autopilot.class).health());
    }
  }

  /// A server's health, and the metadata of its node in the catalog.
  public record ServerState(ClusterHealth.ServerHealth health, Map<String, String> meta) {}

  /// @param servers by id
  public record ClusterState(ClusterHealth health, Map<String, ServerState> servers) {}

  public record State() implements Action<ClusterState> {
    @Override
    public Permission permission(Context context) {
      return READ;
    }

    @Override
    public CompletableFuture<ClusterState> run(Context context) {
      ClusterHealth health = context.capability(Autopilot.class).health();
      Map<String, ServerState> servers = new LinkedHashMap<>();
      for (ClusterHealth.ServerHealth server : health.servers()) {
        Map<String, String> meta =
            CatalogQueries.node(context.snapshot(), WatchSet.NONE, server.name())
                .value()
                .map(found -> found.node().meta())
                .orElse(Map.of());
        servers.put(server.id(), new ServerState(server, meta));
      }
      return completedFuture(new ClusterState(health, servers));
    }
  }
}
