package org.consulkv.registry.keycheck;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.server.discovery.checks.AssignmentPage;
import org.consulkv.server.discovery.checks.ServerProbes;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;

/// Holds the runner for the checks that belong to the servers, which exists only on the leader.
///
/// Threading: guarded by its own lock.
public final class ServerChecks implements AutoCloseable {
  private final Function<KeyCheckClient, KeyCheckRunner> newRunner;

  /// That of an ended leadership may not be closed yet when the next one starts.
  private final Set<KeyCheckRunner> runners = new LinkedHashSet<>();

  private Consumer<KeyCheckRunner> reloaded = _ -> {};
  private boolean closed;

  public ServerChecks(Function<KeyCheckClient, KeyCheckRunner> newRunner) {
    this.newRunner = newRunner;
  }

  /// Runs the checks whenever this server leads.
  public void start(ServerProbes probes) {
    probes.runWith(term -> lead(new OfTerm(term)));
  }

  /// Never forwards results: they count only if this server is still the leader.
  private record OfTerm(ServerProbes.Term term) implements KeyCheckClient {
    @Override
    public CompletableFuture<AssignmentPage> awaitAssigned(long digest, String from) {
      return term.awaitAssigned(digest, from);
    }

    @Override
    public CompletableFuture<Void> report(List<CheckResult> results) {
      return term.report(results);
    }

    @Override
    public Optional<CheckStatus> resumedStatus(String id) {
      return term.status(id).flatMap(CheckStatus::of);
    }
  }

  private synchronized Runnable lead(KeyCheckClient client) {
    if (closed) {
      return () -> {};
    }
    KeyCheckRunner runner = newRunner.apply(client);
    reloaded.accept(runner);
    runners.add(runner);
    runner.start();
    return () -> stop(runner);
  }

  private void stop(KeyCheckRunner runner) {
    synchronized (this) {
      if (!runners.remove(runner)) {
        return;
      }
    }
    runner.close();
  }

  /// The number of checks that run.
  public synchronized int size() {
    return runners.stream().mapToInt(KeyCheckRunner::size).sum();
  }

  /// As [KeyCheckRunner#reload].
  public synchronized void reload(Duration updateInterval, boolean discardOutput) {
    reloaded = runner -> runner.reload(updateInterval, discardOutput);
    runners.forEach(reloaded);
  }

  @Override
  public void close() {
    List<KeyCheckRunner> open;
    synchronized (this) {
      closed = true;
      open = List.copyOf(runners);
    }
    open.forEach(this::stop);
  }
}
