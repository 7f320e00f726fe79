package org.consulkv.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StoreCapacityTest {
  private static final long MIB = 1 << 20;

  private final VirtualTime time = new VirtualTime();
  private final FakeHeap heap = new FakeHeap(1000 * MIB, 50 * MIB);
  private long rows;
  private final StoreCapacity capacity = new StoreCapacity(heap, () -> rows, time);

  @BeforeEach
  void fillTheHeapWithTheRows() {
    heap.rowBytes = () -> rows;
  }

  @Test
  void assumesThatAQuarterOfTheHeapIsForOtherThings() {
    assertThat(capacity.measure() / MIB).isEqualTo(800 - 250);
    assertThat(heap.collections).isZero();
  }

  @Test
  void learnsFromACollectionWhatElseIsInMemory() {
    rows = 300 * MIB;
    capacity.measure();
    heap.collect();

    assertThat(capacity.measure() / MIB).isEqualTo(800 - 50);
  }

  @Test
  void collectsTheHeapBeforeItCallsTheStoreFull() {
    rows = 560 * MIB;

    assertThat(capacity.measure() / MIB).isEqualTo(800 - 50);
    assertThat(heap.collections).isEqualTo(1);
  }

  @Test
  void seesSoonWhatDeletionsFreed() {
    rows = 790 * MIB;
    capacity.measure();
    heap.otherBytes = 55 * MIB;
    heap.collect(); // by the JVM, before the deletions
    rows = 700 * MIB;
    assertThat(capacity.measure() / MIB).as("before the next collection").isLessThan(700);

    time.advance(Duration.ofSeconds(2));

    assertThat(capacity.measure() / MIB).isEqualTo(800 - 55);
  }

  @Test
  void collectsTheHeapEverMoreRarelyWhileTheStoreStaysFull() {
    rows = 790 * MIB;
    for (int second = 0; second < 3600; second++) {
      capacity.measure();
      time.advance(Duration.ofSeconds(1));
    }

    assertThat(heap.collections).isBetween(2, 8);
  }

  @Test
  void learnsNothingFromACollectionOfUnknownAge() {
    heap.collect();
    rows = 300 * MIB;

    assertThat(capacity.measure() / MIB).isEqualTo(800 - 250);
  }

  @Test
  void recoversWhenWhatElseWasInMemoryIsGone() {
    rows = 390 * MIB;
    capacity.measure();
    heap.otherBytes = 400 * MIB;
    heap.collect();

    assertThat(capacity.measure() / MIB).isLessThan(rows / MIB + 20);

    heap.otherBytes = 50 * MIB;
    time.advance(Duration.ofMinutes(1));

    assertThat(capacity.measure() / MIB).isEqualTo(800 - 50);
  }
}
