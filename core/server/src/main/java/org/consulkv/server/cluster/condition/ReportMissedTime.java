package org.consulkv.server.cluster.condition;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;

/// Reports that an overloaded client agent could not take renewals (ADR 0880). Fails with the kind
/// `CONFLICT` unless the leader knows that agent.
///
/// @param missed the length of the period, which lasts or has just ended; zero reports nothing
public record ReportMissedTime(String node, Duration missed) implements Action<Void> {
  /// It stands in for renewals.
  @Override
  public boolean isEssential(Context context) {
    return true;
  }

  @Override
  public boolean isOneWrite() {
    return false; // missed time is in the memory of the leader
  }

  @Override
  public Permission permission(Context context) {
    return Permission.of(Resource.NODE, Access.WRITE, node);
  }

  @Override
  public List<String> resources() {
    return List.of("node:" + node);
  }

  @Override
  public CompletableFuture<Void> run(Context context) {
    if (!context.reads().leads()) {
      throw new ApiException(ErrorKind.NO_LEADER, "not the leader");
    }
    if (missed.isPositive()) {
      context.capability(ForwarderMonitor.class).clientAgentMissed(node, missed);
    }
    return CompletableFuture.completedFuture(null);
  }
}
