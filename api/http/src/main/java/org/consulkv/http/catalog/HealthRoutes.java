package org.consulkv.http.catalog;

import static org.consulkv.http.catalog.CatalogRoutes.required;

import java.util.List;
import java.util.Optional;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.catalog.CatalogSelectors;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.log.Consistency;
import org.consulkv.server.text.GoNumberParser;

/// The reads of `/v1/health`. [MeshRoutes] has those about the service mesh.
public final class HealthRoutes {
  private final ReadHandler reading;
  private final boolean streaming;

  /// @param streaming whether to return the headers of Consul's streaming backend where Consul uses
  ///   it
  public HealthRoutes(ReadHandler reading, boolean streaming) {
    this.reading = reading;
    this.streaming = streaming;
  }

  public void addTo(Routes routes) {
    List.of(
            routes.at("/v1/health/node/").onBlockingGet(Guard.FILTERED, this::nodeChecks),
            routes.at("/v1/health/checks/").onBlockingGet(Guard.FILTERED, this::serviceChecks),
            routes.at("/v1/health/state/").onBlockingGet(Guard.FILTERED, this::checksInState))
        .forEach(route ->
            route.with(
                Route.Trait.ERRORS_CARRY_META,
                Route.Trait.REPORTS_CONSISTENCY,
                Route.Trait.REFUSES_NAMESPACES));
    routes
        .at("/v1/health/service/")
        .onBlockingGet(Guard.FILTERED, this::health)
        .with(
            Route.Trait.REPORTS_CONSISTENCY,
            Route.Trait.REFUSES_NAMESPACES,
            Route.Trait.CACHED_AND_REFRESHED);
  }

  private void nodeChecks(ApiCall call) {
    ReadOptions options = reading.options(call);
    checks(
        call, options, new HealthReads.CheckSelection.OnNode(required(call, "Missing node name")));
  }

  private void serviceChecks(ApiCall call) {
    ReadOptions options = reading.options(call);
    checks(
        call,
        options,
        new HealthReads.CheckSelection.OfService(required(call, "Missing service name")));
  }

  private void checksInState(ApiCall call) {
    ReadOptions options = reading.options(call);
    String state = required(call, "Missing check state");
    Optional<String> only = state.equals("any") ? Optional.empty() : Optional.of(state);
    checks(call, options, new HealthReads.CheckSelection.InState(only));
  }

  private void checks(ApiCall call, ReadOptions options, HealthReads.CheckSelection selection) {
    var listOptions = ListOptions.of(call, CatalogSelectors.CHECK);
    reading.answer(
        call,
        options,
        new HealthReads.Checks(selection, listOptions, call.pretty()),
        ReadableResults.CHECKS);
  }

  private void health(ApiCall call) {
    ReadOptions options = reading.options(call);
    String name = required(call, "Missing service name");
    Optional<Boolean> passing = passingOnly(call);
    if (passing.isEmpty()) {
      reading.answer(
          call, ReadOptions.PLAIN, new HealthReads.MalformedPassing(name), ResultFilter.none());
      return;
    }
    var listOptions = ListOptions.of(call, CatalogSelectors.HEALTH);
    var query =
        new HealthReads.Instances(
            name,
            HealthReads.Target.DIRECT,
            passing.get(),
            call.query().all("tag"),
            listOptions,
            WanAddresses.of(call),
            call.pretty());
    ReadOptions cached = reading.cached(call, options, query);
    reading.answer(
        call,
        streams(cached, listOptions) ? cached.streaming() : cached,
        query,
        ReadableResults.HEALTH);
  }

  /// Whether Consul would use its streaming backend: for blocking and cached queries, unless they
  /// need an order or consistency that it does not support.
  private boolean streams(ReadOptions options, ListOptions<?> listOptions) {
    return streaming
        && (options.blocks() || options.isCached())
        && listOptions.isInNaturalOrder()
        && options.consistency() != Consistency.CONSISTENT;
  }

  /// The value of `?passing`; true if it has no value, and empty if it is malformed.
  static Optional<Boolean> passingOnly(ApiCall call) {
    Optional<String> passing = call.query().value("passing");
    try {
      return Optional.of(
          passing.isPresent()
              && (passing.get().isEmpty() || GoNumberParser.bool("passing", passing.get())));
    } catch (ApiException e) {
      return Optional.empty();
    }
  }
}
