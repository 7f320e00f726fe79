package org.consulkv.http.listener;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StreamBudgetTest {
  private final StreamBudget budget = new StreamBudget(100);

  @Test
  void admitsStreamsUpToItsLimit() {
    assertThat(budget.tryAcquire(60)).isTrue();
    assertThat(budget.tryAcquire(40)).isTrue();
    assertThat(budget.tryAcquire(1)).isFalse();
  }

  @Test
  void doesNotCountARefusedStream() {
    assertThat(budget.tryAcquire(101)).isFalse();
    assertThat(budget.tryAcquire(100)).isTrue();
  }

  @Test
  void admitsAsMuchAsWasReleased() {
    assertThat(budget.tryAcquire(100)).isTrue();

    budget.release(30);

    assertThat(budget.tryAcquire(31)).isFalse();
    assertThat(budget.tryAcquire(30)).isTrue();
  }
}
