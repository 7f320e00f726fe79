package org.consulkv.gossip.wire;

/// The type of a message is its first byte. The numbers were observed in the traffic of Serf
/// agents, see `docs/internals/gossip.md`.
final class MessageTypes {
  static final int PING = 0;
  static final int INDIRECT_PING = 1;
  static final int ACK = 2;
  static final int SUSPECT = 3;
  static final int ALIVE = 4;
  static final int DEAD = 5;

  /// A state exchange; TCP only.
  static final int STATE = 6;

  /// Several messages in one packet.
  static final int COMPOUND = 7;

  /// A message of the layer above.
  static final int USER = 8;

  static final int COMPRESSED = 9;

  /// TCP only; encrypted packets have no type.
  static final int ENCRYPTED = 10;

  static final int NACK = 11;
  static final int CHECKSUM = 12;

  /// TCP only: the other side rejected the message.
  static final int ERROR = 13;

  private MessageTypes() {}
}
