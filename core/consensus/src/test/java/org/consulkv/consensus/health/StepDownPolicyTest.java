package org.consulkv.consensus.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.consulkv.consensus.peer.DelayMeter;
import org.consulkv.consensus.peer.Electorate;
import org.consulkv.consensus.peer.PeerHealth;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.ServerCondition.Cause;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;

/// Runs [DegradationDetector] and [StepDownPolicy] for the leader of three servers, in virtual
/// time.
class StepDownPolicyTest {
  private static final long STEP = 100;
  private static final List<String> VOTERS = List.of("a", "b", "c");
  private static final DelayMeter FAST = new DelayMeter(2, 0, 1);
  private static final DelayMeter SLOW = new DelayMeter(300, 0, 1);

  private final DegradationDetector detector = new DegradationDetector();
  private final StepDownPolicy succession = new StepDownPolicy();
  private final Map<String, PeerHealth> others =
      new HashMap<>(Map.of("b", report(FAST), "c", report(FAST)));
  private final List<Long> handovers = new ArrayList<>();
  private ServerCondition condition = ServerCondition.HEALTHY;
  private ServerCondition failure = ServerCondition.HEALTHY;
  private boolean isHeapFull = true;
  private long now;

  @Test
  void givesWayTwoSecondsAfterItsDiskHangs() {
    run(2_500, () -> new DelayMeter(now, 0, 0));
    assertThat(condition.cause()).isEqualTo(Cause.HUNG_DISK);
    assertThat(handovers).containsExactly(2_000L);
  }

  @Test
  void staysIfAllDisksHangAlthoughReportsAreLate() {
    run(
        60_000,
        () -> {
          others.replaceAll((_, _) -> report(new DelayMeter(Math.max(0, now - 1_200), 0, 0)));
          return new DelayMeter(now, 0, 0);
        });
    assertThat(handovers).isEmpty();
  }

  @Test
  void equallySlowDisksAreHealthy() {
    others.replaceAll((_, _) -> report(new DelayMeter(100, 0, 0)));
    run(60_000, () -> SLOW);
    assertThat(condition).isEqualTo(ServerCondition.HEALTHY);
  }

  @Test
  void staysIfTheBetterServersAreNoMajority() {
    others.remove("c");
    run(60_000, () -> new DelayMeter(now, 0, 0));
    assertThat(handovers).isEmpty();
  }

  @Test
  void aSlowLeaderThatIsElectedAgainGivesWayLessAndLessOften() {
    run(80_000, () -> SLOW);
    assertThat(condition.cause()).isEqualTo(Cause.SLOW_DISK);
    assertThat(handovers).containsExactly(4_000L, 14_000L, 34_000L, 74_000L);
  }

  @SeededTest(runs = 1)
  void occasionalSlowSyncsChangeNothing(Gen gen) {
    for (int probe = 0; probe < 1_200; probe++) {
      var delays = new DelayMeter(gen.below(gen.onceIn(20) ? 1_900 : 70), 0, 20);
      run(500, () -> delays);
    }
    assertThat(handovers).isEmpty();
  }

  @Test
  void aLongCommandThatEndsEarlierOnTheOthersChangesNothing() {
    run(
        80_000,
        () -> {
          others.replaceAll((_, _) -> report(new DelayMeter(2, now < 65_000 ? now : 0, 0)));
          return new DelayMeter(2, now, 0);
        });
    assertThat(condition.cause()).isEqualTo(Cause.STUCK_APPLY);
    assertThat(handovers).isEmpty();
  }

  @Test
  void givesWayIfNearlyAllOfItsTimeIsCollection() {
    var meter = new CollectionMeter();
    run(10_000, () -> new DelayMeter(2, 0, meter.sample(now, now * 9 / 10)));
    assertThat(condition.cause()).isEqualTo(Cause.LOW_MEMORY);
    assertThat(handovers).hasSize(1);
  }

  @Test
  void staysIfItCollectsOnlyTheGarbageOfItsRequests() {
    isHeapFull = false;
    run(60_000, () -> new DelayMeter(2, 0, 90));
    assertThat(condition).isEqualTo(ServerCondition.HEALTHY);
    assertThat(handovers).isEmpty();
  }

  @Test
  void staysWhileItAppliesALongBacklogSlowly() {
    var apply = new StallTimer();
    run(60_000, () -> new DelayMeter(2, apply.sample(true, now / 4_000, STEP), 0));
    assertThat(condition).isEqualTo(ServerCondition.HEALTHY);
    assertThat(handovers).isEmpty();
  }

  @Test
  void givesWayIfItsDiskIsSlowAlsoWhileItIsOverloaded() {
    isHeapFull = false;
    run(5_000, () -> new DelayMeter(SLOW.diskMillis(), 3_000, 90));
    assertThat(condition.cause()).isEqualTo(Cause.SLOW_DISK);
    assertThat(handovers).hasSize(1);
  }

  @Test
  void oneLongCollectionIsNoDegradation() {
    var meter = new CollectionMeter();
    run(30_000, () -> new DelayMeter(2, 0, meter.sample(now, Math.clamp(now - 10_000, 0, 4_000))));
    assertThat(handovers).isEmpty();
  }

  @Test
  void aCauseOutlastsItsSymptomButEndsNoTerm() {
    failure = new ServerCondition(Cause.FULL_DISK, "full");
    run(1_000, () -> FAST);
    failure = ServerCondition.HEALTHY;
    run(DegradationDetector.HOLD_MILLIS - STEP, () -> FAST);
    assertThat(condition.cause()).isEqualTo(Cause.FULL_DISK);
    run(STEP, () -> FAST);
    assertThat(condition).isEqualTo(ServerCondition.HEALTHY);
    assertThat(handovers).isEmpty();
  }

  private void run(long millis, Supplier<DelayMeter> measured) {
    for (long end = now + millis; now < end; ) {
      now += STEP;
      DelayMeter own = measured.get();
      var electorate = new Electorate(VOTERS, others);
      condition =
          detector.step(
              new DegradationDetector.Reading(STEP, own.diskMillis(), own, isHeapFull, failure),
              electorate);
      succession
          .step(STEP, true, detector.symptom(), report(own), electorate)
          .ifPresent(_ -> handovers.add(now));
    }
  }

  private static PeerHealth report(DelayMeter delays) {
    return new PeerHealth(ServerCondition.HEALTHY, delays, 1, false, VOTERS, true, 0, "");
  }
}
