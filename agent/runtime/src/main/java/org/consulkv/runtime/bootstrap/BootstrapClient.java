package org.consulkv.runtime.bootstrap;

import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.peer.ServerReport;

/// Calls to other servers during the bootstrap of a cluster.
///
/// Threading: thread-safe. Futures fail if the server does not answer in time.
interface BootstrapClient {
  /// Returns the server's status.
  CompletableFuture<ServerReport> report(InetSocketAddress server);

  /// Requests the server's bootstrap vote. Returns false if another candidate has it, or if the
  /// server belongs to a cluster.
  CompletableFuture<Boolean> vote(InetSocketAddress server, String candidate);

  /// Returns the server's vote to it.
  CompletableFuture<Void> release(InetSocketAddress server, String candidate);

  /// Assigns the server to a cluster before it is added. Returns false if it belongs to another
  /// one.
  CompletableFuture<Boolean> adopt(InetSocketAddress server, String cluster);
}
