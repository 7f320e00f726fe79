package org.consulkv.server.engine.blocking;

import java.time.Duration;
import java.util.concurrent.Executor;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.RequestTrace;
import org.consulkv.state.Indexed;

/// Receives the result of a blocking query. Exactly one of `answer` and `fail` is called, unless
/// the wait is cancelled.
public interface Waiter<R> {
  /// The waiter's event loop, on which it receives the result.
  Executor executor();

  /// The caller whose share the wait and its long evaluations use. It must not change. Override it
  /// for the requests of clients.
  default CallerId caller() {
    return CallerId.SYSTEM;
  }

  /// The trace in which the wait is separated from the work before and after it.
  default RequestTrace trace() {
    return RequestTrace.NONE;
  }

  /// Whether its response is compressed, which changes the cost of a large one. Called on any
  /// thread.
  default boolean acceptsGzip() {
    return false;
  }

  /// Whether the wait ends on a server that has lost its leader. Called on any thread.
  ///
  /// @param silence the time since the last contact with the leader
  default boolean endsWithoutLeader(Duration silence) {
    return false;
  }

  /// Receives the result: on the calling thread if it is available immediately, otherwise on
  /// [#executor].
  void answer(Indexed<R> result);

  /// Called on [#executor] if a later evaluation of the query fails.
  void fail(RuntimeException failure);
}
