package org.consulkv.server.membership;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.time.Durations;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.server.error.LogErrors;
import org.consulkv.server.log.CommandProposer;
import org.consulkv.server.peer.ClusterMember;
import org.consulkv.server.settings.ServerObserver;
import org.consulkv.server.settings.ServerObserver.Operation;
import org.consulkv.state.Change;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.jspecify.annotations.Nullable;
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

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final int BATCH = 64;

  /// For each full batch of members: about twenty times as long as it takes to compare them.
  private static final Duration PAUSE_PER_BATCH = Duration.ofMillis(16);

  private final AbsentMembers pool;
  private final CommandProposer writes;
  private final ServerObserver observer;
  private final Supplier<Snapshot> snapshots;
  private final Clock clock;
  private final Timers timers;
  private final MembershipPolicy policy;
  private final AtomicBoolean roundIsDue = new AtomicBoolean();
  private volatile boolean leads;
  private boolean running;
  private boolean again;
  private long term;
  private Duration pause = Duration.ZERO;
  private Runnable roundEnded = () -> {};
  private @Nullable Scheduled next;

  /// @param self name of this server's node
  public Reconciler(
      AbsentMembers pool,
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
    policy = new MembershipPolicy(self, datacenter);
    pool.onChange(this::round);
  }

  /// Starts when this server becomes the leader.
  public void start() {
    synchronized (this) {
      leads = true;
      running = false;
      term++;
      policy.forget();
    }
    round();
  }

  /// Stops when another server leads.
  public synchronized void stop() {
    leads = false;
    term++;
    if (next != null) {
      next.cancel();
      next = null;
    }
  }

  /// Called for each change of the state, on the apply thread. Agents register themselves, and
  /// other clients can change their entries.
  public void changed(Change change) {
    if (leads && isOfMember(change) && !roundIsDue.getAndSet(true)) {
      timers.after(
          SETTLING,
          () -> {
            roundIsDue.set(false);
            round();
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

  private void round() {
    List<CatalogCommand> changes;
    long startedIn;
    synchronized (this) {
      if (!leads) {
        return;
      }
      if (running) {
        again = true;
        return;
      }
      running = true;
      again = false;
      startedIn = term;
      roundEnded = observer.started(Operation.RECONCILE);
      pool.update();
      List<ClusterMember> members = pool.members();
      pause = Durations.multiply(PAUSE_PER_BATCH, members.size() / BATCH);
      changes = policy.changes(snapshots.get(), members, clock.nanos());
    }
    write(changes, 0, false, startedIn);
  }

  private void write(List<CatalogCommand> changes, int from, boolean failedBefore, long startedIn) {
    int to = Math.min(from + BATCH, changes.size());
    if (from == to || isOver(startedIn)) {
      ended(failedBefore, startedIn);
      return;
    }
    CompletableFuture<?>[] batch =
        changes.subList(from, to).stream().map(this::propose).toArray(CompletableFuture[]::new);
    var _ =
        CompletableFuture.allOf(batch)
            .whenComplete(
                (_, failure) -> write(changes, to, failedBefore || failure != null, startedIn));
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

  /// Whether this server has lost leadership since the round was started.
  private synchronized boolean isOver(long startedIn) {
    return startedIn != term;
  }

  private void ended(boolean failed, long startedIn) {
    synchronized (this) {
      if (startedIn != term) {
        return;
      }
      roundEnded.run();
      if (pause.isPositive()) {
        timers.after(pause, () -> pauseEnded(failed, startedIn));
        return;
      }
    }
    pauseEnded(failed, startedIn);
  }

  private void pauseEnded(boolean failed, long startedIn) {
    synchronized (this) {
      if (startedIn != term) {
        return;
      }
      running = false;
      if (!again) {
        if (next != null) {
          next.cancel();
        }
        next = timers.after(failed || policy.isWaiting() ? RETRY_DELAY : PERIOD, this::round);
        return;
      }
    }
    round();
  }
}
