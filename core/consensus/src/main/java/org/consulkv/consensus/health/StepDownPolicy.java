package org.consulkv.consensus.health;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consulkv.consensus.peer.DelayMeter;
import org.consulkv.consensus.peer.Electorate;
import org.consulkv.consensus.peer.PeerHealth;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.ServerCondition.Cause;
import org.consulkv.ports.loop.Backoff;

/// Decides when a leader ends its term: because it is degraded and a majority is clearly better, or
/// because a server needs a new term to recover (ADR 0610, ADR 0611).
///
/// Raft replaces only a leader that stops sending heartbeats. One with a hanging, slow or full disk
/// keeps sending them, and Ratis commits nothing that the leader has not synced. One bad disk would
/// so stall all writes: a gray failure. But stepping down at every symptom would make leadership
/// circle when all servers share the fault. [HealthMonitor] calls [#step] on each tick:
///
/// - Normal: the server does not lead, has no symptom, or the voters that are fit to lead and
///   clearly better (see [DelayMeter]) are not a majority without it.
/// - Confirming: such a majority exists. It must last without interruption for a time that depends
///   on the symptom, so that the others can report the same fault. Otherwise back to normal.
/// - Handing over: [#step] names the better voter with the fastest disk as the successor.
/// - Pausing: this server decides on no further handover for [#MIN_PAUSE_MILLIS]. For a leader that
///   is merely slow, the pause doubles from 10 seconds to 5 minutes. That backoff is reset after 30
///   minutes without a handover.
///
/// A ready leader also hands over, degraded or not, if any server including itself reports a
/// [PeerHealth#staleTerm] of at least the current term. Only the minimum pause applies, and no
/// better majority is required, because that server cannot recover within this term.
///
/// The policy cannot violate Raft's safety, since a leader may step down at any time. It keeps the
/// cluster available through two invariants:
///
/// - A leader steps down for its own symptom only if enough fit voters answer it to form a majority
///   without it. Servers that are equally slow, or do not answer, cause no handover.
/// - A request for a new term names the term that must end. Any later term satisfies it, so the
///   same request does not depose the next leader.
///
/// Threading: confined to its owner.
final class StepDownPolicy {
  /// Long enough for the others to notice and report a fault that all servers share.
  static final long CONFIRM_MILLIS = 1_300;

  /// A longer step is that of an idle server, whose symptom may have begun only at its end.
  private static final long MAX_STEP_MILLIS = 200;

  static final long MIN_PAUSE_MILLIS = 3_000;

  /// Pause between the handovers of a leader that is slow, but still makes progress.
  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofSeconds(10), Duration.ofMinutes(5));

  private static final long RESET_MILLIS = Duration.ofMinutes(30).toMillis();

  /// Time for which a majority has been clearly better than this leader, without interruption.
  private long inferiorMillis;

  private long sinceLastMillis = RESET_MILLIS;
  private int slowHandovers;

  /// A decision to end the term.
  ///
  /// @param successor empty to step down and leave the choice to an election
  record Handover(String reason, Optional<String> successor) {}

  /// Advances the timers, and returns a handover if this server should end its term now.
  ///
  /// @param stepMillis time since the previous call
  /// @param leads whether this server has the role of the leader, ready or not
  /// @param symptom the fault that the latest measurement of this server shows
  Optional<Handover> step(
      long stepMillis, boolean leads, Cause symptom, PeerHealth own, Electorate electorate) {
    sinceLastMillis += stepMillis;
    if (sinceLastMillis >= RESET_MILLIS) {
      slowHandovers = 0;
    }
    Predicate<PeerHealth> better =
        peer -> Electorate.isFit(peer) && peer.delays().isClearlyBelow(own.delays(), symptom);
    boolean inferior = leads && symptom != Cause.NONE && electorate.hasMajority(better);
    inferiorMillis = inferior ? inferiorMillis + Math.min(stepMillis, MAX_STEP_MILLIS) : 0;
    if (!leads || sinceLastMillis < MIN_PAUSE_MILLIS) {
      return Optional.empty();
    }
    boolean slow = symptom.state() == ServerCondition.State.SLOW;
    boolean backsOff =
        slow && slowHandovers > 0 && sinceLastMillis < BACKOFF.pause(slowHandovers).toMillis();
    if (inferior && !backsOff && inferiorMillis >= confirmationMillis(symptom, own.delays())) {
      slowHandovers += slow ? 1 : 0;
      return handOver(own.condition().detail(), electorate.others(better));
    }
    if (own.leads()
        && Stream.concat(Stream.of(own), electorate.reports().values().stream())
            .anyMatch(server -> server.staleTerm() >= own.term())) {
      return handOver(
          "a server needs a new term to repair its log", electorate.others(Electorate::isFit));
    }
    return Optional.empty();
  }

  private static long confirmationMillis(Cause symptom, DelayMeter own) {
    return switch (symptom) {
      case HUNG_DISK, SLOW_DISK -> 0; // these symptoms took long enough to appear
      case STUCK_APPLY -> own.applyMillis() / 4; // a long command ends earlier on some servers
      default -> CONFIRM_MILLIS;
    };
  }

  private Optional<Handover> handOver(String reason, List<String> successors) {
    Invariant.check(sinceLastMillis >= MIN_PAUSE_MILLIS, "a handover during the pause");
    sinceLastMillis = 0;
    return Optional.of(new Handover(reason, successors.stream().findFirst()));
  }
}
