package org.consulkv.server.engine.log;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.consulkv.base.text.Ascii;
import org.consulkv.ports.LogException;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.ServerCondition;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.store.Store;

/// Prepares reads: first wait for [#barrier], then run the query on [#snapshot]. Decides for all
/// front ends whether the state of this server may be used (ADR 0612).
///
/// Threading: thread-safe.
public final class ReadBarrier {
  private static final CompletableFuture<Void> COMPLETED = CompletableFuture.completedFuture(null);

  private static final String BEHIND = "this server is behind the leader";

  private final ReplicatedLog<Outcome> log;
  private final Store store;
  private final LeaderRetry leaderWait;

  public ReadBarrier(ReplicatedLog<Outcome> log, Store store, LeaderRetry leaderWait) {
    this.log = log;
    this.store = store;
    this.leaderWait = leaderWait;
  }

  /// Completes when [#snapshot] satisfies the consistency mode. If `isDone` is true, the caller can
  /// continue on its own thread; otherwise the future completes on a thread of the log, which must
  /// not be blocked. Fails with an [ApiException], which is an [UnusableStateException] if the
  /// leader has to answer.
  public CompletableFuture<Void> barrier(Consistency consistency) {
    return switch (consistency) {
      case STALE -> COMPLETED;
      case DEFAULT, CONSISTENT -> leaderWait.call(() -> attempt(ReadBarrier::behind));
    };
  }

  /// Like a default [#barrier], for callers that cannot turn to another server: a healthy follower
  /// has `rpc_hold_timeout` to catch up.
  public CompletableFuture<Void> catchUp() {
    return leaderWait.call(
        () -> attempt(() -> new LogException(LogException.Reason.NO_LEADER, BEHIND)));
  }

  private CompletableFuture<Void> attempt(Supplier<RuntimeException> ifBehind) {
    if (needsOtherServer()) {
      return CompletableFuture.failedFuture(refusal());
    }
    CompletableFuture<Boolean> barrier = log.tryReadBarrier();
    if (barrier.state() == Future.State.SUCCESS && barrier.resultNow()) {
      return COMPLETED;
    }
    return barrier.thenAccept(current -> {
      if (!current) {
        throw ifBehind.get();
      }
    });
  }

  /// Whether this server is a sick follower that knows a leader.
  public boolean prefersLeader() {
    return !log.health().condition().isHealthy() && !log.leads() && log.leader().isPresent();
  }

  /// As [ServerCondition#hasValidState].
  public boolean hasValidState() {
    return log.health().condition().hasValidState();
  }

  /// Whether even stale reads belong on another server.
  public boolean needsOtherServer() {
    return prefersLeader() || !hasValidState();
  }

  /// Whether other agents should stop using this server. They keep using it while it has a valid
  /// state and no server is known to be healthy.
  public boolean divertsAgents() {
    return !hasValidState()
        || (prefersLeader()
            && log.health().peers().values().stream().anyMatch(ServerCondition::isHealthy));
  }

  /// The error for a request that [#needsOtherServer]. It omits the detail of the condition,
  /// because the caller may not be authenticated.
  public UnusableStateException refusal() {
    ServerCondition condition = log.health().condition();
    return condition.hasValidState()
        ? behind()
        : new UnusableStateException(
            "this server has no valid state ("
                + Ascii.lower(condition.cause().name()).replace('_', ' ')
                + ") and needs a cluster leader to answer");
  }

  private static UnusableStateException behind() {
    return new UnusableStateException(BEHIND);
  }

  /// The latest state of this server.
  ///
  /// @throws UnusableStateException if it is empty or wrong because of damage
  public Snapshot snapshot() {
    // The state may be repaired or discarded between a check and the read.
    boolean wasValid = hasValidState();
    Snapshot snapshot = store.snapshot();
    if (!wasValid || !hasValidState()) {
      throw refusal();
    }
    return snapshot;
  }

  /// The latest state even if it is invalid. Never answer or authorize a request from its rows.
  public Snapshot uncheckedSnapshot() {
    return store.snapshot();
  }

  /// As [Store#generation].
  public long generation() {
    return store.generation();
  }

  /// The values of the headers `X-Consul-KnownLeader` and `X-Consul-LastContact`.
  public Contact contact() {
    if (log.leads()) {
      return Contact.LEADER;
    }
    return new Contact(log.leader().isPresent(), log.lastContact());
  }

  /// When this server last heard from the leader.
  ///
  /// @param last time since then; zero on the leader
  public record Contact(boolean knownLeader, Duration last) {
    /// For client agents, which have no state that could be behind.
    public static final Contact NONE = new Contact(false, Duration.ZERO);

    static final Contact LEADER = new Contact(true, Duration.ZERO);

    /// Whether the values are those of a leader, which most responses have.
    public boolean isCurrent() {
      return knownLeader && last.isZero();
    }
  }
}
