package org.consulkv.limits.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.OutputBudget.Charge;
import org.consulkv.limits.memory.OutputBudget.Shared;
import org.consulkv.ports.Clock;
import org.junit.jupiter.api.Test;

class OutputBudgetTest {
  private static final CallerId NOISY = CallerId.ofToken("noisy");
  private static final CallerId OTHER = CallerId.ofToken("other");
  private long nowNanos;
  private final OutputBudget budget = new OutputBudget(100, _ -> 200, new ManualClock());
  private final List<String> closed = new ArrayList<>();

  private final class ManualClock implements Clock {
    @Override
    public long nanos() {
      return nowNanos;
    }

    @Override
    public java.time.Instant now() {
      return java.time.Instant.EPOCH;
    }
  }

  private Charge waiting(String name, long bytes) {
    return waiting(CallerId.SYSTEM, name, bytes);
  }

  private Charge waiting(CallerId caller, String name, long bytes) {
    Charge charge = budget.charge(caller, bytes, Shared.NONE);
    charge.beginWait(() -> closed.add(name));
    return charge;
  }

  @Test
  void closesOnlyAsManyStalledResponsesAsExceedTheLimit() {
    Charge first = waiting("first", 60);
    waiting("second", 30);
    nowNanos += OutputBudget.STALLED.toNanos();
    assertThat(budget.hasRoom(CallerId.SYSTEM)).isTrue();
    assertThat(closed).isEmpty();

    waiting("third", 60);

    assertThat(closed).containsExactly("first");
    assertThat(first.endWait()).isFalse();
    assertThat(budget.heldBytes()).isEqualTo(90);
  }

  @Test
  void refusesInsteadOfClosingResponsesThatProceed() {
    Charge reading = waiting("reading", 200);
    nowNanos += OutputBudget.STALLED.toNanos();
    assertThat(reading.endWait()).isTrue();

    assertThat(budget.hasRoom(CallerId.SYSTEM)).isFalse();
    reading.end();
    assertThat(budget.hasRoom(CallerId.SYSTEM)).isTrue();
    assertThat(closed).isEmpty();
  }

  @Test
  void staysBoundedIfResponsesCannotBeRefused() {
    for (int i = 0; i < 100; i++) {
      waiting("any", 50);
      assertThat(budget.heldBytes()).isLessThanOrEqualTo(300);
    }
  }

  @Test
  void refusesToBuildResponsesBeyondTwiceTheLimitExceptForBystanders() {
    assertThat(budget.tryCharge(NOISY, 150)).isPresent();

    assertThat(budget.tryCharge(NOISY, 51)).isEmpty();
    assertThat(budget.tryCharge(OTHER, 151)).isEmpty();
    assertThat(budget.tryCharge(OTHER, 51)).isPresent();
    assertThat(budget.heldBytes()).isEqualTo(201);
  }

  @Test
  void countsSharedMemoryOnce() {
    var body = new Shared(new Object(), 50);
    Charge one = budget.charge(1, body);
    Charge other = budget.charge(1, body);
    assertThat(budget.heldBytes()).isEqualTo(52);

    one.end();
    one.end();
    assertThat(budget.heldBytes()).isEqualTo(51);
    other.end();
    assertThat(budget.heldBytes()).isZero();
  }

  @Test
  void hasRoomForASecondCallerWhenOneHasFilledIt() {
    budget.charge(NOISY, 1, new Shared(new Object(), 220));

    assertThat(budget.hasRoom(NOISY)).isFalse();
    assertThat(budget.hasRoom(OTHER)).isTrue();
  }

  @Test
  void closesTheResponsesOfAHeavyCallerBeforeAnOlderOneOfABystander() {
    waiting(OTHER, "other", 10);
    nowNanos += OutputBudget.STALLED.toNanos();
    for (int i = 0; i < 10; i++) {
      waiting(NOISY, "noisy", 100);
    }

    assertThat(closed).containsOnly("noisy");
    assertThat(budget.heldBytes()).isLessThanOrEqualTo(300);
  }

  @Test
  void closesStalledResponsesIfNoCallerIsHeavy() {
    for (int i = 0; i < 11; i++) {
      waiting(CallerId.ofToken("t" + i), "t" + i, 10);
    }
    nowNanos += OutputBudget.STALLED.toNanos();

    assertThat(budget.hasRoom(OTHER)).isTrue();
    assertThat(closed).containsExactly("t0");
  }

  @Test
  void releasesSharedMemoryForTheCallerThatPaidForIt() {
    var body = new Shared(new Object(), 50);
    Charge first = budget.charge(NOISY, 1, body);
    Charge second = budget.charge(OTHER, 1, body);

    first.end();
    second.end();

    assertThat(budget.heldBytes()).isZero();
  }
}
