package org.consulkv.http.route;

import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.metrics.Metrics.Counter;
import org.jspecify.annotations.Nullable;

/// Counts the requests to one endpoint of the catalog by their outcome.
///
/// Threading: thread-safe.
record CatalogCounters(Counter requests, Counter successes, Counter errors)
    implements Route.Recorder {
  private record Names(CounterMetric requests, CounterMetric successes, CounterMetric errors) {}

  /// Returns null if requests to this path are not counted.
  static @Nullable CatalogCounters of(Metrics metrics, String path, String node) {
    Names names = names(path);
    if (names == null) {
      return null;
    }
    Counter errors = metrics.counter(names.errors, node);
    return new CatalogCounters(
        metrics.counter(names.requests, node),
        metrics.counter(names.successes, node),
        path.equals("/v1/catalog/service/") // Consul documents two names for its errors
            ? both(
                errors, metrics.counter(CounterMetric.CLIENT_API_ERROR_CATALOG_SERVICE_NODES, node))
            : errors);
  }

  private static Counter both(Counter first, Counter second) {
    return amount -> {
      first.add(amount);
      second.add(amount);
    };
  }

  @Override
  public void record(long nanos, int status) {
    requests.add(1);
    if (status == 200) {
      successes.add(1);
    } else if (status >= 500) {
      errors.add(1);
    }
  }

  private static @Nullable Names names(String path) {
    return switch (path) {
      case "/v1/catalog/register" ->
          new Names(
              CounterMetric.CLIENT_API_CATALOG_REGISTER,
              CounterMetric.CLIENT_API_SUCCESS_CATALOG_REGISTER,
              CounterMetric.CLIENT_RPC_ERROR_CATALOG_REGISTER);
      case "/v1/catalog/deregister" ->
          new Names(
              CounterMetric.CLIENT_API_CATALOG_DEREGISTER,
              CounterMetric.CLIENT_API_SUCCESS_CATALOG_DEREGISTER,
              CounterMetric.CLIENT_RPC_ERROR_CATALOG_DEREGISTER);
      case "/v1/catalog/datacenters" ->
          new Names(
              CounterMetric.CLIENT_API_CATALOG_DATACENTERS,
              CounterMetric.CLIENT_API_SUCCESS_CATALOG_DATACENTERS,
              CounterMetric.CLIENT_RPC_ERROR_CATALOG_DATACENTERS);
      case "/v1/catalog/nodes" ->
          new Names(
              CounterMetric.CLIENT_API_CATALOG_NODES,
              CounterMetric.CLIENT_API_SUCCESS_CATALOG_NODES,
              CounterMetric.CLIENT_RPC_ERROR_CATALOG_NODES);
      case "/v1/catalog/services" ->
          new Names(
              CounterMetric.CLIENT_API_CATALOG_SERVICES,
              CounterMetric.CLIENT_API_SUCCESS_CATALOG_SERVICES,
              CounterMetric.CLIENT_RPC_ERROR_CATALOG_SERVICES);
      case "/v1/catalog/service/" ->
          new Names(
              CounterMetric.CLIENT_API_CATALOG_SERVICE_NODES,
              CounterMetric.CLIENT_API_SUCCESS_CATALOG_SERVICE_NODES,
              CounterMetric.CLIENT_RPC_ERROR_CATALOG_SERVICE_NODES);
      case "/v1/catalog/node/" ->
          new Names(
              CounterMetric.CLIENT_API_CATALOG_NODE_SERVICES,
              CounterMetric.CLIENT_API_SUCCESS_CATALOG_NODE_SERVICES,
              CounterMetric.CLIENT_RPC_ERROR_CATALOG_NODE_SERVICES);
      case "/v1/catalog/node-services/" ->
          new Names(
              CounterMetric.CLIENT_API_CATALOG_NODE_SERVICE_LIST,
              CounterMetric.CLIENT_API_SUCCESS_CATALOG_NODE_SERVICE_LIST,
              CounterMetric.CLIENT_RPC_ERROR_CATALOG_NODE_SERVICE_LIST);
      case "/v1/catalog/gateway-services/" ->
          new Names(
              CounterMetric.CLIENT_API_CATALOG_GATEWAY_SERVICES,
              CounterMetric.CLIENT_API_SUCCESS_CATALOG_GATEWAY_SERVICES,
              CounterMetric.CLIENT_RPC_ERROR_CATALOG_GATEWAY_SERVICES);
      default -> null;
    };
  }
}
