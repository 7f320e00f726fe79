package org.consulkv.node.sync;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.coordinate.NodeCoordinate;

/// Access to the catalog, wherever it is stored.
///
/// Threading: thread-safe. Futures complete on any thread, which their callbacks must not block.
public interface CatalogClient {
  /// Returns the node with its services and checks.
  CompletableFuture<CatalogView> view(String node);

  /// Returns the ModifyIndex of the node's entry or its `serfHealth` check once it is above the
  /// given index, or the current one after a few minutes. Changes of services and other checks do
  /// not count. Cancelling ends the wait.
  CompletableFuture<Long> awaitEntryChange(String node, long index);

  /// Returns the configuration entries that contain defaults for proxies once one was written after
  /// the given index, or after a few minutes. Cancelling ends the wait.
  CompletableFuture<Indexed<List<ConfigEntry>>> awaitProxyDefaults(long index);

  /// Proposes a change. Fails if it was refused or its outcome is unknown.
  ///
  /// @param token the secret of the ACL token that must permit it; empty for none
  CompletableFuture<Void> change(CatalogCommand command, String token);

  /// Sends a node's network coordinate. Delivery is not guaranteed, because coordinates are sent
  /// periodically.
  void updateCoordinate(NodeCoordinate coordinate, String token);
}
