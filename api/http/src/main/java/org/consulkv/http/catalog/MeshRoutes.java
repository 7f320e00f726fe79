package org.consulkv.http.catalog;

import static org.consulkv.http.catalog.CatalogRoutes.required;

import java.util.List;
import java.util.Optional;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.http.catalog.HealthReads.Target;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Resource;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.catalog.CatalogSelectors;

/// The reads of `/v1/catalog` and `/v1/health` about the service mesh: proxies, and gateways and
/// the services behind them.
public final class MeshRoutes {
  private final ReadHandler reading;

  public MeshRoutes(ReadHandler reading) {
    this.reading = reading;
  }

  public void addTo(Routes routes) {
    List.of(
            routes
                .at("/v1/health/connect/")
                .onBlockingGet(Guard.FILTERED, call -> health(call, Target.CONNECT)),
            routes
                .at("/v1/health/ingress/")
                .onBlockingGet(Guard.FILTERED, call -> health(call, Target.INGRESS)))
        .forEach(route ->
            route.with(
                Route.Trait.REPORTS_CONSISTENCY,
                Route.Trait.REFUSES_NAMESPACES,
                Route.Trait.CACHED_AND_REFRESHED));
    List.of(
            routes
                .at("/v1/catalog/connect/")
                .onBlockingGet(Guard.FILTERED, this::instances)
                .with(Route.Trait.CACHED_AND_REFRESHED),
            routes
                .at("/v1/catalog/gateway-services/")
                .onBlockingGet(Guard.on(Resource.SERVICE, Access.READ), this::gatewayServices))
        .forEach(
            route -> route.with(Route.Trait.ERRORS_CARRY_META, Route.Trait.REPORTS_CONSISTENCY));
  }

  private void instances(ApiCall call) {
    ReadOptions options = reading.options(call);
    String name = required(call, "Missing service name");
    var listOptions = ListOptions.of(call, CatalogSelectors.INSTANCE);
    var query =
        new CatalogReads.Instances(
            name, true, call.query().all("tag"), listOptions, WanAddresses.of(call), call.pretty());
    reading.answer(
        call,
        reading.cached(call, options, query),
        query,
        ReadableResults.proxiesOf(name, ReadableResults.INSTANCES));
  }

  private void gatewayServices(ApiCall call) {
    ReadOptions options = reading.options(call);
    String gateway = required(call, "Missing gateway name");
    reading.answer(
        call,
        options,
        new GatewayReads.Services(gateway, call.pretty()),
        ReadableResults.GATEWAY_SERVICES);
  }

  private void health(ApiCall call, Target target) {
    ReadOptions options = reading.options(call);
    String name = required(call, "Missing service name");
    Optional<Boolean> passing = HealthRoutes.passingOnly(call);
    if (passing.isEmpty()) {
      reading.answer(
          call, ReadOptions.PLAIN, new HealthReads.MalformedPassing(name), ResultFilter.none());
      return;
    }
    var query =
        new HealthReads.Instances(
            name,
            target,
            passing.get(),
            call.query().all("tag"),
            ListOptions.of(call, CatalogSelectors.HEALTH),
            WanAddresses.of(call),
            call.pretty());
    reading.answer(
        call,
        reading.cached(call, options, query),
        query,
        ReadableResults.proxiesOf(name, ReadableResults.HEALTH));
  }
}
