package org.consulkv.gossip.swim;

import org.consulkv.base.binary.Bytes;
import org.jspecify.annotations.Nullable;

/// A message of the membership protocol.
///
/// @see "Das, Gupta, Motivala: SWIM, DSN 2002"
/// @see "Dadgar, Phillips, Currey: Lifeguard, DSN-W 2018"
public sealed interface SwimMessage {
  /// Asks `node` for an [Ack] with the same sequence number.
  ///
  /// @param sequence unsigned, 32 bits, counted by the sender
  /// @param source where to send the ack; null for the sender of the packet
  record Ping(int sequence, String node, @Nullable Address source, String sourceNode)
      implements SwimMessage {}

  /// Asks the receiver to ping `node`, which did not answer the sender, and to forward the ack.
  ///
  /// @param wantsNack whether the receiver reports with a [Nack] that it got no ack either
  record IndirectPing(
      int sequence,
      String node,
      Address target,
      boolean wantsNack,
      @Nullable Address source,
      String sourceNode)
      implements SwimMessage {}

  /// @param payload data of the layer above (Serf: the network coordinate)
  record Ack(int sequence, Bytes payload) implements SwimMessage {}

  /// The answer to an [IndirectPing] whose target sent no ack. It proves that the connection to the
  /// member that asked works.
  record Nack(int sequence) implements SwimMessage {}

  /// A membership update: the state of a member in one of its incarnations.
  sealed interface Update extends SwimMessage {
    long incarnation();

    /// The name of the member whose state this is.
    String about();
  }

  record Alive(long incarnation, Node node) implements Update {
    @Override
    public String about() {
      return node.name();
    }
  }

  record Suspect(long incarnation, String about, String from) implements Update {}

  /// @param from the member that declared it dead; the member itself if it left
  record Dead(long incarnation, String about, String from) implements Update {}

  /// A message of the layer above.
  record User(Bytes payload) implements SwimMessage {}
}
