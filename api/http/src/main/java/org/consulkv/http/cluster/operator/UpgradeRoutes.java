package org.consulkv.http.cluster.operator;

import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.runtime.upgrade.ClusterUpgrade;
import org.consulkv.server.cluster.upgrade.UpgradeOperations.Finalized;
import org.consulkv.server.cluster.upgrade.UpgradeStatus;
import org.consulkv.server.engine.operation.Placement;

/// `/v1/operator/upgrade`. Consul has none of these routes.
public record UpgradeRoutes(ClusterUpgrade upgrade) {
  public void addTo(Routes routes) {
    routes
        .at("/v1/operator/upgrade")
        .with(Route.Trait.LONG_RUNNING)
        .with(Route.Trait.FOR_OPERATORS)
        .on("GET", RouteGuard.OPERATOR_READ, this::status)
        .describe(
            "readUpgradeStatus",
            "Read the state version, and the versions that the servers support",
            ApiType.UPGRADE_STATUS)
        .answeredBy(Placement.DATACENTER);
    routes
        .at("/v1/operator/upgrade/finalize")
        .with(Route.Trait.NOT_IN_CONSUL)
        .with(Route.Trait.LONG_RUNNING)
        .with(Route.Trait.FOR_OPERATORS)
        .on("POST", RouteGuard.OPERATOR_WRITE, this::finalizeUpgrade)
        .describe(
            "finalizeUpgrade",
            "Finalize an upgrade, which prevents a downgrade",
            ApiType.FINALIZED_UPGRADE)
        .documentsStatus(409)
        .answeredBy(Placement.DATACENTER);
  }

  private void status(ApiRequest request) {
    request.follow(
        upgrade.status(options(request)),
        status -> request.json(json -> UpgradeStatus.JSON.write(json, status)));
  }

  private void finalizeUpgrade(ApiRequest request) {
    request.follow(
        upgrade.finalizeUpgrade(options(request)),
        result -> request.json(json -> Finalized.JSON.write(json, result)));
  }

  private static CallOptions options(ApiRequest request) {
    return CallOptions.of(request.effectiveToken()).in(request.head().datacenter());
  }
}
