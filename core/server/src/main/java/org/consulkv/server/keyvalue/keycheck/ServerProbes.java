package org.consulkv.server.keyvalue.keycheck;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.GraceOutput;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.ReadBarrier;
import org.consulkv.state.Index;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Has the leader run the checks that belong to the servers. A server that fails, is degraded or is
/// cut off loses the leadership, and with it the checks and the right to store their results.
///
/// Threading: guarded by its own lock. Probers are closed on other threads, because that may block.
public final class ServerProbes {
  private final CommandProposer writes;
  private final ReadBarrier reads;
  private final Supplier<Snapshot> state;
  private final PeriodicTask task;
  private @Nullable Prober prober;
  private @Nullable Runnable stopProbing;
  private volatile @Nullable Term current;

  /// The part of the agent that probes.
  @FunctionalInterface
  public interface Prober {
    /// Starts without blocking, and returns the action that stops.
    Runnable start(Term term);
  }

  public ServerProbes(
      CommandProposer writes, ReadBarrier reads, Supplier<Snapshot> state, Timers timers) {
    this.writes = writes;
    this.reads = reads;
    this.state = state;
    task = new PeriodicTask("server_probes", timers, Backoff.EVERY_SECOND, this::awaitFirstCheck);
  }

  /// Sets the prober, which is started in each leadership once there is a check for it.
  public void runWith(Prober agent) {
    synchronized (this) {
      prober = agent;
    }
    task.wake();
  }

  /// Starts when this server becomes the leader.
  public void start() {
    stop();
    current = new Term();
    task.start();
  }

  public void stop() {
    task.stop();
    synchronized (this) {
      current = null;
      if (stopProbing != null) {
        Thread.startVirtualThread(AsyncErrors.reporting(stopProbing));
        stopProbing = null;
      }
    }
  }

  private CompletableFuture<Duration> awaitFirstCheck(PeriodicTask.Round round) {
    var watches = new WatchSet();
    if (state.get().prefix(BindingTables.OWN_CHECK, Index.nameKey(OwnCheck.SERVERS), watches).next()
        == null) {
      round.onEnd(watches.onChange(round::endPause)::cancel);
    } else {
      startProbing();
    }
    return CompletableFuture.completedFuture(PeriodicTask.UNTIL_WOKEN);
  }

  private synchronized void startProbing() {
    Term term = current;
    if (term != null && prober != null && stopProbing == null) {
      stopProbing = prober.start(term);
    }
  }

  /// The prober's access to the results during one leadership.
  ///
  /// Threading: thread-safe.
  public final class Term {
    private Term() {}

    /// The status that earlier probes have established; empty for a new check, and in its grace
    /// period.
    public Optional<String> status(String ownId) {
      Snapshot now = state.get();
      return now.first(
              BindingTables.OWN_CHECK, new NodeScopedId(OwnCheck.SERVERS, ownId), WatchSet.NONE)
          .map(BoundKey::key)
          .filter(key ->
              now.first(BindingTables.OUTPUT_ID, key, WatchSet.NONE)
                  .filter(row -> GraceOutput.matches(row.output()))
                  .isEmpty())
          .flatMap(key -> now.first(BindingTables.STATUS_ID, key, WatchSet.NONE))
          .filter(BindingTables.OwnStatus::reported)
          .map(row -> row.history().status());
    }

    /// Stores the results that change something. After the end of this leadership it drops them,
    /// even if the server leads again.
    public CompletableFuture<Void> report(List<CheckResult> results) {
      // The barrier keeps the failures that a cut-off leader sees out of its log, from where a
      // later
      // election could commit them.
      return reads
          .barrier(Consistency.CONSISTENT)
          .thenComposeAsync(_ -> store(results), Thread::startVirtualThread);
    }

    private CompletableFuture<Void> store(List<CheckResult> results) {
      List<CheckResult> changes =
          new KeyCheckOperations.Report(OwnCheck.SERVERS, results).changes(state.get());
      return current != this || changes.isEmpty()
          ? CompletableFuture.completedFuture(null)
          : writes
              .proposeAsLeader(new ExtendedKvCommand.Report(OwnCheck.SERVERS, changes))
              .thenAccept(_ -> {});
    }
  }
}
