package org.consulkv.ports.rpc;

import java.util.concurrent.Executor;

/// Counts memory that a handler needs beyond twice the length of its request, until the call ends.
///
/// Threading: thread-safe.
@FunctionalInterface
public interface CallAllowance {
  CallAllowance UNLIMITED = _ -> {};

  ScopedValue<CallAllowance> CURRENT = ScopedValue.newInstance();

  /// That of the call, on the thread that its handler is called on and until it returns; otherwise
  /// [#UNLIMITED].
  static CallAllowance current() {
    return CURRENT.orElse(UNLIMITED);
  }

  /// Call it before the memory is allocated.
  ///
  /// @throws RpcException if there is no room
  void reserve(long bytes);

  /// Counts memory that building the response is about to use. The codec of the response calls
  /// this; a handler does so only for what it encodes in advance.
  ///
  /// @throws RpcException if the response is long, and there is no room for it
  default void reserveOutput(long bytes) {}

  /// Returns an executor in whose tasks this is the [#current] allowance.
  default Executor boundTo(Executor executor) {
    return task -> executor.execute(() -> ScopedValue.where(CURRENT, this).run(task));
  }

  /// Whether the call's connection has so many unsent bytes that a further long response should
  /// take another way. All responses on a connection wait for those before them.
  default boolean isCongested() {
    return false;
  }
}
