package org.consulkv.node.keycheck;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/// Holds the runner for the checks that belong to the servers, which exists only on the leader.
///
/// Threading: guarded by its own lock.
public final class ServerChecks implements AutoCloseable {
  private final Function<KeyCheckClient, KeyCheckRunner> newRunner;

  /// That of an ended leadership may not be closed yet when the next one starts.
  private final Set<KeyCheckRunner> runners = new HashSet<>();

  private Consumer<KeyCheckRunner> reloaded = _ -> {};
  private boolean closed;

  public ServerChecks(Function<KeyCheckClient, KeyCheckRunner> newRunner) {
    this.newRunner = newRunner;
  }

  /// Does nothing on a client agent.
  public void start(KeyCheckClient.OfNode agent) {
    if (agent instanceof ServerKeyCheckClient server) {
      server.whileLeading(this::lead);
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
