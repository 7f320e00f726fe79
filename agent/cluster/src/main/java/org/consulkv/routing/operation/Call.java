package org.consulkv.routing.operation;

import java.util.Objects;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.server.engine.operation.Operation;
import org.jspecify.annotations.Nullable;

/// One execution of a remote operation.
///
/// @param attempt null unless it is an attempt of a retryable write, or an inquiry about one
record Call<O extends Operation, R extends @Nullable Object>(
    RemoteOperation<O, R> declared,
    O operation,
    CallOptions options,
    Origin origin,
    @Nullable WriteAttempt attempt) {
  Call<O, R> attempting(@Nullable WriteAttempt other) {
    return Objects.equals(attempt, other)
        ? this
        : new Call<>(declared, operation, options, origin, other);
  }
}
