package org.consulkv.routing.router;

import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.jspecify.annotations.Nullable;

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
/// @param query null unless the call is a query
/// @param isIndirect whether the server may wait for another datacenter before it answers
public record RoutedCall(
    String method,
    Bytes request,
    boolean repeatable,
    Duration maxWait,
    long sinceNanos,
    Predicate<Bytes> expectedPromptly,
    Supplier<CallerId> caller,
    @Nullable Query query,
    boolean isIndirect) {
  private static final long LONG_AGO = Duration.ofHours(1).toNanos();

  /// Lets a query move to another server. Its functions are called on any thread.
  ///
  /// @param blocks whether it waits for a change
  /// @param repetition returns the request for a further attempt, which may have a shorter wait
  /// @param isLeaderless tests whether an answer is from a server that has lost its leader
  public record Query(boolean blocks, Supplier<Bytes> repetition, Predicate<Bytes> isLeaderless) {}

  /// A call that is no query, and that its server answers without other datacenters.
  public RoutedCall(
      String method,
      Bytes request,
      boolean repeatable,
      Duration maxWait,
      long sinceNanos,
      Predicate<Bytes> expectedPromptly,
      Supplier<CallerId> caller) {
    this(method, request, repeatable, maxWait, sinceNanos, expectedPromptly, caller, null, false);
  }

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
        method,
        request,
        repeatable,
        maxWait,
        sinceNanos - LONG_AGO,
        expectedPromptly,
        caller,
        query,
        isIndirect);
  }

  public RoutedCall asQuery(Query details) {
    return new RoutedCall(
        method,
        request,
        repeatable,
        maxWait,
        sinceNanos,
        expectedPromptly,
        caller,
        details,
        isIndirect);
  }

  public RoutedCall indirect(boolean mayWaitForOthers) {
    return new RoutedCall(
        method,
        request,
        repeatable,
        maxWait,
        sinceNanos,
        expectedPromptly,
        caller,
        query,
        mayWaitForOthers);
  }

  boolean blocks() {
    return query != null && query.blocks();
  }
}
