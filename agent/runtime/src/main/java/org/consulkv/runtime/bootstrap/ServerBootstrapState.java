package org.consulkv.runtime.bootstrap;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.LogStatus.Peer;

/// The bootstrap state of this server, in its log and files.
///
/// Threading: thread-safe.
public final class ServerBootstrapState implements BootstrapState {
  private final ClusterStateFile file;
  private final BootstrapLog<?> log;
  private final Peer self;

  /// @param host this server's advertised address, as `10.0.0.1:8300`
  public ServerBootstrapState(
      ClusterStateFile file, BootstrapLog<?> log, String nodeId, String host) {
    this.file = file;
    this.log = log;
    this.self = new Peer(nodeId, host, true);
  }

  @Override
  public String cluster() {
    return file.cluster();
  }

  @Override
  public boolean isBootstrapping() {
    return file.isBootstrapping();
  }

  @Override
  public List<Peer> peers() {
    return log.rawStatus().peers();
  }

  @Override
  public boolean leads() {
    return log.rawStatus().leads();
  }

  @Override
  public void startCluster(String cluster) {
    file.startBootstrap(cluster);
    try {
      log.startCluster(self);
    } catch (IOException e) {
      throw new UncheckedIOException("starting the log of the new cluster", e);
    }
  }

  @Override
  public CompletableFuture<Void> put(Peer peer) {
    return log.membership().put(peer);
  }

  @Override
  public void serve() {
    file.bootstrapped();
    log.serve();
  }
}
