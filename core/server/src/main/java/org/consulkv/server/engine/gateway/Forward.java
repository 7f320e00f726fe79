package org.consulkv.server.engine.gateway;

/// Sends the original bytes of a request to the agent that the gateway has chosen, and relays the
/// response to the client. So operations need no codecs.
///
/// Threading: called on the executor of the [Envelope], on which it also runs the callbacks.
public interface Forward {
  /// Whether a server of the datacenter is known.
  boolean knows(String datacenter);

  /// Sends the request of a client agent to any server.
  void toServer();

  /// Sends the request to any server of the datacenter that it names.
  void toDatacenter(String datacenter);

  /// Addresses the request to the primary datacenter, and sends it there.
  void toPrimary(String datacenter);

  /// Sends the request to the leader, and waits for one if there is none.
  ///
  /// @param here runs instead if this server has become the leader
  void toLeader(Runnable here);

  /// As [#toLeader], for a read that a healthy follower would answer itself.
  ///
  /// @param waits false to run `here` as soon as the first attempt has found no leader
  void readFromLeader(boolean waits, Runnable here);

  /// Repeats a request that has failed without effect, because there is no leader.
  ///
  /// @param here as for [#toLeader]
  /// @return false if it cannot be repeated, or `rpc_hold_timeout` has passed
  boolean retry(Runnable here);
}
