package org.consulkv.consensus;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.ServerCondition.Cause;
import org.consulkv.ports.loop.Backoff;

/// Decides when a leader ends its term: because it is sick and a majority is clearly better, or
/// because a server needs a new term to recover (ADR 0610).
///
/// Threading: confined to its owner.
final class StepDownPolicy {
  /// Long enough for the others to notice and report a fault that all servers share.
  static final long CONFIRM_MILLIS = 1_300;

  static final long MIN_PAUSE_MILLIS = 3_000;

  /// For a leader that is merely slow.
  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofSeconds(10), Duration.ofMinutes(5));

  private static final long RESET_MILLIS = Duration.ofMinutes(30).toMillis();

  private long inferiorMillis;
  private long sinceLastMillis = RESET_MILLIS;
  private int slowHandovers;

  /// A decision to end the term.
  ///
  /// @param successor empty to step down and leave the choice to an election
  record Handover(String reason, Optional<String> successor) {}

  /// @param leads whether this server has the role of the leader, ready or not
  /// @param symptom its present fault
  Optional<Handover> step(
      long stepMillis, boolean leads, Cause symptom, HealthReport own, Electorate electorate) {
    sinceLastMillis += stepMillis;
    if (sinceLastMillis >= RESET_MILLIS) {
      slowHandovers = 0;
    }
    Predicate<HealthReport> better =
        peer -> Electorate.isFit(peer) && peer.delays().isClearlyBelow(own.delays(), symptom);
    boolean inferior = leads && symptom != Cause.NONE && electorate.hasMajority(better);
    inferiorMillis = inferior ? inferiorMillis + stepMillis : 0;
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
    sinceLastMillis = 0;
    return Optional.of(new Handover(reason, successors.stream().findFirst()));
  }
}
