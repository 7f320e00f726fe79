package org.consulkv.testkit.linearizability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.testkit.linearizability.Operation.ABSENT;
import static org.consulkv.testkit.linearizability.Operation.NEVER;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.consulkv.testkit.linearizability.Operation.Action;
import org.consulkv.testkit.linearizability.Operation.Clear;
import org.consulkv.testkit.linearizability.Operation.Free;
import org.consulkv.testkit.linearizability.Operation.Read;
import org.consulkv.testkit.linearizability.Operation.RefusedSwap;
import org.consulkv.testkit.linearizability.Operation.Swap;
import org.consulkv.testkit.linearizability.Operation.Write;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

class LinearizabilityTest {
  @SeededTest(runs = 500)
  void agreesWithTheBruteForceCheck(Gen gen) {
    for (int i = 0; i < 30; i++) {
      int length = 2 + gen.below(2 + gen.size() / 20);
      List<Operation> history =
          new RandomHistory(gen, 2 + gen.below(3)).withChangedResult(length, 3);

      assertThat(Linearizability.firstUnexplained(history).isEmpty())
          .as("%s", history)
          .isEqualTo(BruteForceCheck.explains(history));
    }
  }

  @SeededTest(runs = 50)
  void acceptsLongHistoriesThatAreLinearizable(Gen gen) {
    List<Operation> history = new RandomHistory(gen, 20).linearizable(3 * gen.size(), 2);

    assertThat(Linearizability.firstUnexplained(history)).isEmpty();
  }

  @Test
  void randomHistoriesAreOfBothKinds() {
    Gen gen = new Gen(1, 100);
    int linearizable = 0;
    for (int i = 0; i < 1_000; i++) {
      linearizable +=
          BruteForceCheck.explains(new RandomHistory(gen, 4).withChangedResult(6, 3)) ? 1 : 0;
    }

    assertThat(linearizable).isBetween(100, 900);
  }

  @Test
  void detectsAnOutdatedRead() {
    assertThat(
            unexplained(at(0, 10, new Write(1)), at(20, 30, new Write(2)), at(40, 50, new Read(1))))
        .containsExactly(new Read(1));
  }

  @Test
  void detectsALostWrite() {
    assertThat(unexplained(at(0, 10, new Write(1)), at(20, 30, new Read(ABSENT))))
        .containsExactly(new Read(ABSENT));
  }

  @Test
  void detectsTwoSwapsOfTheSameValue() {
    assertThat(
            unexplained(
                at(0, 10, new Write(1)), at(20, 60, new Swap(1, 2)), at(20, 70, new Swap(1, 3))))
        .containsExactly(new Swap(1, 3));
  }

  @Test
  void detectsASwapThatWasWronglyRefused() {
    assertThat(unexplained(at(0, 10, new Write(1)), at(20, 30, new RefusedSwap(1))))
        .containsExactly(new RefusedSwap(1));
  }

  @Test
  void aSessionFreesOnlyItsOwnLock() {
    assertThat(
            unexplained(
                at(0, 10, new Swap(ABSENT, 1)),
                at(20, 30, new Free(1)),
                at(40, 50, new Swap(ABSENT, 2))))
        .isEmpty();
    assertThat(
            unexplained(
                at(0, 10, new Swap(ABSENT, 1)),
                at(20, NEVER, new Free(3)),
                at(40, 50, new Swap(ABSENT, 2))))
        .containsExactly(new Swap(ABSENT, 2));
  }

  @Test
  void aWriteOfUnknownOutcomeMayTakeEffectLateOrNever() {
    assertThat(unexplained(at(0, NEVER, new Write(1)), at(10, 20, new Read(ABSENT)))).isEmpty();
    assertThat(
            unexplained(
                at(0, NEVER, new Write(1)), at(10, 20, new Read(ABSENT)), at(30, 40, new Read(1))))
        .isEmpty();
  }

  @Test
  void aWriteTakesEffectOnce() {
    assertThat(
            unexplained(
                at(0, NEVER, new Write(1)),
                at(10, 20, new Read(1)),
                at(30, 40, new Write(2)),
                at(50, 60, new Read(1))))
        .containsExactly(new Read(1));
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.MINUTES, threadMode = ThreadMode.SEPARATE_THREAD)
  void doesNotTryEveryOrderAndSubsetOfUnknownOperations() {
    var history = new ArrayList<Operation>();
    for (int value = 1; value <= 40; value++) {
      long start = 100L * value;
      history.add(at(0, NEVER, new Clear(value)));
      history.add(at(start, start + 10, new Write(value)));
      history.add(at(start, start + 20, new RefusedSwap(value)));
    }

    assertThat(Linearizability.firstUnexplained(history)).isEmpty();
  }

  private static List<Action> unexplained(Operation... history) {
    return Linearizability.firstUnexplained(new ArrayList<>(List.of(history))).stream()
        .map(Operation::action)
        .toList();
  }

  private static Operation at(long start, long end, Action action) {
    return new Operation("c", action, start, end);
  }
}
