package org.consulkv.server.cluster.autopilot;

import java.time.Duration;
import java.time.Instant;
import java.util.OptionalLong;
import org.consulkv.ports.ServerCondition.Cause;
import org.consulkv.server.cluster.autopilot.ClusterHealth.ServerHealth;
import org.consulkv.server.cluster.condition.ConditionReport;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMember.ServerPart;
import org.consulkv.server.engine.peer.ServerReport;
import org.jspecify.annotations.Nullable;

/// The leader's observations of one server.
///
/// Threading: confined to its owner.
final class ObservedServer {
  private ClusterMember member;
  private boolean answers;
  private boolean answeredBefore;
  private long sinceNanos;
  private boolean keepsUp;
  private @Nullable ConditionReport condition;
  private boolean healthy;
  private @Nullable Instant stableSince;
  private @Nullable ServerReport last;
  private boolean keptOut;
  private long keptOutUntilNanos;

  ObservedServer(ClusterMember member, long nowNanos) {
    this.member = member;
    this.sinceNanos = nowNanos;
  }

  /// Updates the server's status in the pool.
  void member(ClusterMember now) {
    member = now;
    if (!now.isAlive()) {
      keptOut = false;
    }
  }

  /// Keeps the server from being added to the Raft group until this time, or until it has left the
  /// pool.
  void keepOut(long untilNanos) {
    keptOut = true;
    keptOutUntilNanos = untilNanos;
  }

  /// Records the result of the last call.
  ///
  /// @param report null if the server did not answer
  /// @param unfit whether it belongs to another cluster, or cannot read the state
  void answered(@Nullable ServerReport report, boolean unfit, long nowNanos) {
    if (report != null) {
      last = report;
    }
    answers = report != null && !unfit;
    boolean answersNow = answers && member.isAlive();
    if (answersNow != answeredBefore) {
      answeredBefore = answersNow;
      sinceNanos = nowNanos;
    }
  }

  /// Records the server's own report. Its stabilization time starts again when it recovers.
  ///
  /// @param report null unless the server is degraded
  /// @return whether the cause has changed
  boolean condition(@Nullable ConditionReport report, Instant at, long nowNanos) {
    boolean changed = cause(report) != cause(condition);
    condition = report;
    if (changed) {
      sinceNanos = nowNanos;
      updateHealth(at);
    }
    return changed;
  }

  private static Cause cause(@Nullable ConditionReport report) {
    return report == null ? Cause.NONE : report.cause();
  }

  void keepsUp(boolean now, Instant at) {
    keepsUp = now;
    updateHealth(at);
  }

  private void updateHealth(Instant at) {
    boolean now = keepsUp && condition == null;
    if (stableSince == null || now != healthy) {
      healthy = now;
      stableSince = at;
    }
  }

  boolean isWithin(HealthLimits limits) {
    ServerReport report = last;
    return report != null
        && answers
        && member.isAlive()
        && report.lastContact().compareTo(limits.maxWait()) <= 0
        && report.lastTerm() == limits.term()
        && report.lastIndex() + limits.maxTrailingLogs() >= limits.index();
  }

  /// How many bytes of rows the server can store; empty if it has left or never reported it. A
  /// server that does not answer still counts, because it may be busy with garbage collection.
  OptionalLong storeCapacity() {
    ServerReport report = last;
    return report == null || report.storeCapacity() == 0 || !member.isAlive()
        ? OptionalLong.empty()
        : OptionalLong.of(report.storeCapacity());
  }

  /// The limits within which a server is healthy.
  record HealthLimits(Duration maxWait, long term, long index, long maxTrailingLogs) {}

  /// These two repairs end only with entries of a new term, which only a member receives.
  private boolean storesEntries() {
    Cause cause = cause(condition);
    return cause == Cause.NONE || cause == Cause.LOST_LOG_END || cause == Cause.REWRITING_FILES;
  }

  VoterPlan.Candidate candidate(long nowNanos) {
    ServerPart part = part();
    return new VoterPlan.Candidate(
        member.id(),
        part.host(),
        member.status(),
        part.voter(),
        answers && storesEntries() && !(keptOut && keptOutUntilNanos - nowNanos > 0),
        Duration.ofNanos(nowNanos - sinceNanos));
  }

  ServerHealth health(boolean leader, boolean voter, Instant now) {
    ServerPart part = part();
    ServerReport report = last;
    return new ServerHealth(
        member.id(),
        member.name(),
        part.host(),
        member.status(),
        part.version(),
        leader,
        voter,
        !part.voter(),
        report == null ? Duration.ofNanos(-1) : report.lastContact(),
        report == null ? 0 : report.lastTerm(),
        report == null ? 0 : report.lastIndex(),
        healthy,
        stableSince == null ? now : stableSince,
        condition);
  }

  ClusterMember member() {
    return member;
  }

  private ServerPart part() {
    return member.server().orElseThrow();
  }
}
