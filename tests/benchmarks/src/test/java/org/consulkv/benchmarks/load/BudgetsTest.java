package org.consulkv.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class BudgetsTest {
  private final Budgets budgets =
      Budgets.parse(
          """
          # a comment

          path  bytes  hand-overs
          get    1000           1
          put    5000           -
          """);

  @Test
  void acceptsCountsUpToTheBudget() {
    assertThat(budgets.exceeded("get", Map.of("bytes", 1000L, "hand-overs", 0L))).isEmpty();
  }

  @Test
  void namesEachExceededBudgetAndTheExcess() {
    assertThat(budgets.exceeded("get", Map.of("bytes", 1008L, "hand-overs", 3L)))
        .containsExactly(
            "get: 1008 bytes, 8 above the budget of 1000",
            "get: 3 hand-overs, 2 above the budget of 1");
  }

  @Test
  void doesNotLimitACountWithADash() {
    assertThat(budgets.exceeded("put", Map.of("hand-overs", 99L))).isEmpty();
  }

  @Test
  void refusesAPathWithoutBudgets() {
    assertThat(budgets.exceeded("dns", Map.of("bytes", 1L))).hasSize(1);
  }
}
