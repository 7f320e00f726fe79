package org.consulkv.routing.router;

import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.config.api.LimitConfig;
import org.consulkv.limits.rate.TokenBucket;
import org.consulkv.ports.Clock;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.metrics.Metrics.Counter;

/// Counts and limits the calls of a client agent to servers, by `limits.rpc_rate` and
/// `limits.rpc_max_burst`. Calls between servers are not limited.
///
/// A request counts once, however many servers are tried.
///
/// Threading: thread-safe; the bucket is guarded by this object's lock.
public final class RpcRateLimiter {
  /// No metrics and no limit.
  public static final RpcRateLimiter NONE =
      new RpcRateLimiter(() -> LimitConfig.DEFAULT, () -> 0, _ -> {}, _ -> {}, _ -> {});

  private final Supplier<LimitConfig> limits;
  private final LongSupplier nanos;
  private final Counter calls;
  private final Counter exceeded;
  private final Counter failed;
  private LimitConfig current;
  private TokenBucket bucket;

  private RpcRateLimiter(
      Supplier<LimitConfig> limits,
      LongSupplier nanos,
      Counter calls,
      Counter exceeded,
      Counter failed) {
    this.limits = limits;
    this.nanos = nanos;
    this.calls = calls;
    this.exceeded = exceeded;
    this.failed = failed;
    current = limits.get();
    bucket = bucket(current);
  }

  /// @param limits returns the current limits
  public static RpcRateLimiter of(Supplier<LimitConfig> limits, Clock clock, Metrics metrics) {
    return new RpcRateLimiter(
        limits,
        clock::nanos,
        metrics.counter(CounterMetric.CLIENT_RPC),
        metrics.counter(CounterMetric.CLIENT_RPC_EXCEEDED),
        metrics.counter(CounterMetric.CLIENT_RPC_FAILED));
  }

  /// Counts a request that goes to a server.
  ///
  /// @throws ApiException if it exceeds the limit
  public void admit() {
    calls.add(1);
    if (!tryTake()) {
      exceeded.add(1);
      throw new ApiException(ErrorKind.TOO_MANY_REQUESTS, "rpc rate limit exceeded");
    }
  }

  /// Counts an admitted request that has got no answer.
  public void countFailure() {
    failed.add(1);
  }

  @SuppressWarnings("ReferenceEquality") // a reload creates a new object
  private synchronized boolean tryTake() {
    LimitConfig now = limits.get();
    if (now != current) {
      if (now.rpcRate() != current.rpcRate() || now.rpcMaxBurst() != current.rpcMaxBurst()) {
        bucket = bucket(now);
      }
      current = now;
    }
    return bucket.tryTake(nanos.getAsLong());
  }

  private TokenBucket bucket(LimitConfig from) {
    return new TokenBucket(from.rpcRate(), from.rpcMaxBurst(), nanos.getAsLong());
  }
}
