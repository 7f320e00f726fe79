package org.consulkv.server.engine.gateway;

/// Limits the rate of all requests to a server.
@FunctionalInterface
public interface RequestLimit {
  RequestLimit NONE = (_, _, _) -> {};

  /// The limit against which a request counts.
  enum Kind {
    READ,
    WRITE,
    /// A write on the leader, which no other server could execute.
    LEADER_WRITE
  }

  /// Counts a request. Thread-safe.
  ///
  /// @param name a label of the metric, so one of a fixed set
  /// @param address of the caller, for the log
  /// @throws ApiException if it exceeds an enforced limit
  void admit(Kind kind, String name, String address);
}
