package org.consulkv.server.discovery.query;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.server.discovery.catalog.InstanceSet;
import org.consulkv.state.Indexed;

/// Lets prepared queries reach other datacenters.
///
/// Threading: thread-safe. Futures complete on any thread, which must not be blocked.
///
/// @param nearestFirst returns the known datacenters, which may include this one
public record RemoteDatacenters(
    Supplier<CompletableFuture<List<String>>> nearestFirst, Sender sender) {
  static final RemoteDatacenters NONE =
      new RemoteDatacenters(
          () -> CompletableFuture.completedFuture(List.of()),
          (_, _, _) -> CompletableFuture.completedFuture(new Indexed<>(1, InstanceSet.EMPTY)));

  /// Runs a read in another datacenter. Fails if no server there answers.
  public interface Sender {
    CompletableFuture<Indexed<InstanceSet>> read(
        String datacenter, QueryOperations.ExecuteRemote read, String token);
  }
}
