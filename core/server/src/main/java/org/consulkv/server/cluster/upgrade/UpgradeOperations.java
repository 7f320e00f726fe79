package org.consulkv.server.cluster.upgrade;

import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.StateUpgrade;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.format.json.JsonMapping;

/// Shows and finalizes an upgrade. Any server runs these operations.
public final class UpgradeOperations {
  private UpgradeOperations() {}

  public record Status() implements Action<UpgradeStatus> {
    /// The doctor asks for it, also during an overload.
    @Override
    public boolean hasPriority(Context context) {
      return true;
    }

    @Override
    public boolean isQuery() {
      return true;
    }

    @Override
    public Permission permission(Context context) {
      return Permission.OPERATOR_READ;
    }

    @Override
    public CompletableFuture<UpgradeStatus> run(Context context) {
      return status(context);
    }
  }

  /// The state versions before and after [Finalize]; equal if there was nothing to do.
  public record Finalized(int previousVersion, int stateVersion) {
    public static final JsonMapping<Finalized> JSON =
        JsonMapping.of(Finalized.class).field("PreviousVersion").field("StateVersion");
  }

  /// Raises the state to [UpgradeStatus#latestVersion]. Fails with [ErrorKind#CONFLICT] while a
  /// server runs an older release or does not answer. If nothing else is missing, it fails on a
  /// follower with [ErrorKind#NO_LEADER].
  public record Finalize() implements Action<Finalized> {
    @Override
    public Placement placement() {
      return Placement.ANY_SERVER;
    }

    @Override
    public boolean needsCurrentState(Context context) {
      return true;
    }

    @Override
    public Permission permission(Context context) {
      return Permission.OPERATOR_WRITE;
    }

    @Override
    public CompletableFuture<Finalized> run(Context context) {
      return status(context)
          .thenCompose(status -> {
            var result = new Finalized(status.stateVersion(), status.latestVersion());
            return status.isFinalized()
                ? CompletableFuture.completedFuture(result)
                : context
                    .capability(StateUpgrade.class)
                    .raise(status.latestVersion(), status.servers())
                    .thenApply(_ -> result);
          });
    }
  }

  private static CompletableFuture<UpgradeStatus> status(Context context) {
    return context
        .capability(StateUpgrade.class)
        .askServers()
        .thenApply(servers -> new UpgradeStatus(context.reads().snapshot().version(), servers));
  }
}
