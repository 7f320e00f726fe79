package org.consulkv.server.engine.peer;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Calls from one server to another.
///
/// Threading: thread-safe. Futures fail if the server does not answer in time or refuses.
public interface ServerClient {
  /// Requests a server's status.
  CompletableFuture<ServerReport> report(ClusterMember server);

  /// Asks a server to join this cluster. It refuses if it belongs to another one.
  CompletableFuture<Void> adopt(ClusterMember server);

  /// Requests the latest checksums of a server's state.
  CompletableFuture<ChecksumReport> checksums(ClusterMember server);

  /// Requests the paths of a server's [Backups].
  CompletableFuture<List<String>> backups(ClusterMember server);

  /// A client without connections: all calls fail.
  static ServerClient none() {
    return new ServerClient() {
      @Override
      public CompletableFuture<ServerReport> report(ClusterMember server) {
        return CompletableFuture.failedFuture(
            new IllegalStateException("cannot call server " + server.name()));
      }

      @Override
      public CompletableFuture<ChecksumReport> checksums(ClusterMember server) {
        return CompletableFuture.failedFuture(
            new IllegalStateException("cannot call server " + server.name()));
      }

      @Override
      public CompletableFuture<List<String>> backups(ClusterMember server) {
        return CompletableFuture.failedFuture(
            new IllegalStateException("cannot call server " + server.name()));
      }

      @Override
      public CompletableFuture<Void> adopt(ClusterMember server) {
        return CompletableFuture.failedFuture(
            new IllegalStateException("cannot call server " + server.name()));
      }
    };
  }
}
