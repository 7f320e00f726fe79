package org.consulkv.server.engine.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.limits.memory.MemoryPlan;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StoreCapacityTest {
  private static final long MIB = 1 << 20;

  private final VirtualTime time = new VirtualTime();
  private final FakeHeap heap = new FakeHeap(1000 * MIB, 50 * MIB);
  private long rows;
  private boolean alone = true;
  private final StoreCapacity capacity =
      new StoreCapacity(heap, new MemoryPlan(heap.maxBytes()), () -> rows, () -> alone, time);

  @BeforeEach
  void fillTheHeapWithTheRows() {
    heap.rowBytes = () -> rows;
  }

  @Test
  void leavesAFifthOfTheHeapToOtherThings() {
    rows = 300 * MIB;
    capacity.measure();
    heap.collect();

    assertThat(capacity.measure() / MIB).isEqualTo(600);
  }

  @Test
  void leavesRoomForASecondStateIfAnotherServerCanSendOne() {
    alone = false;

    assertThat(capacity.measure() / MIB).isEqualTo(400);
  }

  @Test
  void neverPausesAServerThatIsMerelyFull() {
    rows = 599 * MIB;
    measureForAnHour();

    assertThat(heap.collections).isZero();
  }

  @Test
  void learnsFromACollectionWhatElseIsInMemory() {
    crowd(300, 300);

    assertThat(capacity.measure() / MIB).isEqualTo(800 - 300);
    assertThat(heap.collections).isEqualTo(1);
  }

  @Test
  void seesSoonWhatDeletionsFreed() {
    crowd(490, 310);
    capacity.measure();
    heap.otherBytes = 315 * MIB;
    heap.collect(); // by the JVM, before the deletions
    rows = 400 * MIB;
    assertThat(capacity.measure() / MIB).as("before the next collection").isLessThan(400);

    time.advance(Duration.ofSeconds(2));

    assertThat(capacity.measure() / MIB).isEqualTo(800 - 315);
  }

  @Test
  void collectsTheHeapEverMoreRarelyWhileTheStoreStaysFull() {
    crowd(490, 310);
    measureForAnHour();

    assertThat(heap.collections).isBetween(3, 9);
  }

  @Test
  void collectsTheHeapEverMoreRarelyWhileALargeWriteIsRepeated() {
    crowd(300, 310);
    repeatALargeWriteForAnHour();

    assertThat(heap.collections).isBetween(3, 9);
  }

  @Test
  void confirmsANewReductionAlthoughTheLastOneWasConfirmedOften() {
    crowd(300, 310);
    repeatALargeWriteForAnHour();
    heap.otherBytes = 400 * MIB;
    heap.collect();
    heap.otherBytes = 310 * MIB;
    capacity.measure();
    time.advance(Duration.ofSeconds(30));

    assertThat(capacity.measure(150 * MIB) / MIB).isEqualTo(800 - 310);
  }

  @Test
  void learnsNothingFromACollectionOfUnknownAge() {
    heap.otherBytes = 400 * MIB;
    heap.collect();
    rows = 300 * MIB;

    assertThat(capacity.measure() / MIB).isEqualTo(600);
  }

  @Test
  void recoversWhenWhatElseWasInMemoryIsGone() {
    crowd(390, 400);

    assertThat(capacity.measure() / MIB).isLessThan(rows / MIB + 20);

    heap.otherBytes = 50 * MIB;
    time.advance(Duration.ofMinutes(1));

    assertThat(capacity.measure() / MIB).isEqualTo(600);
  }

  /// Other objects fill the heap, so that the JVM collects it.
  private void crowd(long rowMib, long otherMib) {
    rows = rowMib * MIB;
    capacity.measure();
    heap.otherBytes = otherMib * MIB;
    heap.collect();
  }

  /// The capacity is also measured between the writes, as for the reports of a server.
  private void repeatALargeWriteForAnHour() {
    for (int second = 0; second < 3600; second++) {
      capacity.measure(200 * MIB);
      capacity.measure();
      time.advance(Duration.ofSeconds(1));
    }
  }

  private void measureForAnHour() {
    for (int second = 0; second < 3600; second++) {
      capacity.measure();
      time.advance(Duration.ofSeconds(1));
    }
  }
}
