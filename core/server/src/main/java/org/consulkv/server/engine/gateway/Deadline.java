package org.consulkv.server.engine.gateway;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.consulkv.ports.rpc.RpcClient;

/// How long the caller of a request waits for its answer. Between agents it travels as the time
/// that is left, as in gRPC, so their clocks need not agree.
///
/// @param nanos on this agent's clock; empty if the caller is a client, which does not say
/// @param hasCallerLeft whether the caller has gone early, as far as this agent knows; called on
///   any thread. Each agent on the way passes that on: it cancels the call of a read, and abandons
///   that of a write, which is dropped only if it still waits for its admission. A client that has
///   only closed its half of a connection counts as gone after 100 ms, because TCP shows no
///   difference
public record Deadline(OptionalLong nanos, BooleanSupplier hasCallerLeft) {
  public static final Deadline NONE = new Deadline(OptionalLong.empty(), () -> false);

  /// @param timeLeft as the sender has named it; zero if it has not
  public static Deadline after(Duration timeLeft, long nowNanos, BooleanSupplier hasCallerLeft) {
    Duration bounded = timeLeft.compareTo(RpcClient.HELD) < 0 ? timeLeft : RpcClient.HELD;
    return new Deadline(
        timeLeft.isPositive()
            ? OptionalLong.of(nowNanos + bounded.toNanos())
            : OptionalLong.empty(),
        hasCallerLeft);
  }

  public boolean hasPassed(long nowNanos) {
    return nanos.isPresent() && nanos.getAsLong() - nowNanos <= 0;
  }

  /// Whether the time is up, or the caller has left.
  public boolean isOver(long nowNanos) {
    return hasPassed(nowNanos) || hasCallerLeft.getAsBoolean();
  }

  /// The shorter of a timeout and the time that is left; never zero, which would mean no deadline.
  public Duration limit(Duration timeout, long nowNanos) {
    return nanos.isEmpty() || timeout.toNanos() <= nanos.getAsLong() - nowNanos
        ? timeout
        : Duration.ofNanos(Math.max(1, nanos.getAsLong() - nowNanos));
  }
}
