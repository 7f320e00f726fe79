package org.consulkv.server.mesh.ca;

import org.consulkv.limits.rate.TokenBucket;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.jspecify.annotations.Nullable;

/// Enforces `CSRMaxPerSecond` and `CSRMaxConcurrent`.
///
/// Threading: guarded by its own lock.
final class SigningLimiter {
  private double perSecond;
  private @Nullable TokenBucket bucket;
  private int running;

  /// Admits one signature, which must be followed by [#release].
  ///
  /// @throws ApiException if a limit is reached
  synchronized void acquire(CaSettings settings, long nowNanos) {
    if (settings.signaturesPerSecond() != perSecond) {
      perSecond = settings.signaturesPerSecond();
      bucket =
          perSecond == 0 ? null : new TokenBucket(perSecond, (int) Math.ceil(perSecond), nowNanos);
    }
    int concurrent = settings.concurrentSignatures();
    if ((concurrent > 0 && running >= concurrent)
        || (bucket != null && !bucket.tryTake(nowNanos))) {
      throw new ApiException(ErrorKind.TOO_MANY_REQUESTS, "Rate limit reached, try again later");
    }
    running++;
  }

  synchronized void release() {
    running--;
  }
}
