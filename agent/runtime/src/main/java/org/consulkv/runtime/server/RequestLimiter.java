package org.consulkv.runtime.server;

import java.util.function.Supplier;
import org.consulkv.config.api.RequestLimitConfig;
import org.consulkv.config.api.RequestLimitConfig.Mode;
import org.consulkv.limits.rate.TokenBucket;
import org.consulkv.ports.Clock;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.RequestLimit;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies `limits.request_limits` to the requests of one server. A burst may use the requests of
/// one second.
///
/// Look-ups of tokens are not limited, because a client agent would apply its `down_policy`, which
/// may be `allow`. Nor is DNS, because resolvers treat a refusal as an outage.
///
/// Threading: thread-safe; the buckets are guarded by this object's lock, which is not taken while
/// the limits are disabled.
public final class RequestLimiter implements RequestLimit {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server.rpc-rate-limit");
  private static final int LOG_LINES_PER_SECOND = 10;

  private final Supplier<RequestLimitConfig> limits;
  private final Clock clock;
  private final Metrics metrics;
  private final TokenBucket logLines;
  private RequestLimitConfig current = RequestLimitConfig.DEFAULT;
  private TokenBucket reads;
  private TokenBucket writes;

  /// @param limits returns the current limits
  public RequestLimiter(Supplier<RequestLimitConfig> limits, Clock clock, Metrics metrics) {
    this.limits = limits;
    this.clock = clock;
    this.metrics = metrics;
    logLines = bucket(LOG_LINES_PER_SECOND);
    reads = bucket(current.readRate());
    writes = bucket(current.writeRate());
  }

  @Override
  public void admit(Kind kind, String operation, String address) {
    Mode mode = limits.get().mode();
    if (mode == Mode.DISABLED || tryTake(kind)) {
      return;
    }
    boolean enforced = mode == Mode.ENFORCING;
    String type = kind == Kind.READ ? "global/read" : "global/write";
    metrics
        .counter(
            CounterMetric.RPC_RATE_LIMIT_EXCEEDED,
            type,
            operation,
            enforced ? "enforcing" : "permissive")
        .add(1);
    if (mayLog()) {
      LOG.atDebug()
          .addKeyValue("rpc", operation)
          .addKeyValue("source_addr", address)
          .addKeyValue("limit_type", type)
          .addKeyValue("limit_enforced", enforced)
          .log("RPC exceeded allowed rate limit");
    } else {
      metrics.counter(CounterMetric.RPC_RATE_LIMIT_LOG_DROPPED).add(1);
    }
    if (enforced) {
      throw kind == Kind.LEADER_WRITE
          ? new ApiException(
              ErrorKind.OVERLOADED, "rate limit exceeded on the leader, try again later")
          : new ApiException(
              ErrorKind.TOO_MANY_REQUESTS,
              "rate limit exceeded, try again later or on another server");
    }
  }

  private synchronized boolean tryTake(Kind kind) {
    RequestLimitConfig configured = limits.get();
    if (!configured.equals(current)) {
      current = configured;
      reads = bucket(current.readRate());
      writes = bucket(current.writeRate());
    }
    return (kind == Kind.READ ? reads : writes).tryTake(clock.nanos());
  }

  private synchronized boolean mayLog() {
    return logLines.tryTake(clock.nanos());
  }

  private TokenBucket bucket(double perSecond) {
    return new TokenBucket(perSecond, (int) Math.ceil(perSecond), clock.nanos());
  }
}
