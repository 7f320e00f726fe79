package org.consulkv.server.discovery.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.time.Durations;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.loop.PeriodicTask.Round;
import org.consulkv.server.discovery.removal.Removals;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.settings.ServerObserver;
import org.consulkv.server.engine.settings.ServerObserver.Operation;
import org.consulkv.state.Change;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reconciles the catalog with the pool while this server is the leader: after each change of the
/// pool or of a node's entry, and at regular intervals. There is one round at a time; changes
/// during a round are handled by the next one. A round visits all members, so a pause in proportion
/// to their number follows it. [MembershipPolicy] decides what to change.
///
/// Threading: guarded by its own lock, which is not held while commands are applied.
public final class Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);

  /// Interval between rounds if the pool does not change.
  public static final Duration PERIOD = Duration.ofMinutes(1);

  /// Delay between a change in the catalog and the round that handles it, so that many changes
  /// cause one round.
  private static final Duration SETTLING = Duration.ofMillis(500);

  /// Interval between rounds while the policy waits for a member.
  private static final Duration WAITING_PERIOD = Duration.ofSeconds(1);

  private static final int BATCH = 64;

  /// For each full batch of members: about twenty times as long as it takes to compare them.
  private static final Duration PAUSE_PER_BATCH = Duration.ofMillis(16);

  private final AbsentMembers pool;
  private final CommandProposer writes;
  private final ServerObserver observer;
  private final Supplier<Snapshot> snapshots;
  private final Clock clock;
  private final Timers timers;
  private final PeriodicTask task;
  private final MembershipPolicy policy;
  private final AtomicBoolean roundIsDue = new AtomicBoolean();

  /// @param self name of this server's node
  public Reconciler(
      AbsentMembers pool,
      Removals removals,
      AgentRestarts restarts,
      CommandProposer writes,
      Supplier<Snapshot> snapshots,
      Clock clock,
      Timers timers,
      String self,
      String datacenter,
      ServerObserver observer) {
    this.pool = pool;
    this.writes = writes;
    this.observer = observer;
    this.snapshots = snapshots;
    this.clock = clock;
    this.timers = timers;
    policy = new MembershipPolicy(self, datacenter, removals, restarts, pool::reconnectTimeout);

    task = PeriodicTask.blocking("reconciler", timers, Backoff.EVERY_SECOND, this::reconcile);
    pool.onChange(task::wake);
    restarts.onEnd(task::wake);
  }

  /// Starts when this server becomes the leader.
  public void start() {
    synchronized (this) {
      policy.forget();
    }
    task.start();
  }

  /// Stops when another server leads.
  public void stop() {
    task.stop();
  }

  /// Called for each change of the state, on the apply thread. Agents register themselves, and
  /// other clients can change their entries.
  public void changed(Change change) {
    if (isOfMember(change) && task.isStarted() && !roundIsDue.getAndSet(true)) {
      timers.after(
          SETTLING,
          () -> {
            roundIsDue.set(false);
            task.wake();
          });
    }
  }

  private static boolean isOfMember(Change change) {
    if (change.table() == CatalogTables.NODES) {
      return true;
    }
    Object row = change.after() == null ? change.before() : change.after();
    return row instanceof Check check && FoldedName.same(check.id(), Check.SERF_HEALTH);
  }

  private Duration reconcile(Round round) {
    try {
      new ReservedNodeRename(snapshots, writes, round).run();
    } catch (RuntimeException e) {
      reconcileMembers(round); // does not depend on the rename
      throw e;
    }
    return reconcileMembers(round);
  }

  private Duration reconcileMembers(Round round) {
    Runnable ended = observer.started(Operation.RECONCILE);
    List<CatalogCommand> changes;
    Duration rest;
    Duration period;
    synchronized (this) {
      pool.update();
      List<ClusterMember> members = pool.members();
      rest = Durations.multiply(PAUSE_PER_BATCH, members.size() / BATCH);
      changes = policy.changes(snapshots.get(), members, clock.nanos());
      period = policy.isWaiting() ? WAITING_PERIOD : PERIOD;
    }
    List<CompletableFuture<Outcome>> written = new ArrayList<>();
    for (List<CatalogCommand> batch :
        changes.stream().gather(Gatherers.windowFixed(BATCH)).toList()) {
      round.await(() -> {
        List<CompletableFuture<Outcome>> outcomes = batch.stream().map(this::propose).toList();
        written.addAll(outcomes);
        return AsyncErrors.all(outcomes).handle((_, _) -> true);
      });
    }
    ended.run();
    if (rest.isPositive()) {
      round.sleep(rest); // within the round, so that a change of the pool cannot shorten it
    }
    round.await(() -> AsyncErrors.all(written)); // a failure has not kept back later batches
    return period;
  }

  private CompletableFuture<Outcome> propose(CatalogCommand change) {
    Runnable written = observer.started(Operation.RECONCILE_MEMBER);
    return writes
        .proposeAsLeader(change)
        .whenComplete((outcome, failure) -> {
          written.run();
          if (failure != null) {
            LOG.atWarn()
                .addKeyValue("change", describe(change))
                .addKeyValue("error", LogErrors.translate(failure).getMessage())
                .log("failed to reconcile member, will retry");
          } else if (outcome instanceof Outcome.Failed refused) {
            LOG.atError()
                .addKeyValue("change", describe(change))
                .addKeyValue("error", refused.message())
                .log("failed to reconcile member");
          } else {
            log(change);
          }
        });
  }

  private static void log(CatalogCommand change) {
    switch (change) {
      case CatalogCommand.Register register -> {
        boolean passing = register.checks().getFirst().status().equals(Check.PASSING);
        LOG.atInfo()
            .addKeyValue("member", register.node().name())
            .log(
                passing
                    ? "member joined, marking health alive"
                    : "member failed, marking health critical");
      }
      case CatalogCommand.Deregister removed ->
          LOG.atInfo().addKeyValue("member", removed.node()).log("deregistering member");
    }
  }

  private static String describe(CatalogCommand change) {
    return switch (change) {
      case CatalogCommand.Register register -> "register " + register.node().name();
      case CatalogCommand.Deregister removed -> "deregister " + removed.node();
    };
  }
}
