package org.consulkv.server.discovery.membership;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.discovery.catalog.AgentPermissions;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Permission;

/// Announces the graceful restart of a client agent, or reports its end; see [AgentRestarts]. An
/// announcement fails with the kind `CONFLICT` unless gossip sees that agent alive.
///
/// @param hasReturned false before the agent stops, and true once its next process runs
public record ReportRestart(String node, boolean hasReturned) implements Action<Void> {
  /// Without it, the agent's instances and locks are lost.
  @Override
  public boolean hasPriority(Context context) {
    return true;
  }

  @Override
  public Permission permission(Context context) {
    return AgentPermissions.toWriteNode(node);
  }

  @Override
  public List<String> resources() {
    return List.of("node:" + node);
  }

  /// The barrier reveals a newer leader.
  @Override
  public boolean needsCurrentState(Context context) {
    return true;
  }

  @Override
  public CompletableFuture<Void> run(Context context) {
    if (!context.reads().leads()) {
      throw new ApiException(ErrorKind.NO_LEADER, "not the leader");
    }
    AgentRestarts restarts = context.capability(AgentRestarts.class);
    if (hasReturned) {
      restarts.returned(node);
    } else {
      restarts.announce(node);
    }
    return CompletableFuture.completedFuture(null);
  }
}
