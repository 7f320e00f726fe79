package org.consulkv.routing.router;

import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;

/// A call to another agent.
///
/// @param method the name of the RPC method
/// @param repeatable whether the call is idempotent, so that it may be repeated after a lost answer
/// @param maxWait the timeout for an answer
/// @param sinceNanos when the caller started to wait, on the router's clock
/// @param expectedPromptly tests an answer that took long: true if the server had no reason to
///   wait, so that later calls should prefer another one
/// @param caller the one whose share the call uses if it has to wait for a server; asked only then,
///   on any thread
public record RoutedCall(
    String method,
    Bytes request,
    boolean repeatable,
    Duration maxWait,
    long sinceNanos,
    Predicate<Bytes> expectedPromptly,
    Supplier<CallerId> caller) {
  private static final long LONG_AGO = Duration.ofHours(1).toNanos();

  /// A call that uses the agent's own share.
  public RoutedCall(
      String method,
      Bytes request,
      boolean repeatable,
      Duration maxWait,
      long sinceNanos,
      Predicate<Bytes> expectedPromptly) {
    this(method, request, repeatable, maxWait, sinceNanos, expectedPromptly, () -> CallerId.SYSTEM);
  }

  /// A call that may take long on a healthy server.
  public RoutedCall(
      String method, Bytes request, boolean repeatable, Duration maxWait, long sinceNanos) {
    this(method, request, repeatable, maxWait, sinceNanos, _ -> false);
  }

  /// The same call, which fails instead of waiting if no server can answer now.
  public RoutedCall withoutWaiting() {
    return new RoutedCall(
        method, request, repeatable, maxWait, sinceNanos - LONG_AGO, expectedPromptly, caller);
  }
}
