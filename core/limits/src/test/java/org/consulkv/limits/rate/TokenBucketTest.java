package org.consulkv.limits.rate;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TokenBucketTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void providesItsTokensAndThenThoseThatAreAdded() {
    TokenBucket bucket = new TokenBucket(2, 3, 0);
    for (int i = 0; i < 3; i++) {
      assertThat(bucket.tryTake(0)).isTrue();
    }
    assertThat(bucket.tryTake(0)).isFalse();
    assertThat(bucket.tryTake(SECOND / 2 - 1)).isFalse();
    assertThat(bucket.tryTake(SECOND / 2)).isTrue();
    assertThat(bucket.tryTake(SECOND / 2)).isFalse();
  }

  @Test
  void neverExceedsItsCapacity() {
    TokenBucket bucket = new TokenBucket(10, 2, 0);
    assertThat(bucket.tryTake(100 * SECOND)).isTrue();
    assertThat(bucket.tryTake(100 * SECOND)).isTrue();
    assertThat(bucket.tryTake(100 * SECOND)).isFalse();
  }

  @Test
  void returnsTheTimeUntilTheNextToken() {
    TokenBucket bucket = new TokenBucket(4, 1, 0);
    assertThat(bucket.takeNanos(0)).isZero();
    assertThat(bucket.takeNanos(0)).isEqualTo(SECOND / 4);
    assertThat(bucket.takeNanos(0)).isEqualTo(SECOND / 2);
    assertThat(bucket.takeNanos(SECOND)).isZero();
  }

  @Test
  void isNeverEmptyWithAnInfiniteRate() {
    TokenBucket bucket = new TokenBucket(Double.POSITIVE_INFINITY, 1, 0);
    for (int i = 0; i < 1000; i++) {
      assertThat(bucket.tryTake(0)).isTrue();
      assertThat(bucket.takeNanos(0)).isZero();
    }
  }
}
