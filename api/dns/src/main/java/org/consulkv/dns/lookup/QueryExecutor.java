package org.consulkv.dns.lookup;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.discovery.catalog.CatalogReader;
import org.consulkv.state.catalog.CatalogQueries.Health;

/// Executes prepared queries.
public interface QueryExecutor {
  /// There are no prepared queries.
  QueryExecutor NONE = (_, _, _) -> Optional.empty();

  /// The result of a prepared query.
  ///
  /// @param service the name of the service
  /// @param ttl the TTL that the query defines, if it does
  /// @param near whether the instances are sorted by distance
  /// @param belowThreshold whether failing checks were ignored
  record Result(
      String service,
      List<Health> instances,
      Optional<Duration> ttl,
      boolean near,
      boolean belowThreshold) {
    public Result {
      instances = List.copyOf(instances);
    }
  }

  /// @param nameOrId in lower case
  /// @return empty if the query does not exist
  Optional<Result> run(CatalogReader catalog, String nameOrId, InetAddress asker);

  /// Executes the query in other datacenters if that is necessary, and returns an executor that has
  /// the result.
  default CompletableFuture<QueryExecutor> ready(String nameOrId, InetAddress asker) {
    return CompletableFuture.completedFuture(this);
  }
}
