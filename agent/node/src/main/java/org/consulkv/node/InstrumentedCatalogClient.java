package org.consulkv.node;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.node.metrics.CounterMetric;
import org.consulkv.node.metrics.Metrics;
import org.consulkv.node.sync.CatalogClient;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.coordinate.NodeCoordinate;

/// Counts the changes of anti-entropy that access control refuses.
///
/// Threading: thread-safe.
record InstrumentedCatalogClient(CatalogClient catalog, Metrics metrics) implements CatalogClient {
  @Override
  public CompletableFuture<Void> change(CatalogCommand command, String token) {
    CompletableFuture<Void> result = catalog.change(command, token);
    var _ =
        result.whenComplete((_, failure) -> {
          if (failure != null
              && AsyncErrors.cause(failure) instanceof ApiException api
              && api.kind() == ErrorKind.FORBIDDEN) {
            metrics.counter(blocked(command)).add(1);
          }
        });
    return result;
  }

  private static CounterMetric blocked(CatalogCommand command) {
    return switch (command) {
      case CatalogCommand.Register added when added.service().isPresent() ->
          CounterMetric.ACL_BLOCKED_SERVICE_REGISTRATION;
      case CatalogCommand.Register added ->
          added.checks().isEmpty()
              ? CounterMetric.ACL_BLOCKED_NODE_REGISTRATION
              : CounterMetric.ACL_BLOCKED_CHECK_REGISTRATION;
      case CatalogCommand.Deregister removed ->
          removed.serviceId().isEmpty()
              ? CounterMetric.ACL_BLOCKED_CHECK_DEREGISTRATION
              : CounterMetric.ACL_BLOCKED_SERVICE_DEREGISTRATION;
    };
  }

  @Override
  public CompletableFuture<CatalogView> view(String node) {
    return catalog.view(node);
  }

  @Override
  public CompletableFuture<Long> awaitEntryChange(String node, long index) {
    return catalog.awaitEntryChange(node, index);
  }

  @Override
  public CompletableFuture<Indexed<List<ConfigEntry>>> awaitProxyDefaults(long index) {
    return catalog.awaitProxyDefaults(index);
  }

  @Override
  public void updateCoordinate(NodeCoordinate coordinate, String token) {
    catalog.updateCoordinate(coordinate, token);
  }
}
