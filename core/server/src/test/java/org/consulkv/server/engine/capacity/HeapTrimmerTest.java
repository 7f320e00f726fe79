package org.consulkv.server.engine.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
  private static final long MIB = 1 << 20;

  private final VirtualTime time = new VirtualTime();
  private final FakeHeap heap = new FakeHeap(6000 * MIB, 60 * MIB);

  @BeforeEach
  void start() {
    HeapTrimmer.start(heap, () -> heap.rowBytes.getAsLong(), HeapTrimmer.Limits.SERVER, time);
  }

  @Test
  void keepsTheHeapBelowTwiceTheLiveData() {
    for (int minute = 0; minute < 60; minute++) {
      heap.garbageBytes += 20 * MIB;
      time.advance(Duration.ofMinutes(1));
      assertThat(heap.usedBytes()).isLessThanOrEqualTo(120 * MIB);
    }

    assertThat(heap.collections).isLessThan(20);
  }

  @Test
  void doesNotPauseAnIdleAgent() {
    heap.otherBytes = 11 * MIB;
    heap.garbageBytes = 24 * MIB;
    time.advance(Duration.ofHours(1));

    assertThat(heap.collections).isZero();
  }

  @Test
  void aClientAgentToleratesLessGarbage() {
    var small = new FakeHeap(6000 * MIB, 11 * MIB);
    HeapTrimmer.start(small, () -> 0, HeapTrimmer.Limits.CLIENT_AGENT, time);
    small.garbageBytes = 24 * MIB;
    time.advance(Duration.ofSeconds(10));
    assertThat(small.collections).isOne();

    small.garbageBytes = 8 * MIB;
    time.advance(Duration.ofHours(1));
    assertThat(small.collections).isOne();
  }

  @Test
  void leavesAConcurrentCollectorAlone() {
    heap.concurrent = true;
    heap.garbageBytes = 3000 * MIB;
    time.advance(Duration.ofHours(1));

    assertThat(heap.collections).isZero();
  }

  @Test
  void doesNotPauseAServerWithALargeState() {
    heap.rowBytes = () -> 1000 * MIB;
    heap.garbageBytes = 3000 * MIB;
    time.advance(Duration.ofHours(1));

    assertThat(heap.collections).isZero();
  }
}
