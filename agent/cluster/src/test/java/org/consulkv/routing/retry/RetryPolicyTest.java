package org.consulkv.routing.retry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.routing.retry.RetryPolicy.Decision;
import org.consulkv.routing.retry.RetryPolicy.Failure;
import org.consulkv.routing.retry.RetryPolicy.Kind;
import org.consulkv.routing.retry.RetryPolicy.Situation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The table of [RetryPolicy], row by row. A star stands for each value.
class RetryPolicyTest {
  private static final String TABLE =
      """
      # failure       | request    | first | next  | fallback | time  | decision
      *               | INQUIRY    | false | *     | *        | *     | RETURN
      ERROR           | *          | *     | *     | *        | *     | FAIL
      WAITED_OUT      | *          | true  | *     | *        | *     | FAIL
      WAITED_OUT      | *          | false | *     | *        | *     | RETURN
      LOST            | WRITE      | *     | *     | *        | *     | FAIL
      LOST            | ATTEMPT    | true  | *     | *        | *     | ASK
      LOST            | ATTEMPT    | false | *     | *        | *     | RETURN
      REFUSED_ATTEMPT | *          | false | *     | *        | *     | RETURN
      *               | *          | *     | true  | *        | *     | TRY_NEXT
      *               | *          | *     | *     | true     | *     | FALL_BACK
      *               | *          | false | *     | *        | *     | RETURN
      *               | *          | true  | *     | *        | true  | WAIT
      *               | *          | true  | *     | *        | false | FAIL
      """;

  private record Case(Failure failure, Situation now) {
    Decision decision() {
      return RetryPolicy.after(failure, now);
    }
  }

  private static Stream<Case> allCases() {
    List<Case> all = new ArrayList<>();
    for (Failure failure : Failure.values()) {
      for (Kind kind : Kind.values()) {
        for (int bits = 0; bits < 16; bits++) {
          var now = new Situation(kind, bits % 2 > 0, bits % 4 > 1, bits % 8 > 3, bits > 7);
          all.add(new Case(failure, now));
        }
      }
    }
    return all.stream();
  }

  private static Decision firstMatch(Case it) {
    Situation now = it.now();
    List<Object> cells =
        List.of(
            it.failure(),
            now.kind(),
            now.isFirst(),
            now.hasNext(),
            now.hasFallback(),
            now.hasTimeLeft());
    return TABLE
        .lines()
        .skip(1)
        .map(row -> List.of(row.split(" *\\| *")))
        .filter(row ->
            IntStream.range(0, cells.size())
                .allMatch(i -> List.of("*", cells.get(i).toString()).contains(row.get(i))))
        .map(row -> Decision.valueOf(row.getLast()))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void decidesByTheFirstRowThatMatches() {
    assertThat(allCases())
        .allSatisfy(it -> assertThat(it.decision()).as("%s", it).isEqualTo(firstMatch(it)));
  }

  @Test
  void onlyTheFirstAgentWaitsOrAsks() {
    assertThat(allCases().filter(it -> !it.now().isFirst()).map(Case::decision))
        .doesNotContain(Decision.WAIT, Decision.ASK);
  }

  @ParameterizedTest
  @EnumSource(names = {"WRITE", "ATTEMPT"})
  void sendsNoLostWriteAgain(Kind write) {
    assertThat(
            allCases()
                .filter(it -> it.failure() == Failure.LOST && it.now().kind() == write)
                .map(Case::decision))
        .doesNotContain(Decision.TRY_NEXT, Decision.FALL_BACK, Decision.WAIT);
  }
}
