package org.consulkv.node.router;

import java.time.Duration;
import org.consulkv.ports.Bytes;

/// A call to another agent.
///
/// @param method the name of the RPC method
/// @param repeatable whether the call is idempotent, so that it may be repeated after a lost answer
/// @param maxWait the timeout for an answer
/// @param sinceNanos when the caller started to wait, on the router's clock
public record RoutedCall(
    String method, Bytes request, boolean repeatable, Duration maxWait, long sinceNanos) {
  private static final long LONG_AGO = Duration.ofHours(1).toNanos();

  /// The same call, which fails instead of waiting if no server can answer now.
  public RoutedCall withoutWaiting() {
    return new RoutedCall(method, request, repeatable, maxWait, sinceNanos - LONG_AGO);
  }
}
