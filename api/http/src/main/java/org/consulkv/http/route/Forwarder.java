package org.consulkv.http.route;

/// Sends a request to another agent, and its response to the client.
///
/// Threading: thread-safe.
public interface Forwarder {
  /// Whether this agent is a server.
  boolean isServer();

  /// Whether this server is the leader.
  boolean leads();

  /// Whether a server of the datacenter is known.
  boolean knows(String datacenter);

  /// Forwards the request to the leader, or answers it if this server has become the leader.
  void toLeader(ApiRequest request);

  /// Forwards a read to the leader, or answers it here if the first attempt fails.
  void preferLeader(ApiRequest request);

  /// Forwards the request to any server of this datacenter.
  void toServer(ApiRequest request);

  /// Forwards the request to any server of another datacenter.
  void toDatacenter(ApiRequest request, String datacenter);

  /// Schedules a retry of a request that failed because there is no leader.
  ///
  /// @return false if the request cannot be retried, or `rpc_hold_timeout` has passed
  boolean retry(ApiRequest request);
}
