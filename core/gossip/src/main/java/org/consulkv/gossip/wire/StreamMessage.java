package org.consulkv.gossip.wire;

import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.swim.NodeRecord;
import org.consulkv.gossip.swim.SwimMessage;

/// A message over TCP: one from the side that connected, and at most one answer.
public sealed interface StreamMessage {
  /// The state of all members; both sides send theirs in a state exchange.
  ///
  /// @param join whether the sender asks to join the pool
  /// @param delegateState the state of the layer above
  record State(boolean join, List<NodeRecord> nodes, Bytes delegateState)
      implements StreamMessage {}

  /// A ping that was not acked over UDP.
  record Probe(SwimMessage.Ping ping) implements StreamMessage {}

  /// The answer to [Probe].
  record ProbeAnswer(SwimMessage.Ack ack) implements StreamMessage {}

  /// A message of the layer above that does not fit into a packet.
  record UserMessage(Bytes payload) implements StreamMessage {}

  /// The other side rejected the message.
  record Refused(String reason) implements StreamMessage {}
}
