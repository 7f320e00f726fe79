package org.consulkv.mesh.ca;

import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.rate.TokenBucket;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.jspecify.annotations.Nullable;

/// Enforces `CSRMaxPerSecond` and `CSRMaxConcurrent`. One caller gets seven eighths of each, so
/// that the bucket and the slots are not empty when another one asks.
///
/// Threading: guarded by its own lock.
final class SigningLimiter {
  private static final long SECOND_NANOS = 1_000_000_000;

  private double perSecond;
  private @Nullable TokenBucket bucket;
  private int concurrent;
  private final Account running =
      Account.ofSlots(() -> concurrent > 0 ? concurrent : Integer.MAX_VALUE);

  /// The signatures since `secondStartNanos`.
  private Account recent = Account.ofSlots(0);

  private long secondStartNanos;

  /// Admits one signature, which must be followed by [#release].
  ///
  /// @throws ApiException if a limit is reached
  synchronized void acquire(CallerId caller, CaSettings settings, long nowNanos) {
    boolean changed = settings.signaturesPerSecond() != perSecond;
    perSecond = settings.signaturesPerSecond();
    concurrent = settings.concurrentSignatures();
    int burst = (int) Math.ceil(perSecond);
    if (changed) {
      bucket = perSecond == 0 ? null : new TokenBucket(perSecond, burst, nowNanos);
    }
    if (changed || nowNanos - secondStartNanos >= SECOND_NANOS) {
      secondStartNanos = nowNanos;
      recent = Account.ofSlots(burst);
    }
    if (!running.tryReserve(caller, 1)) {
      throw refusal();
    }
    if (bucket != null && !tryTake(bucket, caller, nowNanos)) {
      release(caller);
      throw refusal();
    }
  }

  private boolean tryTake(TokenBucket tokens, CallerId caller, long nowNanos) {
    if (!recent.tryReserve(caller, 1)) {
      return false;
    }
    boolean taken = tokens.tryTake(nowNanos);
    if (!taken) {
      recent.release(caller, 1);
    }
    return taken;
  }

  synchronized void release(CallerId caller) {
    running.release(caller, 1);
  }

  private static ApiException refusal() {
    return new ApiException(ErrorKind.TOO_MANY_REQUESTS, "Rate limit reached, try again later");
  }
}
