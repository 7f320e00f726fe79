package org.consulkv.runtime.bootstrap;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.LogStatus.Peer;

/// This server's log and cluster identity, as [ClusterBootstrap] needs them.
interface BootstrapState {
  /// The identity of this server's cluster; empty if it belongs to none.
  String cluster();

  /// Whether this server is bootstrapping that cluster.
  boolean isBootstrapping();

  /// The members of its log; empty until it belongs to a cluster.
  List<Peer> peers();

  /// Whether it is the leader of its log.
  boolean leads();

  /// Starts a cluster with this server as its only member. May block.
  void startCluster(String cluster);

  /// Adds a server as a voter.
  CompletableFuture<Void> put(Peer peer);

  /// Ends the bootstrap: the log accepts commands from now on.
  void serve();
}
