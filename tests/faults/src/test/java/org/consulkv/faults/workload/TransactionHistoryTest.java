package org.consulkv.faults.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.consulkv.faults.kv.Outcome;
import org.consulkv.faults.workload.TransactionHistory.Transaction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TransactionHistoryTest {
  private static final Map<String, String> FIRST = Map.of("a", "1", "b", "1");
  private static final Map<String, String> SECOND = Map.of("a", "1", "b", "1", "c", "2");

  private final TransactionHistory history = new TransactionHistory();

  @BeforeEach
  void addTheFirstTransaction() {
    history.add(new Transaction("1", Map.of("c", ""), List.of("a", "b"), new Outcome.Done<>(true)));
  }

  @Test
  void acceptsBothResultsOfAnUnknownOutcome() {
    history.add(new Transaction("2", FIRST, List.of("c"), new Outcome.Unknown<>("timeout")));
    history.addRead(Map.of(), "");
    history.addRead(FIRST, "1");

    assertThat(history.violations(List.of("1"), FIRST)).isEmpty();
    assertThat(history.violations(List.of("1", "2"), SECOND)).isEmpty();
  }

  @Test
  void detectsALostTransaction() {
    assertFinds("lost", Map.of());
  }

  @Test
  void detectsAPartialTransaction() {
    assertFinds("but the keys are", Map.of("a", "1"), "1");
  }

  @Test
  void detectsWriteSkew() {
    history.add(new Transaction("2", Map.of("a", ""), List.of("c"), new Outcome.Done<>(true)));
    assertFinds("not serializable", SECOND, "1", "2");
  }

  @Test
  void detectsTheCommitOfARefusedTransaction() {
    history.add(new Transaction("2", FIRST, List.of("c"), new Outcome.Done<>(false)));
    assertFinds("refused", SECOND, "1", "2");
  }

  @Test
  void detectsAReadOfHalfATransaction() {
    history.addRead(Map.of("a", "1"), "");
    assertFinds("never existed", FIRST, "1");
  }

  @Test
  void detectsAReadThatMissesAnAcknowledgedTransaction() {
    history.addRead(Map.of(), "1");
    assertFinds("outdated", FIRST, "1");
  }

  private void assertFinds(String violation, Map<String, String> last, String... committed) {
    assertThat(history.violations(List.of(committed), last))
        .singleElement()
        .asString()
        .contains(violation);
  }
}
