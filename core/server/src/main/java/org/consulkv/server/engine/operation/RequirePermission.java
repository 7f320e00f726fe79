package org.consulkv.server.engine.operation;

import java.util.concurrent.CompletableFuture;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.server.engine.permission.Permission;

/// Fails unless the caller has a permission. It precedes the decoding of a long request, and is a
/// query so that a server that lags catches up before it refuses a new token. Its result is the
/// caller.
public record RequirePermission(Permission needed) implements Action<CallerId> {
  @Override
  public boolean isQuery() {
    return true;
  }

  @Override
  public Permission permission(Context context) {
    return needed;
  }

  @Override
  public CompletableFuture<CallerId> run(Context context) {
    return CompletableFuture.completedFuture(context.caller().id());
  }
}
