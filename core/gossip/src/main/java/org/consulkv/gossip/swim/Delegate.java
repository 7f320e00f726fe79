package org.consulkv.gossip.swim;

import java.util.List;
import org.consulkv.base.binary.Bytes;

/// The layer above [Swim], which adds its own data to packets.
///
/// Threading: called on the gossip loop.
public interface Delegate {
  /// Returns the data that every ack of this member carries.
  Bytes ackPayload();

  /// Whether [#broadcasts] would return any messages.
  boolean hasBroadcasts();

  /// Returns as many queued messages of the layer above as fit into a packet; each call counts as
  /// one transmission.
  ///
  /// @param overhead bytes that each message needs in addition to its own
  /// @param room free bytes in the packet
  /// @param members the size of the pool; the larger it is, the more often a message is transmitted
  List<Bytes> broadcasts(int overhead, int room, int members);

  /// No layer above: for a pool that only needs to know its members.
  Delegate NONE =
      new Delegate() {
        @Override
        public Bytes ackPayload() {
          return Bytes.EMPTY;
        }

        @Override
        public boolean hasBroadcasts() {
          return false;
        }

        @Override
        public List<Bytes> broadcasts(int overhead, int room, int members) {
          return List.of();
        }
      };
}
