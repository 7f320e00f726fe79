package org.consulkv.runtime.upgrade;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.Cluster;
import org.consulkv.routing.router.RemoteOperation;
import org.consulkv.routing.router.RemoteOperation.Trait;
import org.consulkv.routing.router.RpcErrors;
import org.consulkv.server.cluster.upgrade.UpgradeOperations;
import org.consulkv.server.cluster.upgrade.UpgradeStatus;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;

/// Runs the [UpgradeOperations] on a server that has them. An HTTP request is not forwarded,
/// because it could reach a server of release 2.0, which would answer that there is no such route.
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
    return execute(new UpgradeOperations.Status(), options);
  }

  public CompletableFuture<UpgradeOperations.Finalized> finalizeUpgrade(CallOptions options) {
    return execute(new UpgradeOperations.Finalize(), options);
  }

  /// Tries each server once, so that the caller does not wait for servers that lack the operation.
  /// Only in a real outage is it repeated, and then held like any other request.
  private <R> CompletableFuture<R> execute(Action<R> action, CallOptions options) {
    return cluster
        .execute(action, options.withoutHolding())
        .exceptionallyCompose(failure -> {
          if (RpcErrors.isMissingMethod(failure)) {
            return CompletableFuture.failedFuture(
                new ApiException(
                    ErrorKind.CONFLICT,
                    "the servers run a release before 2.1, or are still starting; upgrade them"
                        + " first (\"consul doctor\" lists the releases)"));
          }
          return RpcErrors.isOutage(failure)
              ? cluster.execute(action, options)
              : CompletableFuture.failedFuture(failure);
        });
  }
}
