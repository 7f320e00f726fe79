package org.consulkv.server.discovery.checks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.base.check.GraceOutput;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.ReadBarrier;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Has the leader probe the checks of agentless instances, and those of keys that belong to the
/// servers. A server that fails, is degraded or is cut off loses the leadership, and with it the
/// checks and the right to store their results.
///
/// Threading: guarded by its own lock. Probers are closed on other threads, because that may block.
public final class ServerProbes {
  private final List<CheckSource> sources;
  private final LongSupplier limitBytes;
  private final CommandProposer writes;
  private final ReadBarrier reads;
  private final Supplier<Snapshot> state;
  private final Executor mayBlock;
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

  /// @param sources those that come first get the memory for probes first
  /// @param limitBytes the memory for all probes
  public ServerProbes(
      List<CheckSource> sources,
      LongSupplier limitBytes,
      CommandProposer writes,
      ReadBarrier reads,
      Supplier<Snapshot> state,
      Timers timers,
      Executor mayBlock) {
    this.mayBlock = mayBlock;
    this.sources = List.copyOf(sources);
    this.limitBytes = limitBytes;
    this.writes = writes;
    this.reads = reads;
    this.state = state;
    task = new PeriodicTask("server_probes", timers, Backoff.EVERY_SECOND, this::awaitFirstCheck);
  }

  /// The memory that the other sources leave for the probes of this one.
  public long bytesFor(CheckSource source) {
    Snapshot now = state.get();
    long left = limitBytes.getAsLong();
    for (CheckSource other : sources) {
      if (!other.equals(source)) {
        Iterator<Assignment> probes = other.probes(now, "", WatchSet.NONE).iterator();
        while (left > 0 && probes.hasNext()) {
          left -= probes.next().memoryBytes();
        }
      }
    }
    return Math.max(0, left);
  }

  /// @param from as [AssignmentPage#next]
  private Stream<Assignment> probes(Snapshot snapshot, String from, WatchSet watches) {
    return sources.stream()
        .dropWhile(source -> !from.isEmpty() && !source.owns(from))
        .map(source -> source.probes(snapshot, source.owns(from) ? from : "", watches))
        .reduce(Stream.empty(), Stream::concat);
  }

  private Optional<LeaderCheck> find(Snapshot snapshot, String id) {
    return sources.stream()
        .filter(source -> source.owns(id))
        .findFirst()
        .flatMap(source -> source.probe(snapshot, id));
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
        mayBlock.execute(AsyncErrors.reporting(stopProbing));
        stopProbing = null;
      }
    }
  }

  private CompletableFuture<Duration> awaitFirstCheck(PeriodicTask.Round round) {
    var watches = new WatchSet();
    if (probes(state.get(), "", watches).findAny().isEmpty()) {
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

    /// Returns the first page of the checks if their digest differs from this one, and further
    /// pages at once. Otherwise it waits for a change, after which they may still be the same.
    /// Cancelling ends the wait.
    ///
    /// @param digest see [Assignment#digest]
    /// @param from see [AssignmentPage#next]; empty for the first page
    public CompletableFuture<AssignmentPage> awaitAssigned(long digest, String from) {
      var ready = new CompletableFuture<Boolean>();
      CompletableFuture<AssignmentPage> page =
          CompletableFuture.runAsync(() -> completeWhenChanged(ready, digest, from), mayBlock)
              .thenCompose(_ -> ready)
              .thenApplyAsync(_ -> page(state.get(), digest, from), mayBlock);
      return AsyncErrors.cancelling(ready, page);
    }

    private void completeWhenChanged(CompletableFuture<Boolean> ready, long digest, String from) {
      var watches = new WatchSet();
      if (from.isEmpty() && digestOf(state.get(), watches) == digest) {
        var watch = watches.onChange(() -> ready.complete(true));
        AsyncErrors.whenDone(ready, (_, _) -> watch.cancel());
      } else {
        ready.complete(true);
      }
    }

    private AssignmentPage page(Snapshot now, long digest, String from) {
      return from.isEmpty() && digestOf(now, WatchSet.NONE) == digest
          ? AssignmentPage.unchanged(now)
          : AssignmentPage.of(probes(now, from, WatchSet.NONE), now);
    }

    private long digestOf(Snapshot snapshot, WatchSet watches) {
      return probes(snapshot, "", watches).mapToLong(Assignment::digest).sum();
    }

    /// The status that earlier probes have established; empty for a new check, and in its grace
    /// period.
    public Optional<String> status(String id) {
      Snapshot now = state.get();
      return find(now, id)
          .flatMap(check -> check.storedResult(now))
          .filter(result -> !GraceOutput.matches(result.output()))
          .map(CheckResult::status);
    }

    /// Stores the results that change something. After the end of this leadership it drops them,
    /// even if the server leads again.
    public CompletableFuture<Void> report(List<CheckResult> results) {
      // The barrier keeps the failures that a cut-off leader sees out of its log, from where a
      // later election could commit them.
      return reads.barrier(Consistency.CONSISTENT).thenComposeAsync(_ -> store(results), mayBlock);
    }

    private CompletableFuture<Void> store(List<CheckResult> results) {
      Snapshot now = state.get();
      Map<LeaderCheck.Reporter, List<CheckResult>> changes = new LinkedHashMap<>();
      for (CheckResult result : results) {
        find(now, result.ownId())
            .filter(check -> current == this && check.isChangedBy(result, now))
            .ifPresent(check ->
                changes.computeIfAbsent(check.reporter(), _ -> new ArrayList<>()).add(result));
      }
      return CompletableFuture.allOf(
          changes.entrySet().stream()
              .map(batch -> writes.proposeAsLeader(batch.getKey().report(batch.getValue())))
              .toArray(CompletableFuture[]::new));
    }
  }
}
