package org.consulkv.supervisor;

import java.time.Duration;
import java.util.List;
import org.consulkv.base.check.RestartReason;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.presence.ServiceRegistration;
import org.consulkv.rollout.Instance;
import org.jspecify.annotations.Nullable;

/// Keeps an instance out of discovery while its program restarts, and reports when that is ready.
///
/// It uses maintenance mode, which leaves the registration and the presence as they are, and covers
/// the probes that fail meanwhile. It never ends the maintenance of an operator.
///
/// A process that is killed during a restart leaves that maintenance behind. An agent ends it with
/// the next registration. An agentless instance keeps it, so the next process finishes the restart.
///
/// Threading: confined to the command's thread.
public final class Restart {

  /// The checks must pass in two reads this far apart. An agent has then sent the last result to
  /// the catalog, so no reader sees a failure when the maintenance ends.
  private static final Duration SETTLING = Duration.ofMillis(500);

  /// The times of a restart, from the options of the same names.
  ///
  /// @param port null if the program counts as ready at once
  public record Timing(
      @Nullable ServicePort port, Duration grace, Duration drain, Duration killAfter) {}

  private final ServiceRegistration registration;
  private final Timing timing;
  private final SupervisedProgram program;
  private final ClientClock clock;
  private long startNanos;
  private long checkedNanos;
  private boolean listens;
  private boolean drains;
  private boolean wasListed = true;
  private boolean hasPassed;
  private boolean hasLookedForLeftover;
  private boolean wasRestored;

  Restart(
      ServiceRegistration registration,
      Timing timing,
      SupervisedProgram program,
      ClientClock clock) {
    this.program = program;
    this.registration = registration;
    this.timing = timing;
    this.clock = clock;
    startNanos = clock.nanos();
    checkedNanos = startNanos;
  }

  /// Takes the instance out of discovery.
  ///
  /// @throws ClientError if it may still be listed
  void drain() {
    lookForLeftover();
    drains = true;
    hasPassed = false;
    if (registration.checks().stream().noneMatch(Instance::isMaintenance)) {
      registration.setMaintenance(true, RestartReason.TEXT);
    }
  }

  /// Tells that the program has just been started again.
  void started() {
    startNanos = clock.nanos();
    listens = false;
    wasListed = !drains;
  }

  /// Whether the program may have been in discovery since its start, and so may have callers.
  boolean wasListed() {
    return wasListed;
  }

  /// Whether the program has opened its port since its start.
  boolean listens() {
    listens = listens || program.listens();
    return listens;
  }

  /// Whether the time that the program has for its start is over.
  boolean isOverdue() {
    return clock.nanos() - startNanos > timing.grace().toNanos();
  }

  /// A restore may bring back the maintenance of an earlier restart.
  void restored() {
    hasLookedForLeftover = false;
    wasRestored = true;
  }

  /// The maintenance of an earlier process has kept this one out of discovery from its start.
  private void lookForLeftover() {
    if (!hasLookedForLeftover && registration.isAgentless()) {
      if (!drains && registration.checks().stream().anyMatch(Instance::isRestart)) {
        drains = true;
        wasListed = wasRestored;
      }
      hasLookedForLeftover = true;
    }
  }

  /// Whether [#finishWhenReady] has work left.
  boolean isInProgress() {
    return drains;
  }

  /// Returns the instance to discovery if its checks pass, or if they have had their time and shall
  /// now show a failure. It never does while the port is closed, which no check may notice.
  ///
  /// @throws ClientError if it must be called again
  void finishWhenReady() {
    lookForLeftover();
    if (!drains || clock.nanos() - checkedNanos < SETTLING.toNanos() || !listens()) {
      return;
    }
    checkedNanos = clock.nanos();
    List<JsonObject> checks = registration.checks();
    boolean passes =
        checks.stream()
            .allMatch(it -> Instance.isMaintenance(it) || !it.text("Status").equals("critical"));
    if ((passes && hasPassed) || isOverdue()) {
      wasListed = true;
      if (checks.stream().anyMatch(Instance::isRestart)) {
        registration.setMaintenance(false, RestartReason.TEXT);
      }
      drains = false;
    }
    hasPassed = passes;
  }
}
