package org.consulkv.server.engine.operation;

/// A read of what has changed since a version that its caller has. Callers with different versions
/// would share no evaluation, so another agent's call runs in two steps:
///
/// 1. [#evaluate] finds out cheaply whether the caller's version is current. If so, it returns the
///    result and the index of that version; otherwise the index 0.
/// 2. Unless that is the answer, the call waits for the [#source] together with all other callers.
///
/// @param <S> the result of the source
public interface ConditionalRead<S, T> extends Read<T> {
  /// The read that all callers share.
  ///
  /// @param isCurrent whether the caller waits for a change of a version that is current
  Read<S> source(boolean isCurrent);

  /// The result for this caller. It must take little work.
  T since(S found);
}
