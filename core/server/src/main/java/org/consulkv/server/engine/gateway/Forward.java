package org.consulkv.server.engine.gateway;

/// Sends the original bytes of a request to the agent that the gateway has chosen, and relays the
/// response to the client. So operations need no codecs.
///
/// Threading: called on the executor of the [Envelope], on which it also runs the callbacks.
public interface Forward {
  /// Whether a server of the datacenter is known.
  default boolean knows(String datacenter) {
    return false;
  }

  /// Sends the request of a client agent to any server.
  default void toServer() {
    throw new IllegalStateException("the request cannot be sent to any server");
  }

  /// Sends the request to any server of the datacenter that it names.
  default void toDatacenter(String datacenter) {
    throw new IllegalStateException("the request cannot leave its datacenter");
  }

  /// Addresses the request to the primary datacenter, and sends it there.
  default void toPrimary(String datacenter) {
    toDatacenter(datacenter);
  }

  /// Sends the request to the leader, and waits for one if there is none.
  ///
  /// @param here runs instead if this server has become the leader
  void toLeader(Runnable here);

  /// As [#toLeader], for a read that a healthy follower would answer itself.
  ///
  /// @param waits false to run `here` as soon as the first attempt has found no leader
  default void readFromLeader(boolean waits, Runnable here) {
    toLeader(here);
  }

  /// Lets another server answer, because this one has no usable state and knows no leader.
  ///
  /// @param again runs after a pause if no server could; the request fails after `rpc_hold_timeout`
  /// @return false if the request can only be sent to the leader
  default boolean toOtherServer(Runnable again) {
    return false;
  }

  /// Repeats a request that has failed without effect, because there is no leader.
  ///
  /// @param here as for [#toLeader]
  /// @return false if it cannot be repeated, or `rpc_hold_timeout` has passed
  boolean retry(Runnable here);
}
