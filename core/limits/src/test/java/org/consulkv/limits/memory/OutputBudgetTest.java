package org.consulkv.limits.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.limits.memory.OutputBudget.Charge;
import org.consulkv.limits.memory.OutputBudget.Shared;
import org.consulkv.ports.Clock;
import org.junit.jupiter.api.Test;

class OutputBudgetTest {
  private long nowNanos;
  private final OutputBudget budget = new OutputBudget(100, () -> 200, new ManualClock());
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
    Charge charge = budget.charge(bytes, Shared.NONE);
    charge.beginWait(() -> closed.add(name));
    return charge;
  }

  @Test
  void closesOnlyAsManyStalledResponsesAsExceedTheLimit() {
    Charge first = waiting("first", 60);
    waiting("second", 30);
    nowNanos += OutputBudget.STALLED.toNanos();
    assertThat(budget.hasRoom()).isTrue();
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

    assertThat(budget.hasRoom()).isFalse();
    reading.end();
    assertThat(budget.hasRoom()).isTrue();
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
}
