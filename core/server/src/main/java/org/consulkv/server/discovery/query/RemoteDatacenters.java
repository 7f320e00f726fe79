package org.consulkv.server.discovery.query;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.discovery.catalog.InstanceSet;
import org.consulkv.state.query.PreparedQuery;

/// Executes prepared queries in other datacenters.
///
/// Threading: thread-safe. Futures complete on any thread, which must not be blocked.
public interface RemoteDatacenters {
  /// The known datacenters, nearest first.
  CompletableFuture<List<String>> nearestFirst();

  /// Executes a query in a datacenter. Fails if no server there answers.
  ///
  /// @param query the query, with its placeholders replaced
  CompletableFuture<InstanceSet> execute(
      String datacenter, PreparedQuery query, ExecuteOptions options);

  RemoteDatacenters NONE =
      new RemoteDatacenters() {
        @Override
        public CompletableFuture<List<String>> nearestFirst() {
          return CompletableFuture.completedFuture(List.of());
        }

        @Override
        public CompletableFuture<InstanceSet> execute(
            String datacenter, PreparedQuery query, ExecuteOptions options) {
          return CompletableFuture.completedFuture(InstanceSet.EMPTY);
        }
      };
}
