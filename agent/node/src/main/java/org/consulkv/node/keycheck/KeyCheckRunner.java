package org.consulkv.node.keycheck;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.consulkv.base.time.Durations;
import org.consulkv.checks.CheckDefinition;
import org.consulkv.checks.CheckListener;
import org.consulkv.checks.CheckRunners;
import org.consulkv.checks.CheckStatus;
import org.consulkv.checks.Probe;
import org.consulkv.config.definition.OwnChecks;
import org.consulkv.node.local.DeferredOutputs;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.server.keycheck.Assignment;
import org.consulkv.server.keycheck.KeyCheckOperations;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;

/// Runs the own checks of keys that belong to this agent's node. Nothing is saved: after a restart
/// the agent gets them from the servers, and they keep their stored status until their first
/// result.
///
/// Threading: guarded by its own lock.
public final class KeyCheckRunner implements AutoCloseable {
  /// New checks start within this time for each check of the agent, and within their interval. So a
  /// few have their first result at once, and thousands spread their load.
  private static final Duration SPREAD = Duration.ofMillis(10);

  private static final String ID_PREFIX = "key-check:";

  private final String node;
  private final AssignmentWatch watch;
  private final DeferredOutputs deferrals;
  private final ResultQueue results;
  private final CheckRunners runners;
  private final Map<String, Assignment> assigned = new HashMap<>();

  /// By the id of the definition.
  private final Map<String, CheckDefinition> running = new HashMap<>();

  /// @param newRunners creates runners that only this object uses
  /// @param updateInterval `check_update_interval`
  public KeyCheckRunner(
      String node,
      KeyCheckClient client,
      Function<CheckListener, CheckRunners> newRunners,
      Duration updateInterval,
      Timers timers,
      RandomSource randomSource) {
    this.node = node;
    deferrals = new DeferredOutputs(timers, randomSource, updateInterval);
    results = new ResultQueue(client, timers, randomSource, deferrals);
    runners = newRunners.apply(new Listener());
    watch = new AssignmentWatch(client, timers, randomSource, this::assign);
  }

  public void start() {
    watch.start();
  }

  /// The number of checks that run.
  public synchronized int size() {
    return running.size();
  }

  /// Changes `check_update_interval` and `discard_check_output`.
  public void reload(Duration updateInterval, boolean discardOutput) {
    deferrals.interval(updateInterval);
    runners.discardOutput(discardOutput);
  }

  private synchronized void assign(List<Assignment> checks) {
    Set<Assignment> wanted = new HashSet<>(checks);
    assigned.values().stream().filter(old -> !wanted.contains(old)).toList().forEach(this::stop);
    Duration spread = Durations.multiply(SPREAD, checks.size());
    for (Assignment check : checks) {
      if (assigned.put(check.id(), check) == null) {
        start(check, spread);
      }
    }
  }

  private void start(Assignment check, Duration spread) {
    CheckDefinition definition;
    try {
      definition = definition(check);
    } catch (IllegalArgumentException e) {
      add(
          check.id(),
          CheckStatus.CRITICAL.text(),
          "The agent cannot run this check: " + e.getMessage());
      return;
    }
    running.put(definition.id(), definition);
    runners.start(definition, spread);
  }

  /// A restored snapshot may contain any definition, so [OwnChecks] validates it again.
  private CheckDefinition definition(Assignment check) {
    String id = ID_PREFIX + check.id();
    CheckDefinition definition =
        OwnChecks.definition(
            new Binding.OwnCheck(node, check.type(), "", check.definition(), Duration.ZERO, ""));
    if (definition.probe() instanceof Probe.Ttl) {
      throw new IllegalArgumentException("it has no target");
    }
    return definition.withIdentity(id, id, "");
  }

  private void stop(Assignment check) {
    assigned.remove(check.id());
    running.remove(ID_PREFIX + check.id());
    runners.stop(ID_PREFIX + check.id());
    results.remove(check.id());
  }

  @SuppressWarnings("ReferenceEquality") // a result may be that of an earlier start of this check
  private synchronized void received(CheckDefinition check, String status, String output) {
    if (running.get(check.id()) == check) {
      add(check.id().substring(ID_PREFIX.length()), status, output);
    }
  }

  private void add(String id, String status, String output) {
    int length = Math.min(output.length(), KeyCheckOperations.MAX_OUTPUT_LENGTH);
    if (length > 0 && Character.isHighSurrogate(output.charAt(length - 1))) {
      length--;
    }
    results.add(new CheckResult(id, status, output.substring(0, length)));
  }

  private final class Listener implements CheckListener {
    @Override
    public void report(CheckDefinition check, CheckStatus status, String output) {
      received(check, status.text(), output);
    }

    @Override
    public void reportInGracePeriod(CheckDefinition check, String output) {
      received(check, "", output);
    }
  }

  @Override
  public void close() {
    watch.close();
    assign(List.of());
    results.close();
    runners.close();
  }
}
