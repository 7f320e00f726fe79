package org.consulkv.server.keyvalue.session;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.settings.ServerObserver;
import org.consulkv.server.engine.settings.ServerObserver.Operation;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.kv.RevokedLock;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.session.SessionOutcome;
import org.consulkv.state.session.SessionOwner;
import org.consulkv.state.session.SessionQueries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates, renews and destroys sessions. Ids are random and expiry depends on the leader's clock,
/// so both are decided here and not when a command is applied.
///
/// The timer of a self-fencing session keeps running if anybody but its holder ends it. Its expiry
/// then frees the session's [RevokedLock]s.
///
/// Threading: thread-safe.
public final class Sessions {
  private static final Logger LOG = LoggerFactory.getLogger(Sessions.class);

  /// Interval at which the leader looks for sessions without a timer.
  private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(1);

  private final CommandProposer writes;
  private final ServerObserver observer;
  private final Supplier<Snapshot> snapshots;
  private final String datacenter;
  private final RandomSource randomSource;
  private final Duration minTtl;
  private final SessionTimers timers;
  private final PeriodicTask sweep;
  private boolean leads;
  private boolean suspended;

  /// Whether timers run: this server leads, and they are not suspended.
  private volatile boolean timing;

  public Sessions(
      CommandProposer writes,
      Supplier<Snapshot> snapshots,
      String datacenter,
      Timers timers,
      ExpiryGuard guard,
      RandomSource randomSource,
      Duration minTtl,
      ServerObserver observer) {
    this.writes = writes;
    this.observer = observer;
    this.snapshots = snapshots;
    this.randomSource = randomSource;
    this.datacenter = datacenter;
    this.minTtl = minTtl;
    sweep = PeriodicTask.every("session_sweep", timers, SWEEP_INTERVAL, this::sweep);
    this.timers = new SessionTimers(timers, guard, this::expire);
  }

  /// Creates a session. Its TTL starts when the command has been applied.
  ///
  /// @return fails with an [ApiException]
  public CompletableFuture<SessionOutcome.Created> create(
      NewSession request, Caller caller, CommandProposer proposer) {
    boolean isVirtual = AgentlessNode.hasName(request.node());
    SessionOwner owner = SessionPermissions.asOwner(caller, isVirtual).orElse(null);
    Session session;
    try {
      session =
          SessionValidator.check(request, unusedId(), owner, minTtl, snapshots.get().version());
    } catch (ApiException refused) {
      return CompletableFuture.failedFuture(refused);
    }
    return proposer
        .propose(new SessionCommand.Create(session, isVirtual ? datacenter : ""), caller.id())
        .thenApply(outcome -> {
          SessionOutcome.Created created = expect(outcome, SessionOutcome.Created.class);
          restart(session);
          return created;
        });
  }

  /// Destroys a session and releases its locks. Succeeds if it does not exist.
  ///
  /// @param id as the client wrote it
  public CompletableFuture<Void> destroy(String id, CallerId caller, CommandProposer proposer) {
    Optional<SessionId> parsed = SessionId.parse(id);
    if (parsed.isEmpty()) {
      return CompletableFuture.failedFuture(
          new ApiException(ErrorKind.REFUSED, "apply failed: " + SessionId.MALFORMED));
    }
    return destroyed(
        parsed.get(), proposer.propose(new SessionCommand.Destroy(parsed.get()), caller));
  }

  /// Destroys a session whose holder has stopped, and creates its successor if that is asked for.
  public CompletableFuture<Outcome> stopped(
      SessionId id, boolean isReplaced, Caller caller, CommandProposer proposer) {
    Session successor =
        find(id).filter(_ -> isReplaced).map(old -> successor(old, caller)).orElse(null);
    return proposer
        .propose(new SessionCommand.Destroy(id, false, true, successor), caller.id())
        .thenApply(outcome -> {
          timers.stop(id);
          if (successor != null && outcome instanceof SessionOutcome.Created) {
            restart(successor);
          }
          return outcome;
        });
  }

  private Session successor(Session old, Caller caller) {
    return old.successor(
        unusedId(),
        SessionPermissions.asOwner(caller, AgentlessNode.hasName(old.node())).orElse(null));
  }

  /// Restarts the TTL of a session. Call it on the leader, after a read barrier.
  ///
  /// @param id as the client wrote it
  /// @return the session; empty if it does not exist, has expired, or has lost a lock that waits
  ///   for its deadline
  public Optional<Session> renew(String id) {
    SessionId parsed =
        SessionId.parse(id)
            .orElseThrow(() -> new ApiException(ErrorKind.REFUSED, SessionId.MALFORMED));
    // It may have expired, and lost its timer, between the first two steps.
    return find(parsed)
        .filter(session -> RevokedLock.of(snapshots.get(), parsed).isEmpty() && restart(session))
        .flatMap(_ -> find(parsed));
  }

  /// Starts the timers when this server becomes the leader, and after a restore. Every session gets
  /// its full time again.
  public synchronized void start() {
    leads = true;
    resetTimers();
  }

  /// Stops the timers when another server leads.
  public synchronized void stop() {
    leads = false;
    resetTimers();
  }

  /// Keeps sessions from expiring while their holders cannot renew them. Afterwards every session
  /// gets its full time again.
  public synchronized void suspendExpiry(boolean wanted) {
    if (suspended != wanted) {
      suspended = wanted;
      resetTimers();
    }
  }

  private void resetTimers() {
    timing = false;
    timers.stopAll();
    sweep.stop();
    timing = leads && !suspended;
    if (timing) {
      sweep();
      sweep.startAfter(SWEEP_INTERVAL);
    }
  }

  /// Number of sessions with a TTL that this server monitors; 0 if it is not the leader.
  public int timed() {
    return timers.size();
  }

  /// Starts missing timers, such as that of a session whose creation had an unknown outcome.
  private void sweep() {
    for (Session session : all()) {
      if (!timers.has(session.id())) {
        restart(session);
      }
    }
    for (RevokedLock lock : snapshots.get().rows(RevokedLock.TABLE).toList()) {
      if (!timers.has(lock.session())) {
        restart(lock.session(), lock.lifetime(), true);
      }
    }
  }

  private List<Session> all() {
    return SessionQueries.list(snapshots.get(), WatchSet.NONE).value();
  }

  /// Forgets a session that does not exist any more.
  public void ended(SessionId id) {
    timers.ended(id);
  }

  /// Destroys a session whose TTL has expired.
  private CompletableFuture<?> expire(SessionId id) {
    Snapshot state = snapshots.get();
    if (SessionQueries.info(state, WatchSet.NONE, id).value().isPresent()) {
      LOG.atInfo().addKeyValue("session", id).log("Session TTL expired");
    } else if (RevokedLock.of(state, id).isEmpty() && state.reservation() == null) {
      return CompletableFuture.completedFuture(null);
    }
    Runnable ended = observer.started(Operation.EXPIRE_SESSION);
    return destroyed(id, writes.proposeAsLeader(new SessionCommand.Destroy(id, true)))
        .thenRun(ended);
  }

  private CompletableFuture<Void> destroyed(SessionId id, CompletableFuture<Outcome> answer) {
    return answer.thenAccept(outcome -> {
      var _ = expect(outcome, SessionOutcome.Destroyed.class);
      timers.ended(id);
    });
  }

  private boolean restart(Session session) {
    return restart(session.id(), session.lifetime(), session.isSelfFencing());
  }

  private boolean restart(SessionId id, Duration lifetime, boolean isSelfFencing) {
    if (lifetime.isZero() || !timing) {
      return true;
    }
    boolean restarted = timers.restart(id, lifetime, isSelfFencing);
    if (!timing) {
      timers.stop(id); // leadership was lost meanwhile
    }
    return restarted;
  }

  private Optional<Session> find(SessionId id) {
    return SessionQueries.info(snapshots.get(), WatchSet.NONE, id).value();
  }

  private SessionId unusedId() {
    SessionId id = new SessionId(randomSource.uuid());
    while (find(id).isPresent()) {
      id = new SessionId(randomSource.uuid());
    }
    return id;
  }

  static <T extends Outcome> T expect(Outcome outcome, Class<T> expected) {
    if (outcome instanceof Outcome.Failed failed) {
      throw new ApiException(ErrorKind.REFUSED, "apply failed: " + failed.message());
    }
    if (!expected.isInstance(outcome)) {
      throw new IllegalStateException("unexpected outcome of a session command: " + outcome);
    }
    return expected.cast(outcome);
  }
}
