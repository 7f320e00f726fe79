package org.consulkv.checks;

import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;
import org.consulkv.base.text.FoldedName;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.probe.Prober.ProberFactory;
import org.consulkv.checks.probe.network.CheckTls;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.checks.schedule.AliasCheck;
import org.consulkv.checks.schedule.AliasSource;
import org.consulkv.checks.schedule.CheckListener;
import org.consulkv.checks.schedule.GracePeriod;
import org.consulkv.checks.schedule.PeriodicCheck;
import org.consulkv.checks.schedule.ResultReporter;
import org.consulkv.checks.schedule.RunningCheck;
import org.consulkv.checks.schedule.TtlCheck;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the checks of an agent, each at its interval. The first run is after a random part of the
/// interval, which spreads the load.
///
/// Threading: thread-safe. No method blocks: probes run on an event loop, commands on threads of
/// their own.
public final class CheckRunners implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private final CheckSettings settings;
  private final Clock clock;
  private final Timers timers;
  private final Timers ttlTimers;
  private final RandomSource randomSource;
  private final AliasSource aliases;
  private final ResultReporter reporter;

  private final ProberFactory probers;
  private final ConcurrentMap<FoldedName, Started> running = new ConcurrentHashMap<>();

  /// Creates the probers of an agent.
  @FunctionalInterface
  public interface Probers {
    /// Access the network, and start processes.
    Probers SYSTEM = SystemProberFactory::new;

    /// @param tls read again for every connection
    /// @param remoteOnly whether they never connect to the `RefusedAddresses`, whatever a name
    ///   resolves or a response redirects to. They then use no proxy, because it would resolve the
    ///   names
    ProberFactory open(Supplier<CheckTls> tls, Clock clock, boolean remoteOnly);
  }

  public CheckRunners(
      CheckSettings settings,
      Clock clock,
      Timers timers,
      RandomSource randomSource,
      AliasSource aliases,
      CheckListener listener,
      ProberFactory probers) {
    this(settings, clock, timers, timers, randomSource, aliases, listener, probers);
  }

  /// @param ttlTimers end the TTLs; they may be later than `timers`, as after a pause
  public CheckRunners(
      CheckSettings settings,
      Clock clock,
      Timers timers,
      Timers ttlTimers,
      RandomSource randomSource,
      AliasSource aliases,
      CheckListener listener,
      ProberFactory probers) {
    this.settings = settings;
    this.clock = clock;
    this.timers = timers;
    this.ttlTimers = ttlTimers;
    this.randomSource = randomSource;
    this.aliases = aliases;
    this.probers = probers;
    reporter = new ResultReporter(listener, settings.discardOutput(), clock, timers);
  }

  /// Creates further runners with the same settings.
  public CheckRunners with(CheckListener listener, ProberFactory others) {
    return new CheckRunners(
        settings, clock, timers, ttlTimers, randomSource, aliases, listener, others);
  }

  /// Starts a check, and stops the one with the same id. The definition must be valid, see
  /// [CheckDefinition#fault]. Its initial status is not reported.
  ///
  /// An equal definition continues the grace period of the old one, also with another token.
  /// Otherwise, a program that repeats its registration would hide failures forever.
  public void start(CheckDefinition check) {
    start(check, PeriodicCheck.interval(check));
  }

  /// As [#start(CheckDefinition)], with the first run within this positive time at the latest.
  public void start(CheckDefinition check, Duration within) {
    start(check, within, null);
  }

  /// @param resumed the status of a check that comes from another agent or process, or null. Such a
  ///   check has no grace period, and its thresholds apply to the first result too.
  public void start(CheckDefinition check, Duration within, @Nullable CheckStatus resumed) {
    if (check.probe().hasSeveralTypes()) {
      LOG.atWarn()
          .addKeyValue("check", check.id())
          .addKeyValue("runs", check.type().text())
          .log("check defines several types, but only one runs; register one check for each");
    }
    FoldedName id = FoldedName.of(check.id());
    Started old = running.get(id);
    GracePeriod grace =
        old != null && old.check().definesSameCheck(check)
            ? old.grace()
            : new GracePeriod(check.gracePeriod(), clock);
    if (resumed != null) {
      grace.end();
    }
    RunningCheck started = runner(check, grace, within);
    if (resumed != null && started instanceof PeriodicCheck periodic) {
      periodic.resume(resumed);
    }
    Started replaced = running.put(id, new Started(check, grace, started));
    if (replaced != null) {
      replaced.runner().stop();
    }
    started.start();
  }

  /// Stops a check. Does nothing if there is none with this id.
  public void stop(String checkId) {
    Started removed = running.remove(FoldedName.of(checkId));
    if (removed != null) {
      removed.runner().stop();
      reporter.forget(checkId);
    }
  }

  /// Updates a TTL check: reports the status at once and restarts its TTL.
  ///
  /// @return false if there is no TTL check with this id
  public boolean heartbeat(String checkId, CheckStatus status, String output) {
    if (running.get(FoldedName.of(checkId)) instanceof Started(_, _, TtlCheck check)) {
      check.heartbeat(status, output);
      return true;
    }
    return false;
  }

  /// As [#heartbeat(String, CheckStatus, String)], but only while this definition runs.
  @SuppressWarnings("ReferenceEquality") // an equal definition registered anew is another one
  public boolean heartbeat(CheckDefinition definition, CheckStatus status, String output) {
    if (running.get(FoldedName.of(definition.id()))
            instanceof Started(var started, _, TtlCheck check)
        && started == definition) {
      check.heartbeat(status, output);
      return true;
    }
    return false;
  }

  /// Gives a TTL check that was just started the output that it had before a restart or a repeated
  /// registration, so that an expiry does not erase it. Does nothing for other checks.
  public void resumeOutput(String checkId, String output) {
    if (running.get(FoldedName.of(checkId)) instanceof Started(_, _, TtlCheck check)) {
      check.resume(output);
    }
  }

  /// Gives every TTL check a whole TTL from now on. Their statuses stay.
  public void restartTtls() {
    for (Started started : running.values()) {
      if (started.runner() instanceof TtlCheck check) {
        check.start();
      }
    }
  }

  /// Changes `discard_check_output`.
  public void discardOutput(boolean discard) {
    reporter.discardOutput(discard);
  }

  /// Stops all checks.
  @Override
  public void close() {
    for (FoldedName id : running.keySet()) {
      stop(id.toString());
    }
    probers.close();
  }

  private RunningCheck runner(CheckDefinition check, GracePeriod grace, Duration within) {
    int outputLimit = outputLimit(check);
    return switch (check.type()) {
      case TTL -> new TtlCheck(check, grace, ttlTimers, reporter, outputLimit);
      case ALIAS -> new AliasCheck(check, check.probe().alias(), aliases, reporter, outputLimit);
      default -> {
        Prober prober = probers.prober(check, outputLimit);
        long delayNanos =
            randomSource.below(Math.min(PeriodicCheck.interval(check).toNanos(), within.toNanos()));
        Duration firstDelay = Duration.ofNanos(delayNanos);
        yield new PeriodicCheck(
            check, grace, prober, clock, timers, reporter, outputLimit, firstDelay);
      }
    };
  }

  private int outputLimit(CheckDefinition check) {
    boolean isLower = check.outputMaxSize() > 0 && check.outputMaxSize() < settings.outputMaxSize();
    return isLower ? check.outputMaxSize() : settings.outputMaxSize();
  }

  private record Started(CheckDefinition check, GracePeriod grace, RunningCheck runner) {}
}
