package org.consulkv.server.security.acl;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader's task for access control. It creates the built-in policies, the configured
/// management token and the anonymous token where they are missing, also after a snapshot was
/// restored, and deletes tokens when they expire. Every server refuses an expired token by its own
/// clock at once; deleting it ends the requests that wait with it.
///
/// Threading: thread-safe.
public final class AclMaintenance {
  private static final Logger LOG = LoggerFactory.getLogger(AclMaintenance.class);

  /// Shorter than any token lives, so that each is seen before it expires.
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

  private final CommandProposer writes;
  private final Supplier<Snapshot> snapshots;
  private final Clock clock;
  private final PeriodicTask task;
  private final RandomSource randomSource;
  private final AclSettings settings;

  public AclMaintenance(
      CommandProposer writes,
      Supplier<Snapshot> snapshots,
      Clock clock,
      Timers timers,
      RandomSource randomSource,
      AclSettings settings) {
    this.writes = writes;
    this.snapshots = snapshots;
    this.clock = clock;

    this.randomSource = randomSource;
    this.settings = settings;
    task =
        new PeriodicTask("acl_maintenance", timers, Backoff.EVERY_SECOND, _ -> run())
            .onFailure((cause, _) ->
                LOG.atWarn()
                    .addKeyValue("error", LogErrors.translate(cause).getMessage())
                    .log("failed to write built-in tokens and policies, will retry"));
  }

  /// Starts when this server becomes the leader. Does nothing if access control is disabled.
  public void start() {
    if (settings.enabled()) {
      task.start();
    }
  }

  /// Stops when another server leads.
  public void stop() {
    task.stop();
  }

  private CompletableFuture<Duration> run() {
    CompletableFuture<?> done = CompletableFuture.completedFuture(null);
    for (AclCommand command : due(snapshots.get())) {
      done =
          done.thenCompose(_ -> writes.proposeAsLeader(command)).thenAccept(AclMaintenance::report);
    }
    return done.thenApply(_ -> untilNextExpiration());
  }

  private static void report(Outcome outcome) {
    if (outcome instanceof Outcome.Failed failed) {
      LOG.atWarn()
          .addKeyValue("error", failed.message())
          .log("failed to write a built-in token or policy");
    }
  }

  private Duration untilNextExpiration() {
    Instant now = clock.now();
    return AclQueries.nextExpiration(snapshots.get())
        .map(expiration -> Duration.between(now, expiration))
        .filter(left -> left.compareTo(LONGEST_PAUSE) < 0)
        .orElse(LONGEST_PAUSE);
  }

  /// Returns the commands that are due.
  private List<AclCommand> due(Snapshot snapshot) {
    List<AclCommand> due = new ArrayList<>();
    Instant now = clock.now();
    if (settings.secondary().isEmpty()) { // Secondary datacenters replicate them.
      due.addAll(missingBuiltIns(snapshot, now));
    }
    if (AclQueries.nextExpiration(snapshot).filter(soonest -> !soonest.isAfter(now)).isPresent()) {
      due.add(new AclCommand.RemoveExpired(now));
    }
    return due;
  }

  private List<AclCommand> missingBuiltIns(Snapshot snapshot, Instant now) {
    List<AclCommand> due = new ArrayList<>();
    for (Policy builtIn : Policy.builtIn()) {
      Optional<Policy> stored = AclQueries.policy(snapshot, WatchSet.NONE, builtIn.id()).value();
      if (stored.isEmpty()) {
        due.add(new AclCommand.Create(builtIn));
      } else if (!stored.get().rules().equals(builtIn.rules())) {
        due.add(new AclCommand.Update(stored.get().withRules(builtIn.rules())));
      }
    }
    String initialManagement = settings.initialManagement();
    if (!initialManagement.isEmpty() && !exists(snapshot, initialManagement)) {
      due.add(
          new AclCommand.Create(
              Token.of(
                  new AclId(randomSource.uuid()),
                  initialManagement,
                  "Master Token",
                  Grants.of(Policy.GLOBAL_MANAGEMENT),
                  now)));
    }
    if (AclQueries.token(snapshot, WatchSet.NONE, Token.ANONYMOUS).value().isEmpty()) {
      due.add(new AclCommand.Create(Token.anonymous(now)));
    }

    return due;
  }

  private static boolean exists(Snapshot snapshot, String secret) {
    return AclQueries.tokenBySecret(snapshot, WatchSet.NONE, secret).value().isPresent();
  }
}
