package org.consulkv.routing.retry;

import org.consulkv.limits.caller.CallerId;
import org.consulkv.routing.router.RoutedCall;
import org.consulkv.server.engine.gateway.Deadline;
import org.consulkv.server.engine.gateway.Destination;
import org.consulkv.server.engine.log.WriteAttempt;
import org.jspecify.annotations.Nullable;

/// A request as the [RetryLoop] sees it. Each front end implements this for its encoding.
///
/// Threading: one method at a time. [#callTo] is called on the thread that has reported the
/// redirect, and the others on any thread, which they must not block.
public interface Routable {
  /// The place of an agent on the way of a request.
  enum Role {
    /// The client has called it, or it has started the operation itself. So does a server count
    /// whose sender cannot repeat the request: an agent of Consul, or one that streams an upload.
    FIRST,
    /// Another agent has sent the request. This one may pass it to the leader once.
    RELAY,
    /// As `RELAY`, but it passes nothing on within its datacenter, because the sender has taken it
    /// for the leader, or because it has no leader or is stopping.
    LAST
  }

  Role role();

  /// Whether the request waits up to `rpc_hold_timeout`; otherwise it gets one round.
  default boolean holds() {
    return true;
  }

  /// From when `rpc_hold_timeout` counts; asked at the first failure or redirect. That is the
  /// arrival of the request, or now if it is a blocking query, which may have waited for minutes.
  long sinceNanos();

  default Deadline deadline() {
    return Deadline.NONE;
  }

  /// Whether its priority is ordinary, so that this agent may queue and refuse it for the server.
  default boolean isOrdinary() {
    return false;
  }

  /// The length of the request's body, which is in memory while it waits.
  default long bodyBytes() {
    return 0;
  }

  /// The caller whose share the request uses while it waits.
  CallerId caller();

  /// Passes the request to this agent's gateway again, and reports a failure to [RetryLoop#failed].
  ///
  /// @param attempt null unless it is a retryable write
  /// @param readsHere whether a degraded server must answer reads itself
  void runHere(@Nullable WriteAttempt attempt, boolean readsHere);

  /// @throws ApiException if the request cannot go there
  RoutedCall callTo(Destination destination);

  /// Ends the request with an error for its client.
  void fail(Throwable failure);

  /// Ends the request with a failure on which the agent that has sent it decides.
  default void returnToSender(Throwable failure) {
    fail(failure);
  }
}
