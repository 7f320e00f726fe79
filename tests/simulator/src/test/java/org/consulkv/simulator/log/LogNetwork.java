package org.consulkv.simulator.log;

/// Carries the messages between the logs of a [LogGroup].
@FunctionalInterface
public interface LogNetwork {
  /// Runs `delivery` as a later event of the server `to`, or never. Messages may be lost, late and
  /// out of order, and may arrive after a restart. Those for a paused server must wait or be lost.
  ///
  /// An idle leader exchanges about five messages per second with each follower.
  ///
  /// @param from the node id of the sender
  /// @param to the node id of the receiver, which may not run
  void send(String from, String to, Runnable delivery);
}
