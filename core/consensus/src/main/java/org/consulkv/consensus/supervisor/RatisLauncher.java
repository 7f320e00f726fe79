package org.consulkv.consensus.supervisor;

import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.ratis.RaftRpc;
import org.consulkv.consensus.ratis.RatisNode;
import org.consulkv.consensus.ratis.RatisStateMachine;
import org.consulkv.consensus.replica.Replica;
import org.consulkv.consensus.storage.LogDirectory;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.CloseTimeoutException;
import org.consulkv.ports.CloseWatchdog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and closes Ratis servers on the files of one log.
///
/// Threading: immutable; the caller ensures that only one server runs at a time.
public final class RatisLauncher<R> {
  private static final Logger LOG = LoggerFactory.getLogger(RatisLauncher.class);

  /// How long to wait until a sole voter has elected itself, before continuing without a leader.
  public static final long READY_SECONDS = 10;

  private static final long REPLAY_SECONDS = 60;

  /// Less than the time after which Kubernetes kills a pod, so that the stacks get into the log.
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(20);

  private final RatisLogConfig config;
  private final LogLoader loader;
  private final Replica<R> replica;

  private final LogDirectory directory;
  private final RaftRpc rpc;
  private final CloseWatchdog watchdog;

  /// @param waitsForDisk whether a hung disk explains that closing takes long, and is worth waiting
  ///   for
  RatisLauncher(
      RatisLogConfig config,
      Replica<R> replica,
      LogDirectory directory,
      LogLoader loader,
      RaftRpc rpc,
      BooleanSupplier waitsForDisk) {
    watchdog =
        new CloseWatchdog(
            "the Raft log",
            CLOSE_TIMEOUT,
            () -> waitsForDisk.getAsBoolean() ? System.nanoTime() : replica.progress(),
            threads ->
                LOG.atError()
                    .addKeyValue("threads", threads)
                    .log("timed out waiting for the log to close"));
    this.loader = loader;

    this.config = config;
    this.replica = replica;

    this.directory = directory;
    this.rpc = rpc;
  }

  /// Starts a server. If it is the only voter, it leads when this returns. Otherwise it has applied
  /// what it knows to be committed, so that stale reads and snapshots do not go back to its last
  /// snapshot.
  ///
  /// @param ready completed by `events` when the server leads, or failed when it cannot
  RatisNode<R> start(RatisStateMachine.Events events, CompletableFuture<Boolean> ready)
      throws IOException {
    DurableFiles.createDirectories(config.directory());
    directory.prepareForAppending();
    boolean soleVoter = directory.isSoleVoter();
    RatisNode<R> started =
        RatisNode.start(
            config,
            soleVoter,
            loader.entryCapacity().bytes(),
            new RatisStateMachine<>(replica, directory.snapshots(), events),
            rpc);
    if (soleVoter) {
      try {
        ready.completeOnTimeout(false, READY_SECONDS, TimeUnit.SECONDS).join();
      } catch (CompletionException failed) {
        close(started);
        throw new IOException(
            String.format(Locale.ROOT, "the log in %s cannot be written", config.directory()),
            failed.getCause());
      }
    } else {
      long committed = started.restoreCommitIndex(loader.progress(null).committed());
      // `events` report a failure.
      var _ =
          CompletableFuture.anyOf(replica.reached(committed), ready.exceptionally(_ -> false))
              .completeOnTimeout(false, REPLAY_SECONDS, TimeUnit.SECONDS)
              .join();
    }
    return started;
  }

  /// Removes all log entries after `keep`.
  ///
  /// @return false if they may still be there
  boolean truncateAfter(long keep) {
    try {
      directory.segments().truncateAfter(keep);
      return true;
    } catch (IOException | RuntimeException e) {
      LOG.atWarn()
          .addKeyValue("directory", config.directory())
          .setCause(e)
          .log("failed to truncate the log");
      return false;
    }
  }

  /// Starts a server after a failure.
  ///
  /// @throws IOException if a sole voter does not become leader in time
  RatisNode<R> restart(RatisStateMachine.Events events, CompletableFuture<Boolean> ready)
      throws IOException {

    RatisNode<R> started = start(events, ready);
    // Ratis does not start another election after it failed to store its vote.
    if (started.isSoleVoter() && !ready.getNow(false)) {
      close(started);
      throw new IOException(config.id() + " did not become leader");
    }
    return started;
  }

  /// Closes a server, and logs errors of its files.
  ///
  /// @throws CloseTimeoutException if it hangs
  void close(RatisNode<R> node) {
    watchdog.run(AsyncErrors.reporting(() -> closeNow(node)));
  }

  private void closeNow(RatisNode<R> node) {
    try {
      node.close();
    } catch (IOException | RuntimeException e) {
      LOG.atWarn()
          .addKeyValue("directory", config.directory())
          .setCause(e)
          .log("failed to close the log");
    }
  }
}
