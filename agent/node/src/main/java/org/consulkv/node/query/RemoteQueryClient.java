package org.consulkv.node.query;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.node.coordinate.DatacenterCoordinates;
import org.consulkv.node.query.QueryCalls.RemoteQuery;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.server.discovery.catalog.InstanceSet;
import org.consulkv.server.discovery.query.ExecuteOptions;
import org.consulkv.server.discovery.query.RemoteDatacenters;
import org.consulkv.state.query.PreparedQuery;

/// Executes prepared queries in other datacenters, through their servers.
///
/// Threading: thread-safe.
public final class RemoteQueryClient implements RemoteDatacenters {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Router router;
  private final Supplier<CompletableFuture<List<DatacenterCoordinates>>> datacenters;
  private final String own;

  /// @param datacenters returns all datacenters, the nearest first
  /// @param own this datacenter
  public RemoteQueryClient(
      Router router,
      Supplier<CompletableFuture<List<DatacenterCoordinates>>> datacenters,
      String own) {
    this.router = router;
    this.datacenters = datacenters;
    this.own = own;
  }

  @Override
  public CompletableFuture<List<String>> nearestFirst() {
    return datacenters
        .get()
        .thenApply(all ->
            all.stream()
                .map(DatacenterCoordinates::datacenter)
                .filter(one -> !one.equals(own))
                .toList());
  }

  @Override
  public CompletableFuture<InstanceSet> execute(
      String datacenter, PreparedQuery query, ExecuteOptions options) {
    var request =
        new RemoteQuery(query, Math.max(0, options.limit()), options.connect(), options.token());
    RoutedCall routedCall =
        new RoutedCall(
                QueryCalls.EXECUTE.name(),
                QueryCalls.EXECUTE.encodeRequest(request),
                true,
                TIMEOUT,
                router.nanos())
            .withoutWaiting();
    return router
        .toDatacenter(datacenter, routedCall)
        .thenApply(QueryCalls.EXECUTE::decodeResponse)
        .thenApply(found -> new InstanceSet(found.instances(), found.belowThreshold()));
  }
}
