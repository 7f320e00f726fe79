package org.consulkv.server.engine.operation;

import org.consulkv.state.Outcome;
import org.jspecify.annotations.Nullable;

/// An action whose response the gateway can give again after it was lost, so that a failover does
/// not fail it (ADR 0860). It must meet these conditions:
///
/// - Of the commands that it proposes, at most one has an effect, and that one is the last.
/// - It proposes that command through its [Context], which tags it.
/// - Its other effects are harmless if it runs again.
public interface RetryableAction<R extends @Nullable Object> extends Action<R> {
  /// Returns the result that [#run] had for this outcome, or throws its error. It runs on any
  /// server, for the same token, and without a check of the permission.
  R resultOf(Outcome outcome, Context context);

  /// A retryable action that only succeeds or fails.
  interface WithoutResult extends RetryableAction<Void> {
    /// Throws the error that [#run] had for this outcome, if it had one.
    void requireSuccess(Outcome outcome);

    @Override
    @SuppressWarnings("NullAway") // the only value of the type
    default Void resultOf(Outcome outcome, Context context) {
      requireSuccess(outcome);
      return null;
    }
  }
}
