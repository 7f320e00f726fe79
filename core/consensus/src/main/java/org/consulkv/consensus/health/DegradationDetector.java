package org.consulkv.consensus.health;

import java.util.List;
import org.consulkv.consensus.peer.DelayMeter;
import org.consulkv.consensus.peer.Electorate;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.ServerCondition.Cause;

/// Derives from measurements whether a server is slow, stalled or full (ADR 0610).
///
/// Load is no fault of a server: another leader would get the same requests, and a follower that
/// forwards its reads would add them to the leader's. So an apply thread counts only if it makes no
/// progress at all, and garbage collection only if the heap is too small for the live objects.
///
/// Threading: confined to its owner.
final class DegradationDetector {
  static final long HUNG_MILLIS = 2_000;
  static final long STUCK_MILLIS = 5_000;
  static final int COLLECTION_PERCENT = 75;

  /// A shorter sync is never slow, however fast the other disks are.
  static final long SLOW_SYNC_MILLIS = 80;

  /// A disk is slow when its slow phases have outlasted its fast ones by this much.
  static final long SLOW_PHASE_MILLIS = 4_000;

  /// A cause remains for this time after its symptom, so that the condition does not flap.
  static final long HOLD_MILLIS = 4_000;

  private static final List<Cause> MILDEST_FIRST =
      List.of(
          Cause.NONE,
          Cause.SLOW_DISK,
          Cause.LOW_MEMORY,
          Cause.STUCK_APPLY,
          Cause.HUNG_DISK,
          Cause.DISK_ERRORS,
          Cause.FULL_DISK);

  private ServerCondition held = ServerCondition.HEALTHY;
  private Cause symptom = Cause.NONE;
  private long heldMillis;
  private long slowMillis;

  /// One round of measurements.
  ///
  /// @param stepMillis time since the last round
  /// @param blockedMillis duration of the running write or sync
  /// @param isHeapFull whether live objects fill at least half of the heap; only measured while
  ///   garbage collection takes most of the time
  /// @param failure a full or failing disk; otherwise healthy
  record Reading(
      long stepMillis,
      long blockedMillis,
      DelayMeter delays,
      boolean isHeapFull,
      ServerCondition failure) {}

  /// Returns the condition after this round.
  ServerCondition step(Reading reading, Electorate electorate) {
    DelayMeter own = reading.delays();
    boolean slow =
        own.diskMillis() >= SLOW_SYNC_MILLIS
            && electorate.hasMajority(peer -> peer.delays().isClearlyBelow(own, Cause.SLOW_DISK));
    slowMillis =
        Math.clamp(
            slowMillis + (slow ? 1 : -1) * reading.stepMillis(), 0, 5 * SLOW_PHASE_MILLIS / 4);
    ServerCondition now = symptom(reading, slow && slowMillis >= SLOW_PHASE_MILLIS);
    symptom = now.cause();
    heldMillis = symptom == held.cause() ? 0 : heldMillis + reading.stepMillis();
    if (heldMillis >= HOLD_MILLIS
        || MILDEST_FIRST.indexOf(symptom) > MILDEST_FIRST.indexOf(held.cause())) {
      held = now;
      heldMillis = 0;
    }
    return held;
  }

  /// The cause that the last round showed, without the time for which causes remain.
  Cause symptom() {
    return symptom;
  }

  private static ServerCondition symptom(Reading reading, boolean slow) {
    DelayMeter own = reading.delays();
    if (!reading.failure().isHealthy()) {
      return reading.failure();
    }
    if (reading.blockedMillis() >= HUNG_MILLIS) {
      return new ServerCondition(
          Cause.HUNG_DISK, "a write to the disk takes more than " + HUNG_MILLIS / 1000 + " s");
    }
    if (own.applyMillis() >= STUCK_MILLIS) {
      return new ServerCondition(
          Cause.STUCK_APPLY, "no committed entry was applied for " + STUCK_MILLIS / 1000 + " s");
    }
    if (own.collectionPercent() >= COLLECTION_PERCENT && reading.isHeapFull()) {
      return new ServerCondition(
          Cause.LOW_MEMORY,
          "garbage collection takes " + own.collectionPercent() + " % of the time");
    }
    return slow
        ? new ServerCondition(
            Cause.SLOW_DISK,
            "a sync takes " + own.diskMillis() + " ms, much longer than on the other servers")
        : ServerCondition.HEALTHY;
  }
}
