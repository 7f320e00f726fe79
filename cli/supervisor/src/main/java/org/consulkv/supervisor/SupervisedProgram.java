package org.consulkv.supervisor;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.process.Signal;

/// The program to which a [Configuration] gives its files. It has been started once.
///
/// Threading: confined to the command's thread.
public interface SupervisedProgram {

  /// Starts it again after [#stop].
  void start() throws IOException;

  /// Stops it and its remaining processes, although the command continues. It may have ended.
  void stop(Duration killAfter) throws InterruptedException;

  void send(Signal signal);

  /// Completes when the process of the last start has ended. Each start has one such object.
  CompletableFuture<?> ended();

  /// Only after it has [ended][#ended].
  int exitStatus();

  /// Whether its port is open; true if it has none.
  boolean listens();

  /// Whether the command has been asked to stop.
  boolean isStopRequested();
}
