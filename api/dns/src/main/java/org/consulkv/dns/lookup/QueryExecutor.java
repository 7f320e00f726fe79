package org.consulkv.dns.lookup;

import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.discovery.catalog.CatalogReader;
import org.consulkv.server.discovery.query.QueryResult;

/// Executes prepared queries.
public interface QueryExecutor {
  /// There are no prepared queries.
  QueryExecutor NONE = (_, _, _) -> Optional.empty();

  /// @param nameOrId in lower case
  /// @return empty if the query does not exist
  Optional<QueryResult> run(CatalogReader catalog, String nameOrId, InetAddress asker);

  /// Executes the query in other datacenters if that is necessary, and returns an executor that has
  /// the result.
  default CompletableFuture<QueryExecutor> ready(String nameOrId, InetAddress asker) {
    return CompletableFuture.completedFuture(this);
  }
}
