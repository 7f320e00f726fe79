package org.consulkv.http.listener;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StreamBudgetTest {
  /// The objects of an idle server, and two free regions of G1.
  private static final long FIXED_BYTES = (13 + 8) << 20;

  @ParameterizedTest
  @ValueSource(longs = {128L << 20, 256L << 20, 1L << 30, 30L << 30})
  void fitsBesideAFullStateAndAFullBudgetForInput(long heapBytes) {
    long state = heapBytes * 60 / 100;
    long input = heapBytes / 8;
    assertThat(FIXED_BYTES + state + input + StreamBudget.shareOf(heapBytes)).isLessThan(heapBytes);
  }

  @Test
  void hasRoomForAThousandBlockingQueriesOnASmallHeapAndAHundredThousandOnALargeOne() {
    assertThat(StreamBudget.shareOf(128L << 20)).isGreaterThan(1000 * 4096L);
    assertThat(StreamBudget.shareOf(3L << 30)).isGreaterThan(100_000 * 4096L);
  }
}
