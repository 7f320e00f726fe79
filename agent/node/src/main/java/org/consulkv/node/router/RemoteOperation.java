package org.consulkv.node.router;

import java.time.Duration;
import java.util.function.Predicate;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.state.codec.CallMethod;
import org.jspecify.annotations.Nullable;

/// Declares that agents can send an operation to a server. [Cluster#add] makes it known.
///
/// @param method an `rpc` of a schema, whose request is the operation and whose response is its
///   result
/// @param maxRequestBytes the longest request that a server reads
/// @param timeout for the answer of one server, on top of the wait of a blocking query
/// @param isIdempotent whether a write may be repeated after a lost answer. Queries always are
/// @param isShort tests whether a result takes so little work that network threads may encode it,
///   and continue with it
public record RemoteOperation<O extends Operation, R extends @Nullable Object>(
    CallMethod<O, R> method,
    long maxRequestBytes,
    Duration timeout,
    boolean isIdempotent,
    Predicate<R> isShort) {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  public static <T, O extends Read<T>> RemoteOperation<O, T> read(CallMethod<O, T> method) {
    return of(method);
  }

  public static <R extends @Nullable Object, O extends Action<R>> RemoteOperation<O, R> action(
      CallMethod<O, R> method) {
    return of(method);
  }

  private static <O extends Operation, R extends @Nullable Object> RemoteOperation<O, R> of(
      CallMethod<O, R> method) {
    return new RemoteOperation<>(
        method, RpcMethods.SHORT_REQUEST_BYTES, TIMEOUT, false, _ -> false);
  }

  public RemoteOperation<O, R> accepting(long requestBytes) {
    return new RemoteOperation<>(method, requestBytes, timeout, isIdempotent, isShort);
  }

  public RemoteOperation<O, R> within(Duration limit) {
    return new RemoteOperation<>(method, maxRequestBytes, limit, isIdempotent, isShort);
  }

  public RemoteOperation<O, R> idempotent() {
    return new RemoteOperation<>(method, maxRequestBytes, timeout, true, isShort);
  }

  public RemoteOperation<O, R> shortIf(Predicate<R> test) {
    return new RemoteOperation<>(method, maxRequestBytes, timeout, isIdempotent, test);
  }
}
