package org.consulkv.gossip.swim;

import java.time.Duration;
import java.util.List;
import org.consulkv.base.binary.Bytes;

/// An action or notification for the driver of a [Swim].
public sealed interface SwimEffect {
  /// Send these messages in one UDP packet.
  ///
  /// @param checksum whether the receiver is known to understand packets with a checksum
  record SendPacket(Address to, boolean checksum, List<SwimMessage> messages)
      implements SwimEffect {}

  /// Send the ping over TCP, and report an ack as [SwimInput.StreamAcked].
  record StreamPing(Address to, SwimMessage.Ping ping, Duration limit) implements SwimEffect {}

  /// A round of gossip has started; its packets, if any, follow.
  record GossipRound() implements SwimEffect {}

  /// Exchange the full state with a member, and report its state as [SwimInput.StateReceived].
  record ExchangeState(Node with) implements SwimEffect {}

  /// A new member is alive, one that was dead or had left is alive again, or one has restarted at
  /// another address.
  record Joined(Node node) implements SwimEffect {}

  /// A member changed its description of itself.
  record Updated(Node node) implements SwimEffect {}

  /// A member died or left.
  ///
  /// @param left whether it announced that it leaves
  record MemberGone(Node node, boolean left) implements SwimEffect {}

  /// The announcement that this member leaves was transmitted often enough.
  record LeaveBroadcast() implements SwimEffect {}

  /// A second member uses the name or the id of a known one, and both answer. The second one's
  /// messages are ignored.
  record Conflict(Node known, Node other) implements SwimEffect {}

  /// A member acked a direct ping.
  ///
  /// @param payload the data of the layer above in the ack
  record RoundTrip(Node node, Duration time, Bytes payload) implements SwimEffect {}

  /// A message for the layer above arrived.
  record UserReceived(Address from, Bytes payload) implements SwimEffect {}
}
