package org.consulkv.limits.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeapShareTest {
  @ParameterizedTest
  @ValueSource(longs = {64L << 20, 256L << 20, 1L << 30, 64L << 30})
  void leavesHalfOfTheHeapToTheState(long heapBytes) {
    long all = Stream.of(HeapShare.values()).mapToLong(share -> share.bytes(heapBytes)).sum();
    assertThat(all).isLessThanOrEqualTo(heapBytes / 2);
  }
}
