package org.consulkv.http.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CachedReadHistoryTest {
  private final CachedReadHistory history = new CachedReadHistory(() -> 1000);

  @Test
  void remembersQueries() {
    assertThat(history.record("a", 10)).isFalse();
    assertThat(history.record("a", 10)).isTrue();
    assertThat(history.sizeBytes()).isEqualTo(10);
  }

  @Test
  void removesTheOldestQueriesAboveTheMemoryLimit() {
    for (int i = 0; i < 100; i++) {
      history.record(i, 300);
      assertThat(history.sizeBytes()).isLessThanOrEqualTo(1000);
    }
    assertThat(history.record(99, 300)).isTrue();
    assertThat(history.record(0, 300)).isFalse();
  }

  @Test
  void doesNotKeepAQueryAboveTheMemoryLimit() {
    assertThat(history.record("a", 1001)).isFalse();
    assertThat(history.record("a", 1001)).isFalse();
    assertThat(history.sizeBytes()).isZero();
  }
}
