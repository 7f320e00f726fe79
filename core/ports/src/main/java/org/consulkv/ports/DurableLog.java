package org.consulkv.ports;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.LogStatus.Peer;

/// A [ReplicatedLog] that survives a restart. It loads its files in the background, and behaves as
/// one without a leader until then.
///
/// @param <R> type of the outcome of a command
public interface DurableLog<R> extends ReplicatedLog<R> {
  /// Completes when the files are loaded. Fails with an [IOException] if they cannot be used; the
  /// log must still be closed then.
  CompletableFuture<Void> opened();

  /// Starts a cluster on a log that was opened without members, with this server as the only voter.
  /// Blocks until it leads, or for some seconds.
  ///
  /// @throws IOException if the log is in use or cannot be written
  void bootstrap(Peer self) throws IOException;
}
