package org.consulkv.limits.rate;

import java.time.Duration;

/// A token bucket for rate limits. It is full at first.
///
/// Threading: confined to its owner.
public final class TokenBucket {
  private static final double SECOND = Duration.ofSeconds(1).toNanos();

  private final double perNano;
  private final int capacity;
  private double tokens;
  private long sinceNanos;

  /// @param perSecond tokens that are added per second; infinite for no limit
  /// @param capacity maximum number of tokens
  public TokenBucket(double perSecond, int capacity, long nowNanos) {
    perNano = perSecond / SECOND;
    this.capacity = capacity;
    tokens = capacity;
    sinceNanos = nowNanos;
  }

  /// Takes a token and returns how long the caller has to wait for it.
  public long takeNanos(long nowNanos) {
    if (isUnlimited()) {
      return 0;
    }
    fill(nowNanos);
    tokens--;
    return tokens >= 0 ? 0 : (long) Math.ceil(-tokens / perNano);
  }

  /// Returns how long the caller of [#takeNanos] would have to wait.
  public long waitNanos(long nowNanos) {
    double missing = 1 - tokens - (nowNanos - sinceNanos) * perNano;
    return isUnlimited() || missing <= 0 ? 0 : (long) Math.ceil(missing / perNano);
  }

  /// Takes a token if there is one.
  public boolean tryTake(long nowNanos) {
    if (isUnlimited()) {
      return true;
    }
    fill(nowNanos);
    if (tokens < 1) {
      return false;
    }
    tokens--;
    return true;
  }

  /// Returns a token that was taken.
  public void refund() {
    tokens = Math.min(capacity, tokens + 1);
  }

  private boolean isUnlimited() {
    return perNano == Double.POSITIVE_INFINITY;
  }

  private void fill(long nowNanos) {
    tokens = Math.min(capacity, tokens + (nowNanos - sinceNanos) * perNano);
    sinceNanos = nowNanos;
  }
}
