package org.consulkv.runtime.upgrade;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.routing.operation.RemoteOperation.Trait;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.server.cluster.upgrade.UpgradeOperations;
import org.consulkv.server.cluster.upgrade.UpgradeStatus;

/// Runs the [UpgradeOperations] on a server.
///
/// Threading: thread-safe.
public record ClusterUpgrade(Cluster cluster) {
  public static final List<RemoteOperation<?, ?>> OPERATIONS =
      List.of(
          RemoteOperation.action(UpgradeCalls.STATUS).shortResult(),
          RemoteOperation.action(UpgradeCalls.FINALIZE)
              .with(Trait.IDEMPOTENT, Trait.MAY_NEED_LEADER)
              .shortResult());

  public CompletableFuture<UpgradeStatus> status(CallOptions options) {
    return cluster.execute(new UpgradeOperations.Status(), options);
  }

  public CompletableFuture<UpgradeOperations.Finalized> finalizeUpgrade(CallOptions options) {
    return cluster.execute(new UpgradeOperations.Finalize(), options);
  }
}
