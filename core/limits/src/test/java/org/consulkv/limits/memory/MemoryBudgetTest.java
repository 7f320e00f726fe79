package org.consulkv.limits.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.MemoryBudget.Transfer;
import org.consulkv.ports.Clock;
import org.consulkv.ports.SystemClock;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
  private static final long MB = 1 << 20;

  private long nowNanos;
  private final MemoryBudget budget =
      new MemoryBudget(
          10 * MB,
          new Clock() {
            @Override
            public long nanos() {
              return nowNanos;
            }

            @Override
            public Instant now() {
              return Instant.EPOCH.plusNanos(nowNanos);
            }
          });
  private final List<String> closed = new ArrayList<>();

  private Transfer begin(String name) {
    return budget.begin(() -> closed.add(name));
  }

  private void pass(Duration time) {
    nowNanos += time.toNanos();
  }

  @Test
  void oneCallerCannotFillItWithReceivedMessages() {
    var input = new MemoryBudget(1_000_000, new SystemClock());
    int granted = 0;
    while (input.begin(() -> {}).reserve(CallerId.ofToken("noisy"), 50_000)) {
      granted++;
    }

    assertThat(granted).isEqualTo(16);
    assertThat(input.begin(CallerId.ofToken("modest"), () -> {}).reserve(50_000)).isTrue();
  }

  @Test
  void keepsMessagesWithinTheLimit() {
    assertThat(begin("a").progress(5 * MB, 5 * MB)).isTrue();
    assertThat(begin("b").progress(5 * MB, 5 * MB)).isTrue();
    assertThat(closed).isEmpty();
  }

  @Test
  void closesTheMessageWithoutProgress() {
    Transfer stalled = begin("stalled");
    Transfer moving = begin("moving");
    stalled.progress(5 * MB, 5 * MB);
    for (int second = 1; second <= 4; second++) {
      pass(Duration.ofSeconds(1));
      assertThat(moving.progress(MB, second * MB)).isTrue();
    }

    assertThat(begin("new").progress(2 * MB, 2 * MB)).isTrue();

    assertThat(closed).containsExactly("stalled");
    assertThat(stalled.progress(1, 5 * MB)).isFalse();
    assertThat(budget.heldBytes()).isEqualTo(6 * MB);
  }

  @Test
  void doesNotCountSingleBytesAsProgress() {
    Transfer dripping = begin("dripping");
    dripping.progress(8 * MB, 8 * MB);
    for (int i = 0; i < 200; i++) {
      pass(Duration.ofMillis(50));
      dripping.progress(1, 8 * MB);
    }

    assertThat(begin("new").progress(3 * MB, 3 * MB)).isTrue();
    assertThat(closed).containsExactly("dripping");
  }

  @Test
  void acceptsSmallMessagesWhenItIsFull() {
    Transfer busy = begin("busy");
    busy.progress(11 * MB, 11 * MB);
    busy.complete();

    for (int i = 0; i < 10_000; i++) {
      assertThat(begin("small").progress(100, MemoryBudget.SMALL_BYTES)).isTrue();
    }
    assertThat(closed).isEmpty();
  }

  @Test
  void refusesLargeMessagesWhileCompleteOnesFillIt() {
    Transfer busy = begin("busy");
    busy.progress(10 * MB, 10 * MB);
    busy.complete();
    pass(Duration.ofMinutes(1));

    assertThat(begin("refused").progress(MB, MB)).isFalse();
    assertThat(closed).containsExactly("refused");

    busy.end();
    assertThat(begin("accepted").progress(MB, MB)).isTrue();
  }

  @Test
  void acceptsOneMessageThatIsLargerThanTheLimit() {
    assertThat(begin("large").progress(64 * MB, 64 * MB)).isTrue();
  }

  @SeededTest(runs = 5)
  void neverHoldsMoreThanItsLimitOnceMessagesWereClosed(Gen gen) {
    Random random = new Random(gen.number());
    List<Transfer> open = new ArrayList<>();
    for (int i = 0; i < 5000; i++) {
      pass(Duration.ofMillis(random.nextInt(200)));
      if (open.isEmpty() || random.nextInt(4) == 0) {
        open.add(begin("any"));
      }
      Transfer transfer = open.get(random.nextInt(open.size()));
      long bytes = random.nextLong(4 * MB);
      if (random.nextInt(5) == 0 || !transfer.progress(bytes, bytes)) {
        transfer.end();
        open.remove(transfer);
      }
      assertThat(budget.heldBytes()).isBetween(0L, 10 * MB);
    }
    open.forEach(Transfer::end);
    assertThat(budget.heldBytes()).isZero();
  }

  @Test
  void reservesMemoryAtTheExpenseOfIncompleteMessagesOnly() {
    begin("incomplete").progress(5 * MB, 5 * MB);
    Transfer first = begin("first");
    assertThat(first.reserve(6 * MB)).isTrue();
    Transfer second = begin("second");
    assertThat(second.reserve(6 * MB)).isFalse();
    assertThat(closed).containsExactly("incomplete");
    first.end();
    assertThat(second.reserve(20 * MB)).as("the only large message").isTrue();
  }
}
