package org.consulkv.server.discovery.fence;

import java.util.concurrent.CompletableFuture;
import org.consulkv.server.discovery.catalog.AgentPermissions;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Permission;

/// Returns a new fence for all writes of a node's agent; see [LeaderFences#renew].
public record RenewFence(String node) implements Action<Long> {
  @Override
  public boolean isEssential(Context context) {
    return true;
  }

  @Override
  public boolean isOneWrite() {
    return false;
  }

  /// Otherwise anybody could revoke the fences of others.
  @Override
  public Permission permission(Context context) {
    return AgentPermissions.toWriteNode(node);
  }

  /// The barrier reveals a newer leader.
  @Override
  public boolean needsCurrentState(Context context) {
    return true;
  }

  @Override
  public CompletableFuture<Long> run(Context context) {
    if (!context.reads().leads()) {
      throw new ApiException(ErrorKind.NO_LEADER, "not the leader");
    }
    return context.capability(LeaderFences.class).renew(node);
  }
}
