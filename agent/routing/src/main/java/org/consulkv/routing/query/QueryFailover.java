package org.consulkv.routing.query;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.membership.coordinate.DatacenterCoordinates;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.Cluster;
import org.consulkv.routing.router.RemoteOperation;
import org.consulkv.server.discovery.query.RemoteDatacenters;
import org.consulkv.server.engine.log.QueryOptions;

/// Declares the remote operations of prepared queries, and connects their failover.
public final class QueryFailover {
  public static final List<RemoteOperation<?, ?>> OPERATIONS =
      List.of(
          RemoteOperation.action(QueryCalls.EXECUTE),
          RemoteOperation.read(QueryCalls.FAIL_OVER)
              .internal()
              .accepting(32 << 10)
              .within(Duration.ofSeconds(5)));

  private QueryFailover() {}

  /// @param datacenters returns all datacenters, the nearest first
  public static RemoteDatacenters through(
      Cluster cluster, Supplier<CompletableFuture<List<DatacenterCoordinates>>> datacenters) {
    return new RemoteDatacenters(
        () ->
            datacenters
                .get()
                .thenApply(all -> all.stream().map(DatacenterCoordinates::datacenter).toList()),
        (datacenter, read, token) ->
            cluster.read(
                read, CallOptions.of(token, QueryOptions.STALE).in(datacenter).withoutHolding()));
  }
}
