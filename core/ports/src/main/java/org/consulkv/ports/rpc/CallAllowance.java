package org.consulkv.ports.rpc;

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

  /// Whether the call's connection has so many unsent bytes that a further long response should
  /// take another way. All responses on a connection wait for those before them.
  default boolean isCongested() {
    return false;
  }
}
