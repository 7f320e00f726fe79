package org.consulkv.registry.keycheck;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.consulkv.base.time.Durations;
import org.consulkv.checks.CheckRunners;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.checks.schedule.CheckListener;
import org.consulkv.config.definition.OwnChecks;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.registry.local.DeferredOutputs;
import org.consulkv.server.discovery.checks.Assignment;
import org.consulkv.server.discovery.checks.ResultValidator;
import org.consulkv.server.discovery.unwritten.FailureIds;
import org.consulkv.state.health.KeyFailure;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the own checks of keys that belong to this agent's node, or on the leader the probes that
/// belong to the servers, which include those of agentless instances. Nothing is saved: after a
/// restart the agent gets them from the servers, and they keep their stored status until their
/// first result.
///
/// The checks of keys are not registered in the catalog, where they would affect sessions and
/// services, and could outlive their keys.
///
/// Threading: guarded by its own lock.
public final class KeyCheckRunner implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  /// New checks start within this time for each check of the agent, and within their interval. So a
  /// few have their first result at once, and thousands spread their load.
  private static final Duration SPREAD = Duration.ofMillis(10);

  private static final String NO_MEMORY =
      "too many keys have their checks on it; remove some, or give it a larger heap (-Xmx)";

  private final String node;
  private final KeyCheckClient client;
  private final Account memory;
  private final AssignmentWatch watch;
  private final DeferredOutputs deferrals;
  private final ResultQueue results;
  private final CheckRunners runners;
  private final Map<String, Assignment> assigned = new HashMap<>();

  /// The ids of those assigned checks that the current list has named so far.
  private final Set<String> listed = new HashSet<>();

  /// Whether a check of the current list did not fit. Any number may not, so they are not kept:
  /// each list reports them again.
  private boolean overflowed;

  private boolean warned;

  /// By the id of the assignment, which is also the name of the definition.
  private final Map<String, CheckDefinition> running = new HashMap<>();

  /// @param newRunners creates runners that only this object uses
  /// @param updateInterval `check_update_interval`
  /// @param memory only for the checks of this object; those that do not fit are critical
  /// @param backoff the pauses after failures to get the assigned checks
  public KeyCheckRunner(
      String node,
      KeyCheckClient client,
      Function<CheckListener, CheckRunners> newRunners,
      Duration updateInterval,
      Account memory,
      Timers timers,
      RandomSource randomSource,
      Backoff backoff) {
    this.node = node;
    this.client = client;
    this.memory = memory;
    deferrals = new DeferredOutputs(timers, randomSource, updateInterval);
    results = new ResultQueue(client, timers, randomSource, deferrals);
    runners = newRunners.apply(new Listener());
    watch = new AssignmentWatch(client, timers, backoff, new Assignments());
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

  private synchronized void assign(List<Assignment> checks, boolean first) {
    if (first) {
      listed.clear();
      overflowed = false;
    }
    Duration spread = Durations.multiply(SPREAD, assigned.size() + checks.size());
    for (Assignment check : checks) {
      Assignment old = assigned.get(check.id());
      if (old != null && !old.equals(check)) {
        stop(old);
      }
      if (check.equals(old) || admit(check, spread)) {
        listed.add(check.id());
      }
    }
  }

  /// Starts a new check. If it does not fit, reports it as critical and returns false.
  private boolean admit(Assignment check, Duration spread) {
    if (memory.tryReserve(CallerId.SYSTEM, check.memoryBytes())) {
      assigned.put(check.id(), check);

      start(check, spread);
      return true;
    }
    if (!warned) {
      LOG.atWarn()
          .addKeyValue("running", running.size())
          .log(
              "no memory for more key health checks; remove some, or give the agent a larger heap");
      warned = true;
    }
    overflowed = true;
    results.addOnce(cannotRun(check, NO_MEMORY));
    return false;
  }

  /// Returns whether this has made room for refused checks.
  private synchronized boolean stopUnlisted() {
    List<Assignment> removed =
        assigned.values().stream().filter(check -> !listed.contains(check.id())).toList();
    removed.forEach(this::stop);
    warned = overflowed;
    return !removed.isEmpty() && overflowed;
  }

  private synchronized boolean hasOverflowed() {
    return overflowed;
  }

  private void start(Assignment check, Duration spread) {
    CheckDefinition definition;
    try {
      definition = definition(check);
    } catch (IllegalArgumentException e) {
      results.add(cannotRun(check, String.valueOf(e.getMessage())));
      return;
    }
    running.put(check.id(), definition);
    results.expect(check.id());
    runners.start(definition, spread, client.resumedStatus(check.id()).orElse(null));
  }

  private static CheckResult cannotRun(Assignment check, String reason) {
    return result(check.id(), CheckStatus.CRITICAL.text(), KeyFailure.CANNOT_RUN + reason);
  }

  /// A restored snapshot may contain any definition, so [OwnChecks] validates it again.
  ///
  /// The id appears in the log, so its target has no query, which may have secrets.
  CheckDefinition definition(Assignment check) {
    CheckDefinition definition =
        OwnChecks.definition(
            new Binding.OwnCheck(node, check.type(), "", check.definition(), Duration.ZERO, ""));
    if (!definition.isPeriodic()) {
      throw new IllegalArgumentException("it has no target");
    }
    String target = OwnChecks.target(definition).split("\\?", 2)[0];
    return definition.withIdentity(check.label(target), check.id(), "");
  }

  private void stop(Assignment check) {
    assigned.remove(check.id());
    memory.release(CallerId.SYSTEM, check.memoryBytes());
    CheckDefinition definition = running.remove(check.id());
    if (definition != null) {
      runners.stop(definition.id());
    }
    results.remove(check.id());
  }

  @SuppressWarnings("ReferenceEquality") // a result may be that of an earlier start of this check
  private synchronized void received(CheckDefinition check, String status, String output) {
    if (running.get(check.name()) == check) {
      results.add(result(check.name(), status, output));
    }
  }

  private static CheckResult result(String id, String status, String output) {
    int length = Math.min(output.length(), ResultValidator.MAX_OUTPUT_LENGTH);
    if (length > 0 && Character.isHighSurrogate(output.charAt(length - 1))) {
      length--;
    }
    return new CheckResult(id, status, output.substring(0, length));
  }

  private final class Assignments implements AssignmentWatch.Listener {
    @Override
    public void page(List<Assignment> checks, boolean first) {
      assign(checks, first);
    }

    @Override
    public boolean complete() {
      return stopUnlisted();
    }

    @Override
    public boolean needsRepetition() {
      return hasOverflowed();
    }

    @Override
    public CompletableFuture<Void> awaitRoom() {
      return results.awaitRoom();
    }

    @Override
    public void restored() {
      results.sendAll();
    }
  }

  /// Returns the [FailureIds] of the critical checks whose result the servers may lack.
  public LongStream unwrittenFailures() {
    return results.unwrittenFailures().stream().mapToLong(FailureIds::keyCheck);
  }

  /// Sends all results again, because the servers may have lost them.
  public void resendResults() {
    results.sendAll();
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
    synchronized (this) {
      listed.clear();
      stopUnlisted();
    }
    results.close();
    runners.close();
  }
}
